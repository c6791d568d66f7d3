package faults

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/cluster"
)

// A postmortem is a fault modelled on a public incident report. Its expectation was committed before its first run
// and must not be loosened: see lab/results/public-incidents.md.
type postmortem struct {
	name, source, doc string
	cause             []Problem
	symptoms          []Problem
	// lab changes the default of one control-plane node and three workers.
	lab            func(*cluster.Options)
	inject, effect []step
}

// Postmortems lists the faults taken from public incident reports. Each gets a new lab, so that no event or log line
// of one is evidence in the next.
func Postmortems() []Fault {
	var list []Fault
	for _, p := range slices.Concat(
		etcdPostmortems(), apiServerPostmortems(), extensionPostmortems(), controllerPostmortems(), schedulingPostmortems(),
	) {
		list = append(list, p.fault())
	}
	return list
}

func (p postmortem) fault() Fault {
	return Fault{
		Name: p.name, Doc: p.doc + " Source: " + p.source,
		Want: p.cause[0], Or: p.cause[1:], Symptoms: p.symptoms,
		Lab: func(o *cluster.Options) {
			o.ControlPlanes, o.Workers = 1, 3
			if p.lab != nil {
				p.lab(o)
			}
		},
		Permanent: true,
		Inject:    inOrder(p.inject...),
		Wait:      inOrder(p.effect...),
		Heal: func(context.Context, *cluster.Lab) error {
			return errors.New("this fault cannot be undone: run down and create a new lab")
		},
	}
}

// naming accepts a problem that names the culprit, in its target or summary, and the mechanism, in its summary.
func naming(culprit, mechanism string) []Problem {
	c, m := "(?i:"+culprit+")", "(?i:"+mechanism+")"
	return []Problem{{Target: ".*" + c + ".*", Says: m}, {Target: ".*", Says: c + ".*" + m + "|" + m + ".*" + c}}
}

// mentioning accepts a problem with any of the patterns in its target or summary.
func mentioning(patterns ...string) []Problem {
	p := "(?i:" + strings.Join(patterns, "|") + ")"
	return []Problem{{Target: ".*" + p + ".*"}, {Says: p}}
}

func threeStackedMembers(o *cluster.Options) {
	o.ControlPlanes, o.ControllerManagers, o.Schedulers, o.StackedEtcd = 3, 1, 1, true
}

// bootedWith sets flags, given as name=value, from the lab's start.
func bootedWith(kind cluster.Kind, flags ...string) func(*cluster.Options) {
	return func(o *cluster.Options) {
		for name, value := range flagValues(*o, flags) {
			o.SetArg(kind, name, value)
		}
	}
}

func flagValues(o cluster.Options, flags []string) map[string]string {
	values := map[string]string{}
	for _, f := range flags {
		name, value, _ := strings.Cut(expandEtc(o, f), "=")
		values[name] = value
	}
	return values
}

// expandEtc replaces $ETC with /etc/kubernetes of the first node.
func expandEtc(o cluster.Options, s string) string {
	return strings.ReplaceAll(s, "$ETC", o.NodeDir(0)+"/etc/kubernetes")
}
