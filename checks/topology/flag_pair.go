package topology

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/subject"
)

//go:embed flag_pair.md
var flagPairDoc string

// FlagPair checks that no component has only half of a key pair in its flags.
var FlagPair = &checks.Check{
	ID:        "setup-flag-pair",
	Component: collectors.Topology,
	Title:     "every certificate in a control-plane flag has its key, and every key its certificate",
	Doc:       flagPairDoc,
	Observes:  condition.ConfigChanged,
	Needs:     []collectors.Any{cluster.Instances},
	Remedies: []checks.Remedy{
		{Title: "show the flags of {component}", Command: "{args {component}}", Risk: checks.ReadOnly},
		{Title: "add the missing flag to the component's manifest", Risk: checks.Disruptive},
	},
	Run: flagPair,
}

func flagPair(p *checks.Pass) {
	all, _ := checks.One(p, cluster.Instances)
	pairs, broken := 0, false
	for _, i := range all {
		program := condition.Program(i.Role)
		for _, pair := range setup.Table() {
			if pair.Program != program || pair.To != setup.ServerPair && pair.To != setup.ClientPair {
				continue
			}
			has, lacks := pair.Names()[0], pair.Names()[1]
			if i.Flags[has] == "" {
				has, lacks = lacks, has
			}
			switch {
			case i.Flags[has] == "":
			case i.Flags[lacks] != "":
				pairs++
			default:
				broken = true
				serves, _ := setup.Serves(program, lacks)
				t := collectors.Target{Component: collectors.Topology, Name: string(program) + "/" + i.Name() + "/" + lacks, Node: i.Node}
				v := p.Warn(t, "has --%s but no --%s", has, lacks).SaidOf(subject.Process(program, i.Name())).
					WithEffect("a certificate cannot be used without its key, nor a key without its certificate").With(condition.FlagName, lacks, has)
				setup.Suspect{Setting: "--" + lacks, Serves: serves, Needed: true, Edit: setup.Removed}.Mark(v).
					On(program, i.Node).With(condition.Component, string(program))
			}
		}
	}
	switch {
	case broken:
	case pairs == 0:
		p.Nothing(target("flags"), "no control-plane pod with a certificate in its flags is seen")
	default:
		p.OK(target("flags"), "both flags of %s are set", checks.Count(pairs, "key pair"))
	}
}
