// Package addonfile changes single settings of a file in a ConfigMap: a plugin of a Corefile, or a field of a YAML file.
// The other lines of the file stay as they are, with their comments.
package addonfile

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/edit/splice"
)

var (
	corefileOps = []edit.Op{edit.AddPlugin, edit.RemovePlugin, edit.RenamePlugin, edit.SetPlugin, edit.SetRootZone}
	yamlOps     = map[edit.Op]edit.Op{edit.SetInFile: edit.Set, edit.RemoveInFile: edit.Remove}
)

// Handles reports whether an operation is one for Apply.
func Handles(op edit.Op) bool { return slices.Contains(corefileOps, op) || yamlOps[op] != "" }

// Apply returns a decoded ConfigMap with a change made. It leaves configMap as it is.
func Apply(configMap any, c edit.Change) (any, error) {
	key, change := "Corefile", changeCorefile
	if op, ok := yamlOps[c.Op]; ok {
		key, c.Name, _ = strings.Cut(c.Name, ":")
		c.Op, change = op, changeYAML
	}
	path, err := field.Parse(fmt.Sprintf("data[%q]", key))
	if err != nil {
		return nil, err
	}
	value, err := path.Get(configMap)
	if err != nil {
		return nil, err
	}
	text, _ := value.(string)
	if text, err = change(text, c); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return path.Set(configMap, text)
}

func changeYAML(text string, c edit.Change) (string, error) {
	doc, err := splice.Decode([]byte(text))
	if err != nil {
		return "", err
	}
	want, err := c.Apply(doc)
	if err != nil || reflect.DeepEqual(want, doc) {
		return text, err
	}
	out, err := splice.Rewrite([]byte(text), want)
	return string(out), err
}
