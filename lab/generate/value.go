package generate

import (
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

var mebibytes = regexp.MustCompile(`^\d+Mi$`)

// wrongValues lists what a setting could be mistaken for, by the type of its value. siblings finds files like a given one.
func wrongValues(key, value string, siblings func(string) []string) []string {
	if items := strings.Split(value, ","); len(items) > 1 {
		var out []string
		for i, item := range items {
			out = append(out, strings.Join(slices.Delete(slices.Clone(items), i, i+1), ","))
			for _, wrong := range wrongValues(key, item, siblings) {
				out = append(out, strings.Join(slices.Replace(slices.Clone(items), i, i+1, wrong), ","))
			}
		}
		return out
	}
	if name, rest, ok := strings.Cut(value, "="); ok {
		out := wrongValues(name, rest, siblings)
		for i := range out {
			out[i] = name + "=" + out[i]
		}
		return out
	}
	if value == "true" || value == "false" {
		return []string{strconv.FormatBool(value == "false")}
	}
	if n, err := strconv.Atoi(value); err == nil {
		if n == 1 || strings.HasSuffix(strings.ToLower(key), "port") {
			return []string{strconv.Itoa(n + 1)}
		}
		return []string{"1"}
	}
	if _, err := time.ParseDuration(value); err == nil {
		return slices.DeleteFunc([]string{"1s", "1h"}, func(s string) bool { return s == value })
	}
	if ip, err := netip.ParseAddr(value); err == nil && ip.Is4() {
		return []string{neighbour(ip).String()}
	}
	if prefix, err := netip.ParsePrefix(value); err == nil && prefix.Addr().Is4() {
		b := prefix.Addr().As4()
		b[1] ^= 16
		return []string{netip.PrefixFrom(netip.AddrFrom4(b), prefix.Bits()).String()}
	}
	if u, err := url.Parse(value); err == nil && u.Port() != "" {
		return wrongURLs(u)
	}
	switch {
	case mebibytes.MatchString(value):
		return []string{strings.TrimSuffix(value, "Mi") + "Gi"}
	case path.IsAbs(value):
		return append(siblings(value), typo(value))
	case value == "":
		return nil
	}
	return []string{typo(value)}
}

func wrongURLs(u *url.URL) []string {
	port, _ := strconv.Atoi(u.Port())
	scheme := "https"
	if u.Scheme == scheme {
		scheme = "http"
	}
	out := []string{
		fmt.Sprintf("%s://%s:%d%s", u.Scheme, u.Hostname(), port+10, u.Path),
		fmt.Sprintf("%s://%s%s", scheme, u.Host, u.Path),
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil && ip.Is4() {
		out = append(out, fmt.Sprintf("%s://%s:%d%s", u.Scheme, neighbour(ip), port, u.Path))
	}
	return out
}

// neighbour is an address in the same /24 that no machine of a lab has.
func neighbour(ip netip.Addr) netip.Addr {
	b := ip.As4()
	b[3] += 100
	return netip.AddrFrom4(b)
}

// typo doubles the last character.
func typo(s string) string { return s + s[len(s)-1:] }

func noSiblings(string) []string { return nil }

// A setting is a leaf of a YAML document.
type setting struct {
	path  []any // keys and list indexes
	value any
}

// settings lists the leaves of a document, or nothing if it is not a YAML mapping.
func settings(document string) []setting {
	var root map[string]any
	if yaml.Unmarshal([]byte(document), &root) != nil {
		return nil
	}
	delete(root, "apiVersion")
	delete(root, "kind")
	var out []setting
	var walk func(at []any, v any)
	walk = func(at []any, v any) {
		switch v := v.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				walk(append(slices.Clone(at), key), v[key])
			}
		case []any:
			for i, item := range v {
				walk(append(slices.Clone(at), i), item)
			}
		case nil:
		default:
			out = append(out, setting{at, v})
		}
	}
	walk(nil, root)
	return out
}

// name joins the keys, as in authentication.webhook.enabled. It gives a list index only after the first.
func (s setting) name() string {
	var parts []string
	for _, p := range s.path {
		if p != 0 {
			parts = append(parts, fmt.Sprint(p))
		}
	}
	return strings.Join(parts, ".")
}

func (s setting) text() string {
	if n, ok := s.value.(float64); ok {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return fmt.Sprint(s.value)
}

// unset reports whether the value is its type's zero, which kubeadm writes for a setting that has its default.
func (s setting) unset() bool { return slices.Contains([]string{"", "0", "0s", "false"}, s.text()) }

// with returns the document with another value, of the setting's type.
func (s setting) with(document, text string) string {
	var value any = text
	if _, isString := s.value.(string); !isString {
		_ = yaml.Unmarshal([]byte(text), &value) // a number or a boolean from wrongValues
	}
	return s.replace(document, value)
}

// without returns the document without the setting.
func (s setting) without(document string) string { return s.replace(document, nil) }

func (s setting) replace(document string, value any) string {
	var set func(in any, at []any) any
	set = func(in any, at []any) any {
		if len(at) == 0 {
			return value
		}
		if list, ok := in.([]any); ok {
			i := at[0].(int)
			if list[i] = set(list[i], at[1:]); list[i] == nil {
				return slices.Delete(list, i, i+1)
			}
			return list
		}
		fields, key := in.(map[string]any), at[0].(string)
		if fields[key] = set(fields[key], at[1:]); fields[key] == nil {
			delete(fields, key)
		}
		return fields
	}
	var root any
	_ = yaml.Unmarshal([]byte(document), &root) // settings has parsed it
	return toYAML(set(root, s.path))
}

// toYAML is for values that were read from YAML, and so can be written.
func toYAML(v any) string {
	text, err := yaml.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}
