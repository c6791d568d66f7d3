package secretfree

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// isKnownYAML also reads JSON. It walks the syntax trees, because a decoded value lacks repeated keys and later documents.
func isKnownYAML(t host.FileType, text string) bool {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		if err := decoder.Decode(&document); err != nil {
			return errors.Is(err, io.EOF)
		}
		if !all(document.Content, func(n *yaml.Node) bool { return isEmptyOrSmall(n) || hasKnownFields(t, n) }) {
			return false
		}
	}
}

func isKnownTOML(text string) bool {
	var tables map[string]any
	var document yaml.Node
	return toml.Unmarshal([]byte(text), &tables) == nil && document.Encode(tables) == nil && hasKnownFields(host.RuntimeFile, &document)
}

func hasKnownFields(t host.FileType, n *yaml.Node) bool {
	if n.Kind != yaml.MappingNode {
		return false
	}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		if key.Kind != yaml.ScalarNode || !isPlainValue(key.Value) || !isKnownField(t, key.Value, value) {
			return false
		}
	}
	return true
}

// etcdProbe matches the paths with a query that kubeadm gives to etcd's probes.
var etcdProbe = lazyregexp.New(`^/health\?(exclude=NOSPACE&)?serializable=(true|false)$`)

func isKnownField(t host.FileType, key string, value *yaml.Node) bool {
	switch {
	case isEmptyOrSmall(value):
		return true
	case isListed("credential", key):
		return false
	case t == host.ManifestFile && (key == "command" || key == "args"):
		var words []string
		return value.Decode(&words) == nil && isKnownCommand(words)
	case t == host.ManifestFile && key == "env":
		var variables []map[string]string
		return value.Decode(&variables) == nil && all(variables, isKnownEnvVar)
	case value.Kind == yaml.SequenceNode:
		return all(value.Content, func(item *yaml.Node) bool { return isKnownField(t, key, item) })
	case value.Kind == yaml.MappingNode:
		hasFreeName := t == host.RuntimeFile // its tables are named after plugins, runtimes and registries
		return (hasFreeName || isListed(list(t), key)) && hasKnownFields(t, value)
	case isListed("runtime-default", value.Value), etcdProbe().MatchString(value.Value):
		return true
	}
	return isListed(list(t), key) && isPlainValue(value.Value)
}

func isKnownEnvVar(fields map[string]string) bool {
	value, hasValue := fields["value"]
	return hasValue && len(fields) == 2 && isKnownVariable(fields["name"], value)
}

var smallValue = lazyregexp.New(`^(|null|true|false|-?\d{1,3}|\d\.\d\d?)$`)

// isEmptyOrSmall reports whether a value has no room for a secret, whatever its key is. Feature gates are such values.
func isEmptyOrSmall(n *yaml.Node) bool {
	return len(n.Content) == 0 && smallValue().MatchString(n.Value)
}
