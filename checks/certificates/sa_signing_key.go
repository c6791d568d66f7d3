package certificates

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/majority"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

//go:embed sa_signing_key.md
var sASigningKeyDoc string

// SASigningKey checks that all API servers verify service account tokens with the same keys.
var SASigningKey = &checks.Check{
	ID:        "sa-signing-key-mismatch",
	Component: collectors.Certificates,
	Title:     "all API servers verify service account tokens with the same keys",
	Doc:       sASigningKeyDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{inventory.SigningKeys, apiserver.Instances},
	Remedies:  []checks.Remedy{compareKeys},
	Run:       sASigningKey,
}

func sASigningKey(p *checks.Pass) {
	all, gap := checks.All(p, inventory.SigningKeys)
	t := collectors.Target{Component: collectors.Certificates, Name: "service-accounts"}
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	var seen []collectors.Answer[inventory.Keys]
	var why *collectors.Gap
	for _, a := range all {
		if a.Gap != nil {
			why = a.Gap
			continue
		}
		seen = append(seen, a)
	}
	if len(seen) == 0 {
		if why == nil {
			why = collectors.Gapf(collectors.Absent, "no API server was queried")
		}
		p.Unknown(t, why)
		return
	}
	s := checks.OK
	for i, a := range seen {
		for _, b := range seen[:i] {
			switch {
			case slices.Equal(a.Value, b.Value):
			case !shareKey(a, b):
				s = checks.Critical
			default:
				s = max(s, checks.Warning)
			}
		}
	}
	if s == checks.OK && why != nil {
		p.Unknown(t, why)
		return
	}
	fleet, _ := checks.One(p, apiserver.Instances) // includes those that could not be queried
	most, odd := majority.Of(seen, max(len(all), len(fleet.Known)), func(a serverKeys) string { return a.Value.String() })
	who, want := "the keys of "+servers(odd)+" differ, with no majority", ""
	if len(most) > 0 {
		who, want = "the keys of "+servers(odd)+" differ from those of "+servers(most), most[0].Value.String()
	}
	var v *checks.Verdict
	switch s {
	case checks.Critical:
		v = p.Critical(t, "API servers use different service account signing keys").WithEffect("API servers reject each other's tokens")
	case checks.Warning:
		v = p.Warn(t, "API servers have different service account signing keys").WithEffect("some tokens fail on some API servers")
	default:
		v = p.OK(t, "%s with the same %s", checks.Count(len(seen), "API server"), checks.Count(len(seen[0].Value), "key"))
	}
	if s.Bad() {
		v.About(condition.Ref{Kind: condition.RefProcess, Program: condition.APIServer}).Note(checks.NoteReason, "%s", who).
			Observes(condition.SigningKeyChanged).OnlyRemedy(compareKeys, trustAllKeys(seen))
	}
	// A server that has the majority's key and others is left alone: its sa.pub may be the only copy of the others.
	if odd = slices.DeleteFunc(odd, func(a serverKeys) bool { return len(most) == 0 || shareKey(a, most[0]) }); len(odd) > 0 {
		v.With(sourceNode, nodeOf(most[0])).With(otherNode, nodeOf(odd[0])).Remedy(copyKeyPair(odd)...)
	}
	for _, a := range seen {
		v.Saw(inventory.SigningKeys, a.Target.Name, a.Value.String(), want, "")
	}
}

type serverKeys = collectors.Answer[inventory.Keys]

// The values of copyKeyPair.
const (
	sourceNode condition.Key = "source-node"
	otherNode  condition.Key = "other-node"
)

var compareKeys = checks.Remedy{
	Title:   "compare the keys",
	Command: `sha256sum {etc pki/sa.pub} {etc pki/sa.key}`,
	Risk:    checks.ReadOnly,
	Where:   effect.EachControlPlaneNode,
}

// copyKeyPair completes trustAllKeys. It names both ends of each copy, so it does the same on whichever machine it is pasted.
func copyKeyPair(odd []serverKeys) []checks.Remedy {
	var copies []string
	for _, a := range odd {
		if !command.Usable(nodeOf(a)) || strings.Contains(nodeOf(a), "{") {
			return nil
		}
		copies = append(copies, fmt.Sprintf(`ssh %s cp -p --backup=numbered {etc pki/sa.key} {etc pki/sa.pub} /root/ && `+
			`scp -3 -p {source-node}:{etc pki/sa.key} {source-node}:{etc pki/sa.pub} %[1]s:{etc pki}`, command.Quote(nodeOf(a))))
	}
	return []checks.Remedy{
		{
			Title:   "copy the majority's sa.key and sa.pub from {source-node} to " + servers(odd),
			Command: strings.Join(copies, " && "),
			Risk:    checks.Dangerous, Then: true, Where: effect.Described, Effect: effect.Unrelated,
			Cost: effect.Cost{Undo: "put back the old pair, which is kept in /root"},
		},
		{
			Title:   "restart the API server and the controller manager, which read the key at startup",
			Command: "{restart kube-controller-manager} && {restart kube-apiserver}", // without the API server, it may exit first
			Risk:    checks.Disruptive, Then: true, On: nodesOf(odd), Cost: effect.Cost{Undo: effect.Needless, Restarts: "kube-apiserver and kube-controller-manager", NamesRestart: true},
		},
	}
}

// trustAllKeys invalidates no token, so it needs no majority.
func trustAllKeys(seen []serverKeys) checks.Remedy {
	trustedBy := map[string][]serverKeys{}
	for _, a := range seen {
		for _, k := range a.Value {
			trustedBy[k] = append(trustedBy[k], a)
		}
	}
	lacking := slices.DeleteFunc(slices.Clone(seen), func(a serverKeys) bool { return len(a.Value) == len(trustedBy) })
	var sources []serverKeys
	for _, a := range seen {
		if slices.ContainsFunc(a.Value, func(k string) bool { return len(trustedBy[k]) < len(seen) && trustedBy[k][0].Target.Is(a.Target) }) {
			sources = append(sources, a)
		}
	}
	return checks.Remedy{
		Title: "copy the public keys of " + servers(sources) + " to the directory of --service-account-key-file under new names, " +
			"and add a --service-account-key-file for each key that the node lacks; every issued token then stays valid",
		Command: "{flags kube-apiserver --service-account-key-file}",
		On:      nodesOf(lacking),
		Risk:    checks.Disruptive,
	}
}

func shareKey(a, b serverKeys) bool {
	return slices.ContainsFunc(a.Value, func(k string) bool { return slices.Contains(b.Value, k) })
}

func nodeOf(a serverKeys) string { return cmp.Or(a.Target.Node, a.Target.Name) }

func nodesOf(as []serverKeys) string {
	var nodes []string
	for _, a := range as {
		nodes = append(nodes, nodeOf(a))
	}
	return strings.Join(nodes, ",")
}

func servers(as []serverKeys) string {
	var names []string
	for _, a := range as {
		names = append(names, a.Target.Name)
	}
	return checks.List(names, 5)
}
