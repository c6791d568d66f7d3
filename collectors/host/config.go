package host

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/redact"
)

// A Config is a service's configuration file and its drop-ins, in the order in which they apply.
type Config []ConfigFile

// A ConfigFile is one of those files.
type ConfigFile struct {
	Path string
	Data []byte
}

// ReadConfig reads a file and then, as k3s and RKE2 do (k3s pkg/configfilearg), the YAML files in
// the directory of its name with ".d". read and list return nothing for what cannot be read.
func ReadConfig(file string, read func(path string) []byte, list func(dir string) []string) Config {
	if file == "" {
		return nil
	}
	c := Config{{file, read(file)}}
	for _, name := range slices.Sorted(slices.Values(list(file + ".d"))) {
		if ext := strings.ToLower(path.Ext(name)); ext == ".yaml" || ext == ".yml" {
			dropIn := path.Join(file+".d", path.Base(name))
			c = append(c, ConfigFile{dropIn, read(dropIn)})
		}
	}
	return c
}

// Setting returns the value of a key, and the file that decides it: the last that sets it.
func (c Config) Setting(name string) (value, file string) {
	for _, f := range slices.Backward(c) {
		if v := Setting(f.Data, name); v != "" {
			return v, f.Path
		}
	}
	return "", ""
}

// Setting is the value of a top-level key in YAML, or the first of a list; empty if it has none.
func Setting(config []byte, name string) string {
	var top map[string]any
	if yaml.Unmarshal(config, &top) != nil {
		return settingByLine(config, name)
	}
	v := top[name]
	if list, ok := v.([]any); ok && len(list) > 0 {
		v = list[0]
	}
	switch v.(type) {
	case string, float64, bool:
		return fmt.Sprint(v)
	}
	return ""
}

// settingByLine reads a file with a syntax error, which may be the very fault.
func settingByLine(config []byte, name string) string {
	for line := range strings.Lines(string(config)) {
		if v, ok := strings.CutPrefix(strings.TrimSpace(line), name+":"); ok {
			v, _, _ = strings.Cut(v, " #")
			return strings.Trim(strings.TrimSpace(v), `"'`)
		}
	}
	return ""
}

// KubeletSettings flattens a KubeletConfiguration. It returns nil for any other file.
func KubeletSettings(config []byte) map[string]string {
	var top map[string]any
	if yaml.Unmarshal(config, &top) != nil || top["kind"] != "KubeletConfiguration" {
		return nil
	}
	delete(top, "staticPodURLHeader") // credentials
	delete(top, "staticPodURL")
	out := map[string]string{}
	flatten(out, "", top)
	return out
}

// flatten adds the values of a document, redacted, under their dotted paths.
func flatten(out map[string]string, prefix string, m map[string]any) {
	for key, v := range m {
		switch v := v.(type) {
		case map[string]any:
			flatten(out, prefix+key+".", v)
		case float64:
			out[prefix+key] = strconv.FormatFloat(v, 'f', -1, 64)
		default:
			out[prefix+key] = redact.Text(fmt.Sprint(v))
		}
	}
}
