package allowlist

import (
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Reduced ends a file from which something was dropped. Such a file must not be written back.
const Reduced = "# reduced by ktriage\n"

// plainWords start the lines of a file that hold no credential. A KubeProxyConfiguration has no field for one.
var plainWords = map[string][]string{
	"Corefile": strings.Fields(`errors health lameduck ready kubernetes pods fallthrough ttl namespaces prometheus forward
		max_concurrent prefer_udp force_tcp cache disable loop reload loadbalance log bind import`),
	"kubeconfig.conf": strings.Fields(`apiVersion: kind: clusters: cluster: certificate-authority: server: name: contexts: context:
		namespace: user: current-context: users: tokenFile:`),
	"config.conf": nil,
}

// AddonFiles reduces the data of CoreDNS's or kube-proxy's ConfigMap to the known files, without comments, and without the
// arguments of unknown plugins and fields.
func AddonFiles(data map[string]string) map[string]string {
	out := map[string]string{}
	for name, plain := range plainWords {
		text, ok := data[name]
		if !ok {
			continue
		}
		var b strings.Builder
		depth := 0
		for line := range strings.Lines(text) {
			code, _, commented := strings.Cut(line, "#")
			if commented && strings.TrimSpace(code) == "" {
				continue
			} else if commented {
				code += "\n"
			}
			if plain != nil {
				code = reduceLine(code, plain, name == "Corefile", depth == 0)
			}
			depth += strings.Count(code, "{") - strings.Count(code, "}")
			b.WriteString(code)
		}
		if out[name] = b.String(); out[name] != text {
			out[name] = strings.TrimRight(b.String(), "\n") + "\n" + Reduced
		}
	}
	return out
}

// reduceLine keeps a line that is plain. Of any other it keeps the name of a plugin or field, and a Corefile's braces.
func reduceLine(line string, plain []string, corefile, outermost bool) string {
	words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), "- "))
	_, inline, _ := strings.Cut(line, "{")
	switch {
	case len(words) == 0, strings.Trim(inline, " \t\r\n}") == "" && (corefile && outermost || slices.Contains(plain, words[0])), corefile && len(words) == 1:
		return line
	case !corefile && !strings.HasSuffix(words[0], ":"): // a value on its own line
		return ""
	}
	name, _, _ := strings.Cut(words[0], "{")
	kept := line[:strings.Index(line, words[0])] + name
	if corefile {
		kept += strings.Repeat(" {", strings.Count(line, "{")) + strings.Repeat(" }", strings.Count(line[len(kept):], "}"))
	}
	return kept + "\n"
}

func reduceAddon(meta metav1.ObjectMeta, object map[string]json.RawMessage) {
	if meta.Namespace != metav1.NamespaceSystem || meta.Name != "coredns" && meta.Name != "kube-proxy" {
		return
	}
	var data map[string]string
	_ = json.Unmarshal(object["data"], &data) // what cannot be read is not kept
	object["data"], _ = json.Marshal(AddonFiles(data))
	delete(object, "binaryData")
}
