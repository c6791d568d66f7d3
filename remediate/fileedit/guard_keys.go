package fileedit

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// An encryptionConfig has the fields of an EncryptionConfiguration that decide what it can read.
type encryptionConfig struct {
	Resources []struct {
		Resources []string
		Providers []map[string]*struct {
			Name, APIVersion string // of a KMS plugin
			Keys             []struct{ Name, Secret string }
		}
	}
}

// A decrypter reads one form of stored object. Its secret is only compared.
type decrypter struct{ label, secret string }

var unencrypted = decrypter{label: "the identity provider"}

// decrypters returns what can read a resource, which may be a wildcard. As in k8s.io/apiserver's encryptionconfig, the
// entries that name the resource count, or else those of its group, or else those of all groups.
func (c encryptionConfig) decrypters(resource string) (all []decrypter) {
	_, group, _ := strings.Cut(resource, ".")
	for _, pattern := range []string{resource, "*." + group, "*.*"} {
		for _, entry := range c.Resources {
			if !slices.Contains(entry.Resources, pattern) {
				continue
			}
			for _, provider := range entry.Providers {
				for _, kind := range slices.Sorted(maps.Keys(provider)) {
					switch p := provider[kind]; {
					case p == nil:
					case kind == "identity":
						all = append(all, unencrypted)
					case kind == "kms":
						version := strings.TrimPrefix(p.APIVersion, "v1")
						all = append(all, decrypter{"the KMS provider " + p.Name, version})
					default:
						for _, key := range p.Keys {
							all = append(all, decrypter{fmt.Sprintf("the %s key %s", kind, key.Name), key.Secret})
						}
					}
				}
			}
		}
		if len(all) > 0 {
			return all
		}
	}
	return []decrypter{unencrypted}
}

func (n *Node) encryptionConfigOf(apiServer *content.Pod) (config encryptionConfig, isUsable bool) {
	file := setting(apiServer, encryption)
	if file == "" {
		return config, true
	}
	text, err := n.read(apiServer.OnNode(file))
	isParsed := err == nil && yaml.Unmarshal(text, &config) == nil
	return config, isParsed && len(config.Resources) > 0 && config.hasValidKeys()
}

// hasValidKeys is false for a file with which no API server can have started.
func (c encryptionConfig) hasValidKeys() bool {
	for _, entry := range c.Resources {
		for _, provider := range entry.Providers {
			for _, p := range provider {
				for i := 0; p != nil && i < len(p.Keys); i++ {
					key, err := base64.StdEncoding.DecodeString(p.Keys[i].Secret)
					if err != nil || !slices.Contains([]int{16, 24, 32}, len(key)) {
						return false
					}
				}
			}
		}
	}
	return true
}

// checkKeepsKeys requires every provider and key of the present encryption configuration in the new one.
func (e *Edit) checkKeepsKeys(ctx context.Context, from, to *content.Pod) error {
	present, knowsPresent := e.node.encryptionConfigOf(from)
	next, starts := e.node.encryptionConfigOf(to)
	switch {
	case !starts: // so it writes nothing
		return nil
	case !knowsPresent && (len(next.Resources) == 0 || e.readersAreHealthy(e.before)):
		return usererr.Hint(errors.New("the present keys cannot be read"), restoreFirst)
	case !knowsPresent: // the repair of a wrong path
		return e.checkReadsSecrets(ctx, to)
	}
	hasReplicas := e.readersAreHealthy(e.before) && e.node.otherAPIServer(ctx, to)
	for _, entry := range slices.Concat(present.Resources, next.Resources) {
		for _, resource := range entry.Resources {
			kept := next.decrypters(resource)
			for _, needed := range present.decrypters(resource) {
				if !slices.Contains(kept, needed) {
					return usererr.Hint(fmt.Errorf("%s would lose %s", resource, needed.label),
						"keep it in the new file, after the others; "+
							"remove it by hand once every object has been written again")
				}
			}
			if writer := kept[0]; hasReplicas && !slices.Contains(present.decrypters(resource), writer) {
				refusal := fmt.Errorf("the other API servers may be unable to read the %s that are written "+
					"with %s", resource, writer.label)
				return usererr.Hint(refusal,
					"add it in second place on every node, then move it to first place in another edit")
			}
		}
	}
	return nil
}
