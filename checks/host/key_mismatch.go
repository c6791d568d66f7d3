package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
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
		restoreFile,
	},
	Run: keyMismatch,
}

var restoreFile = checks.Remedy{
	Title: "restore {file} from a backup, or correct the flag; keep a copy of what it replaces", Risk: checks.Disruptive, Where: effect.Node,
}

func keyMismatch(p *checks.Pass) {
	n, _ := checks.One(p, host.Nodes)
	files, _ := checks.One(p, host.Named) // host-file-missing reports a gap
	edges := graph.Of(n, files, p.Now()).Keys()
	if len(edges) == 0 {
		p.Nothing(self(p), "no key pair in the flags on this node could be read")
	}
	for _, e := range edges {
		program, now := condition.Program(e.Program), e.Broken() && e.Stale == nil
		v := judge(p, placeNamed(p, string(program)+"/"+e.Setting), e)
		if v != nil {
			v.On(program, n.Name)
		}
		if serves, _ := setup.Serves(program, e.File.Flag); now {
			setup.Suspect{Setting: graph.Written(e.File), Serves: serves, Needed: true}.Mark(v)
		}
	}
}
