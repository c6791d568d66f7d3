package commandtest

import (
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// places holds every distribution from every viewpoint, with all values known and with none.
var places = sync.OnceValue(func() []command.Place {
	kinds := []cluster.Identity{
		{Distribution: cluster.K3s, Embedded: true}, {Distribution: cluster.K3s, Embedded: true, SQL: true},
		{Distribution: cluster.MicroK8s, Embedded: true, SQL: true}, {Distribution: cluster.Other, Away: true},
	}
	for _, p := range distro.All {
		kinds = append(kinds, cluster.Identity{Distribution: cluster.Distribution(p.Name)})
	}
	flags := command.Connection{
		Kube: []command.Flag{{Name: "context", Value: "my cluster"}},
		Etcd: []command.Flag{{Name: "etcd-endpoints", Value: "https://192.0.2.1:2379"}},
	}
	var out []command.Place
	for _, kind := range kinds {
		for _, p := range []command.Place{{}, {OnNode: true}, {ExternalEtcd: true}, {Connection: flags}} {
			p.Kind = kind
			out = append(out, p)
			for _, component := range []string{"etcd", "kube-scheduler"} {
				p.Target, p.Etcd = collectors.Target{Name: component, Node: "cp-1"}, "etcd-cp-2"
				p.Known = map[string]string{}
				for _, name := range command.Values() {
					p.Known[name] = "some-" + name
				}
				p.Known["component"] = component
				out = append(out, p)
				p.Known = maps.Clone(p.Known)
				delete(p.Known, "etcd-store")
				out = append(out, p)
			}
		}
	}
	return out
})

// LintEverywhere renders a remedy for every distribution and viewpoint, and returns the first fault.
func LintEverywhere(r checks.Remedy) error {
	seen := map[string]bool{}
	for _, p := range places() {
		step, ok := advice.Build(p, r)
		line := step.Line.Text
		if !ok || seen[line] {
			continue
		}
		seen[line] = true
		if err := errors.Join(Lint(line, r.Risk), lintStep(r, step)); err != nil {
			return fmt.Errorf("on %s: %s: %w", p.Kind.Distribution, line, err)
		}
	}
	if len(seen) == 0 {
		return errors.New(r.Command + " applies to no cluster")
	}
	return nil
}
