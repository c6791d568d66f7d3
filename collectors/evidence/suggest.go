package evidence

import (
	"slices"
	"strings"

	kind "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A suggestion is a command that collects evidence about some components.
type suggestion struct {
	command string
	held    bool
	about   []collectors.Component
}

// Suggest returns up to three read-only commands whose output would add most to the
// diagnosis of a problem in the component, which may be empty.
func (e *Evidence) Suggest(c collectors.Component) []string { return e.suggest(c, e.suggestions()) }

// SuggestWithoutAPI is Suggest for a cluster on which kubectl does not work.
func (e *Evidence) SuggestWithoutAPI(c collectors.Component) []string {
	needsAPI := func(s suggestion) bool { return strings.HasPrefix(s.command, "kubectl ") }
	return e.suggest(c, slices.DeleteFunc(e.suggestions(), needsAPI))
}

func (e *Evidence) suggest(c collectors.Component, from []suggestion) []string {
	var out []string
	for _, s := range from {
		if e.Excerpt && s.command != "" && !s.held && len(out) < 2 && slices.Contains(s.about, c) {
			out = append(out, s.command)
		}
	}
	return append(out, "ktriage capture -o cluster.tar.gz")
}

// AssumesKubeadm reports whether a suggested command would differ on a distribution that the files do not rule out.
func (e *Evidence) AssumesKubeadm(command string) bool {
	return e.distribution == nil && (strings.Contains(command, " -l component=") || strings.HasPrefix(command, "journalctl -u kubelet"))
}

func (e *Evidence) suggestions() []suggestion {
	type about = []collectors.Component
	objects := func(apiVersion, kind string) bool {
		return slices.ContainsFunc(e.held(apiVersion, kind), func(o *object) bool { return !o.bare })
	}
	log := func(emitter string) bool {
		return slices.ContainsFunc(e.logs, func(l logs.Log) bool { return slices.Contains(l.Emitters, emitter) })
	}
	oneProcess := log("k3s") // no static pods, and no kubelet unit
	podLog := func(r cluster.Role, cs ...collectors.Component) suggestion {
		name := string(r)
		read := "kubectl -n kube-system logs -l component=" + name + " --prefix --tail=2000"
		return suggestion{e.adapt(read, "{logs "+name+" 1h}", " >> "+name+".log"), oneProcess || log(name), cs}
	}
	return []suggestion{
		{e.adapt("etcdctl", "{etcdctl}", " endpoint status --cluster -w json >> etcd-status.json"),
			len(e.statuses) > 0, about{collectors.Etcd}},
		podLog(cluster.RoleEtcd, collectors.Etcd, collectors.APIServer, collectors.Leases),
		{e.adapt("curl -s http://127.0.0.1:2381/metrics", "{etcd-metrics}", " >> etcd.metrics  # on an etcd node"),
			len(e.bodiesOf(cluster.RoleEtcd)) > 0, about{collectors.Etcd}},
		{"kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations,services,endpointslices -A -o yaml >> webhooks.yaml",
			objects("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"), about{collectors.Webhooks}},
		podLog(cluster.RoleScheduler, collectors.Scheduler),
		podLog(cluster.RoleControllers, collectors.Controllers),
		{"kubectl get --raw /metrics >> kube-apiserver.metrics", len(e.bodiesOf(cluster.RoleAPIServer)) > 0,
			about{collectors.APIServer, collectors.Leases, collectors.Webhooks, ""}},
		podLog(cluster.RoleAPIServer, collectors.APIServer, collectors.Leases, collectors.Certificates),
		{e.adapt("journalctl -u kubelet -n 2000 --no-pager", "{kubelet-log 1h}", " >> kubelet.log  # on the node"),
			oneProcess || log("kubelet"),
			about{collectors.Nodes, collectors.Cluster, collectors.Certificates}},
		{"kubectl get nodes,pods,pvc,pv,storageclasses -A -o yaml >> objects.yaml", objects("v1", "Pod") && objects("v1", "Node"),
			about{collectors.Nodes, collectors.Pods, collectors.Scheduler, collectors.Cluster, ""}},
		{"kubectl get events -A -o yaml >> events.yaml", objects("v1", "Event"), about{collectors.Nodes, collectors.Pods, collectors.Controllers, ""}},
	}
}

// adapt starts a command in the generic way, or by a template if the input names its distribution. It returns "" if
// that has no such command.
func (e *Evidence) adapt(generic, template, rest string) string {
	if e.profile() == distro.Kubeadm {
		return generic + rest
	}
	place := command.Place{Kind: cluster.Identity{Distribution: cluster.Distribution(e.distribution.Name)}}
	// Only kine's own messages tell which of its datastores k3s has.
	place.Kind.SQL = e.distribution.Etcd.Datastore == distro.EtcdOrSQL && slices.ContainsFunc(e.logs, mentionsKine)
	line, _ := place.Write(template + rest)
	return line
}

func mentionsKine(l logs.Log) bool {
	return slices.ContainsFunc(l.Hits, func(h logs.Hit) bool {
		entry := interpret.Lookup(h.Entry)
		return entry != nil && entry.Check.Condition == kind.DatastoreFailing
	})
}
