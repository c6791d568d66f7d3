package topology

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed component_replicas.md
var componentReplicasDoc string

// ComponentReplicas compares how many there are of each component.
var ComponentReplicas = &checks.Check{
	ID:        "ha-component-replicas",
	Component: collectors.Topology,
	Title:     "there are as many schedulers and controller managers as API servers",
	Doc:       componentReplicasDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title:   "list the control-plane pods by node",
			Command: "kubectl get pods {of control-plane} -o wide",
			Risk:    checks.ReadOnly,
		},
	},
	Run: componentReplicas,
}

func componentReplicas(p *checks.Pass) {
	by, ok := pods(p, target("components"))
	if !ok {
		return
	}
	apis := len(by[cluster.RoleAPIServer])
	if apis == 0 {
		p.Nothing(target("components"), "no API server runs as a pod")
		return
	}
	for _, r := range []cluster.Role{cluster.RoleScheduler, cluster.RoleControllers} {
		n := len(by[r])
		if n == 0 {
			continue // embedded, or static-pod-missing's
		}
		s, effect := checks.OK, ""
		if n < apis {
			s, effect = checks.Info, "reduced redundancy"
		}
		if n == 1 && apis > 1 {
			effect = "no standby replica"
		}
		p.Judge(target(string(r)), s, "%s of %s for %s", checks.Count(n, "instance"), r, checks.Count(apis, "API server")).
			WithEffect("%s", effect).Record(cluster.Instances, checks.Measurement{
			Field: string(r), Value: checks.CountOf(n), Limit: checks.CountOf(apis), Floor: true, Source: "good practice: one of each on every control-plane node",
		})
	}
	if len(by[cluster.RoleScheduler])+len(by[cluster.RoleControllers]) == 0 {
		p.Nothing(target("components"), "neither scheduler nor controller manager runs as a pod")
	}
}
