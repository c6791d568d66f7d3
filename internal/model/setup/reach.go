package setup

import (
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// ActsOnlyOnItsFunctions reports whether the setting is known, and names no file or address. It then cannot be the cause of an
// error in another function, and a value that its program rejects is named in the error.
func (s Suspect) ActsOnlyOnItsFunctions(programs []c.Program) bool {
	return s.Object == "" && s.Edit != Touched && !s.Needed && !s.Conflicts && slices.ContainsFunc(programs, func(p c.Program) bool {
		row := RowOf(p, Change{Setting: s.Setting})
		return row.IsClassified() && row.To == Nothing && !matchesAny(connectionSettings, strings.TrimPrefix(s.Setting, "--"))
	})
}

// connectionSettings are patterns for the settings that decide how a program reaches or knows another, besides those with a [Ref].
const connectionSettings = `master config env.* *hostname* name node-ip *address* *-urls initial-cluster* *Endpoint *-endpoint
	egress-selector-config-file bootstrap-kubeconfig cert-dir *content-type contentType *cert-auth *auto-tls *-allowed-* *-crl-file
	tls-max-version tls-sni-cert-key use-service-account-credentials leader-elect-resource-* etcd-servers-overrides`

// ErrorWords returns the errors that a setting causes and that do not name it. Source: crypto/tls.
func ErrorWords(setting string) [][]string {
	if !matchesAny(tlsSettings, strings.TrimPrefix(setting, "--")) {
		return nil
	}
	return [][]string{{"protocol version not supported"}, {"unsupported versions"}, {"no cipher suite supported"}, {"tls: handshake failure"}}
}
