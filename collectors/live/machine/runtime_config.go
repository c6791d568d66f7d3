package machine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/probe"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// maxConfigFiles bounds the files of one runtime's configuration, which can import each other.
const maxConfigFiles = 50

// runtimeConfig reads a runtime's TOML file, and then those that it imports or that its drop-in directory has. It returns
// no settings if one of them cannot be parsed, which the runtime's own log reports. If it cannot tell whether the
// runtime loads some files, it returns those instead.
func (s *Source) runtimeConfig(unit string, args []string) (_ []host.Assignment, mayImport []string) {
	flags := cmdline.Values(args)
	files := []string{cmp.Or(flags["config"], flags["c"], defaultRuntimeConfig(unit))}
	if unit == "crio.service" {
		files = append(files, s.glob("/etc/crio/crio.conf.d/*")...)
	}
	all := map[string]host.Assignment{}
	for i := 0; i < min(len(files), maxConfigFiles); i++ {
		var document map[string]any // empty for a missing file: the defaults apply
		if b, err := readSome(s.at(files[i]), smallFile); err == nil && toml.Unmarshal(b, &document) != nil {
			return nil, nil
		}
		imports, hasImports := document["imports"].([]any)
		if i == 0 && !hasImports && unit != "crio.service" && len(s.glob(defaultImports)) > 0 {
			running, err := version.ParseGeneric(s.runtimeVersion())
			if err != nil {
				return nil, s.glob(defaultImports)
			}
			if hasDefaultImports(running) {
				imports = []any{defaultImports}
			}
		}
		for _, x := range imports {
			pattern := fmt.Sprint(x)
			if !path.IsAbs(pattern) {
				pattern = path.Join(path.Dir(files[i]), pattern)
			}
			files = append(files, slices.DeleteFunc(s.glob(pattern), func(f string) bool { return slices.Contains(files, f) })...)
		}
		flatten(all, files[i], "", document, func(key string) bool { return !secretKey().MatchString(key) })
	}
	return sorted(all), nil
}

// defaultImports are what containerd loads if its main file is missing or has no imports.
const defaultImports = "/etc/containerd/conf.d/*.toml"

// hasDefaultImports reports whether a release of containerd loads defaultImports. Source: LoadConfigWithPlugins in
// cmd/containerd/server/config/config.go, which has it in v2.3.9 and v2.4.4, but not in v2.2.10, v2.3.8 and v2.4.3.
func hasDefaultImports(v *version.Version) bool {
	isBackported := v.Major() == 2 && v.Minor() == 3 && v.Patch() >= 9
	return isBackported || v.AtLeast(version.MustParseGeneric("2.4.4"))
}

// runtimeVersion asks the container runtime, and returns "" if it does not answer.
func (s *Source) runtimeVersion() string {
	ctx, cancel := context.WithTimeout(context.Background(), probe.Within)
	defer cancel()
	r, _ := s.containers(ctx)
	return r.Version
}

func defaultRuntimeConfig(unit string) string {
	if unit == "crio.service" {
		return "/etc/crio/crio.conf"
	}
	return "/etc/containerd/config.toml"
}

// secretKey matches the tables and keys of a runtime's configuration that can hold a credential.
var secretKey = lazyregexp.New(`(?i)auth|header|password|token|secret|credential|env$|args$`)

func (s *Source) glob(pattern string) (files []string) {
	matches, _ := filepath.Glob(s.at(pattern)) // a malformed pattern matches nothing
	for _, m := range matches {
		files = append(files, s.onNode(m))
	}
	return files
}

// flatten adds the values of a document under their dotted keys, and leaves out the keys that keep rejects.
func flatten(to map[string]host.Assignment, file, name string, value any, keep func(key string) bool) {
	isTable := func(x any) bool { _, ok := x.(map[string]any); return ok }
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			written := key
			if strings.Contains(key, ".") {
				written = strconv.Quote(key)
			}
			if keep(key) {
				flatten(to, file, strings.TrimPrefix(name+"."+written, "."), v[key], keep)
			}
		}
		return
	case []any:
		if slices.ContainsFunc(v, func(x any) bool { _, isList := x.([]any); return isList || isTable(x) }) {
			for i, item := range v {
				flatten(to, file, fmt.Sprintf("%s[%d]", name, i), item, keep)
			}
			return
		}
	}
	if text := fmt.Sprint(value); text == "" || text == "[]" {
		delete(to, name)
	} else {
		to[name] = host.Assignment{Name: name, Value: setup.RedactValue(name, text), File: file}
	}
}
