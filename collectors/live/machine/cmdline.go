package machine

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
)

// keptArgs reduces a command line to what checks read. No pattern could find every secret
// in the rest: k0s, for one, takes its join token as a bare argument.
//
// The flags of the components and the kubelet are all read, to compare them with the manifest
// and to find the files that they name. Of other programs only the verb and the audit log are.
func keptArgs(role host.Role, args []string) []string {
	if role == host.Kubelet || slices.Contains(host.Components, role) {
		kept := []string{args[0]}
		for i, arg := range args[1:] {
			before := args[i]
			if strings.HasPrefix(arg, "-") || strings.HasPrefix(before, "-") && !strings.Contains(before, "=") {
				kept = append(kept, arg)
			}
		}
		return redact.Args(kept)
	}
	words := append(strings.Fields(args[0]), args[1:]...) // k3s rewrites them into one
	kept := []string{words[0]}
	if len(words) > 1 && role.HasVerb(words[1]) {
		kept = append(kept, words[1])
	}
	for _, m := range embeddedAuditFlag().FindAllStringSubmatch(strings.Join(words, "\n"), -1) {
		kept = append(kept, "--kube-apiserver-arg=audit-log-path="+m[1])
	}
	return kept
}
