package host

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

//go:embed flag_refused.md
var flagRefusedDoc string

// FlagRefused checks that no control-plane component rejects its flags.
var FlagRefused = &checks.Check{
	ID:        "host-flag-refused",
	Component: collectors.Host,
	Title:     "no control-plane component rejects its flags",
	Doc:       flagRefusedDoc,
	Observes:  condition.ConfigInvalid,
	Needs:     []collectors.Any{host.Nodes, host.Ends, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "correct the flag in the manifest", Command: `vi {manifest}`, Risk: checks.Disruptive, Where: effect.Node, Effect: effect.EditManifest},
		{
			Title:   "list the manifests by modification time",
			Command: `ls -lt --time-style=full-iso {etc manifests}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "read the log of {component}", Command: `{container-log {component} 200}`, Risk: checks.ReadOnly},
	},
	Run: flagRefused,
}

func flagRefused(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	ends, gap := checks.One(p, host.Ends)
	if gap != nil {
		p.Unknown(self(p), gap)
		return
	}
	if !slices.ContainsFunc(ends.Logs, func(t host.Tail) bool { return slices.Contains(n.Parts(), t.Role) }) {
		if len(ends.Missed) > 0 {
			p.Unknown(self(p), ends.Missed[0].Gap())
		} else {
			p.Nothing(self(p), "no control-plane logs in /var/log/pods")
		}
		return
	}
	for _, r := range n.Parts() {
		x := program.Facts{Node: n, Logs: ends}.Program(r)
		tail, has := x.Log()
		if !has {
			continue
		}
		t := roleTarget(p, r)
		tail.Lines = x.Output(tail)
		cause, line := tail.End()
		if cause != lastwords.BadFlag || graph.Stable(&n, r, p.Now()) {
			p.OK(t, "no flag error at the end of its log").Saw(host.Ends, "log", tail.Path, "", "").
				Observes(condition.Hazard) // its configuration files may still be invalid
			continue
		}
		why := reason.Logged(r, line)
		if why.Kind != condition.ConfigInvalid {
			why.Diagnosis = ""
		}
		v := p.Critical(t, "%s", phrase.Explain("cannot start", cmp.Or(why.Diagnosis, "it rejects its flags"))).Quote(reason.Verbatim(strings.TrimPrefix(line, "Error: "))).
			Saw(host.Ends, "log", tail.Path, "", "").With(condition.Role, string(r)).With(condition.Manifest, x.Manifest.Path).
			With(why.Setting())
		if why.Kind == condition.ConfigInvalid {
			why.Annotate(v)
		}
		offerFlagSteps(p, v, x)
	}
}

// offerFlagSteps replaces the steps for a static pod with those for the program's own supervisor.
func offerFlagSteps(p *checks.Pass, v *checks.Verdict, x program.Program) {
	f := checks.Finding(*v)
	flag := cmp.Or(slices.Concat(f.Values(condition.UnknownFlag), f.Values(condition.InvalidFlag))...)
	switch {
	case x.Generated && slices.Contains(host.Components, x.Role) && plainFlag().MatchString(flag):
		v.OnlyRemedy(checks.Remedy{
			Title:   "correct --" + flag + " in the distribution's configuration, and restart the distribution's service",
			Cost:    effect.Cost{Restarts: "this node's whole control plane, which keeps its data"},
			Command: "{flags " + string(x.Role) + " --" + flag + "}",
			Risk:    checks.Disruptive, Where: effect.Node, Effect: effect.RestartMember,
		})
	case x.HasOwnUnit():
		offerUnitSteps(p, v, x.Unit, systemd.Exited)
	}
}

// plainFlag matches a flag's name that can stand in a command template.
var plainFlag = lazyregexp.New(`^[a-z][a-z0-9-]*$`)
