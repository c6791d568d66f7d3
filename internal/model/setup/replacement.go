package setup

import (
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A Replacement is a flag that takes the place of others. The program does not start with both, unless it ignores the others.
type Replacement struct {
	Program   c.Program
	By, names string
	Ignores   bool
	If        string // a clause, if only some values of By replace them
}

// Sources: k8s.io/kubernetes (pkg/kubeapiserver/options, cmd/kube-scheduler/app/options).
var replacements = []Replacement{
	{Program: api, By: "authorization-config", names: "authorization-*"},
	{Program: api, By: "authentication-config", names: "oidc-*"},
	{Program: api, By: "authentication-config", names: "anonymous-auth", If: "the file of --authentication-config sets anonymous"},
	{Program: api, By: "service-account-signing-endpoint", names: "service-account-key-file service-account-signing-key-file"},
	{Program: c.Scheduler, By: "config", names: "kubeconfig", Ignores: true},
}

// ReplacementOf returns the replacement of a flag. Its By is empty if there is none. The flag may have its dashes.
func ReplacementOf(p c.Program, flag string) Replacement {
	flag = strings.TrimPrefix(flag, "--")
	for _, r := range replacements {
		if r.Program == p && r.By != flag && slices.ContainsFunc(strings.Fields(r.names), func(name string) bool { return matches(name, flag) }) {
			return r
		}
	}
	return Replacement{}
}

// Ignored reports whether a program ignores a flag beside its others, whose values it is given.
func Ignored(p c.Program, flag string, value func(flag string) string) bool {
	r := ReplacementOf(p, flag)
	return r.Ignores && value(r.By) != ""
}

func matches(name, setting string) bool {
	prefix, open := strings.CutSuffix(name, "*")
	return name == setting || open && strings.HasPrefix(setting, prefix)
}
