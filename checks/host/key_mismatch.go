package host

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed key_mismatch.md
var keyMismatchDoc string

// KeyMismatch checks that each private key in a flag belongs to the certificate or public key beside it.
var KeyMismatch = &checks.Check{
	ID:        "setup-key-mismatch",
	Component: collectors.Host,
	Title:     "every private key in a control-plane flag matches its certificate or public key",
	Doc:       keyMismatchDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Named},
	Remedies: []checks.Remedy{
		{Title: "list the directory, the newest file first", Command: `ls -lt "$(dirname {file})"`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "restore {file} from a backup, or correct the flag; keep a copy of what it replaces", Risk: checks.Disruptive, Where: effect.Node},
	},
	Run: keyMismatch,
}

func keyMismatch(p *checks.Pass) {
	files, _ := checks.One(p, host.Named) // host-file-missing reports a gap
	compared := false
	for _, pair := range setup.KeyPairs {
		role := host.Role(pair.Program)
		key, _ := files.Of(role, pair.Key)
		public := slices.DeleteFunc(slices.Clone(files.Named), func(f host.File) bool { return f.Role != role || f.Flag != pair.Public })
		if key.Keys == "" || len(public) == 0 || slices.ContainsFunc(public, func(f host.File) bool { return f.Keys == "" }) {
			continue
		}
		compared = true
		t := placeNamed(p, string(role)+"/"+pair.Key)
		if fault := mismatch(pair, key, public); fault != "" {
			reportMismatch(p, t, fault, append(public, key))
		} else {
			p.OK(t, "%s matches --%s", key.Path, pair.Public)
		}
	}
	if !compared {
		p.Nothing(self(p), "no key pair in the flags on this node could be read")
	}
}

// mismatch says what is wrong with a pair, or returns "".
func mismatch(pair setup.KeyPair, key host.File, public []host.File) string {
	named := func(f host.File) string { return fmt.Sprintf("%s (--%s)", f.Path, f.Flag) }
	for _, f := range append(public, key) {
		if f.Keys == host.NoKeys {
			return named(f) + " contains no key or certificate"
		}
	}
	for _, f := range public {
		ids := strings.Fields(f.Keys)
		if !pair.Signs() {
			ids = ids[:1] // the rest is its chain
		}
		if slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(strings.Fields(key.Keys), id) }) {
			return ""
		}
	}
	if pair.Signs() {
		return fmt.Sprintf("new tokens are signed with %s, which %s does not verify", named(key), named(public[0]))
	}
	return fmt.Sprintf("%s is not the key of %s", named(key), named(public[0]))
}

func reportMismatch(p *checks.Pass, t collectors.Target, fault string, files []host.File) {
	n, _ := checks.One(p, host.Nodes)
	newest := slices.MaxFunc(files, func(a, b host.File) int { return a.Modified.Compare(b.Modified) })
	role := newest.Role
	var v *checks.Verdict
	if ps := n.Of(role); len(ps) > 0 && !ps[0].Started.IsZero() && newest.Modified.Sub(ps[0].Started) > startSlack {
		v = p.Warn(t, "%s would not survive a restart: %s; it still uses what it loaded before %s was changed %s ago",
			role, fault, newest.Path, checks.Span(max(p.Now().Sub(newest.Modified), time.Second)))
	} else {
		serves, _ := setup.Serves(condition.Program(role), newest.Flag)
		v = setup.Suspect{Setting: "--" + newest.Flag, Serves: serves, Needed: true}.Mark(p.Critical(t, "%s: %s", role, fault))
	}
	v.On(condition.Program(role), n.Name).With(fileKey, newest.Path)
}
