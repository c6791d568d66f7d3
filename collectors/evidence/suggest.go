package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	kind "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A suggestion is a command that collects evidence about some components.
type suggestion struct {
	command string
	held    bool
	about   []collectors.Component
}

// A savedList is a suggested file with the objects of several kinds.
type savedList struct {
	file string
	// Every cluster has the objects of the first resources, and may have none of the others.
	certain, optional []string
}

var (
	savedObjects  = savedList{"objects.yaml", []string{"nodes", "pods"}, []string{"persistentvolumeclaims", "persistentvolumes", "storageclasses"}}
	savedWebhooks = savedList{
		"webhooks.yaml", []string{"services", "endpointslices"}, []string{"validatingwebhookconfigurations", "mutatingwebhookconfigurations"},
	}
)

// hasSavedList reports whether the input has the output of a suggested command that lists all objects of a kind.
// kubectl's List does not name the kinds of which it found none.
func (e *Evidence) hasSavedList(k objects.Kind) bool {
	return e.savedEmpty[k.Resource] || slices.ContainsFunc([]savedList{savedObjects, savedWebhooks}, func(list savedList) bool {
		return slices.Contains(list.optional, k.Resource) && e.has(list)
	})
}

func (e *Evidence) has(list savedList) bool {
	return !slices.ContainsFunc(list.certain, func(resource string) bool {
		k, _ := objects.ForResource(resource)
		return !slices.ContainsFunc(e.held(k.APIVersion, k.Name), func(o *object) bool { return o.listed && path.Base(o.file) == list.file })
	})
}

// Suggest returns up to three read-only commands whose output would add most to the
// diagnosis of a problem in the component, which may be empty.
func (e *Evidence) Suggest(c collectors.Component) []string {
	return e.suggest(c, e.shows(isExitOfAPIServer))
}

// SuggestWithoutAPI is Suggest for a cluster on which kubectl does not work.
func (e *Evidence) SuggestWithoutAPI(c collectors.Component) []string { return e.suggest(c, true) }

func (e *Evidence) suggest(c collectors.Component, withoutAPI bool) []string {
	var out []string
	for _, s := range e.suggestions(withoutAPI) {
		canWork := s.command != "" && (!withoutAPI || !strings.HasPrefix(s.command, "kubectl "))
		if e.Excerpt && canWork && !s.held && len(out) < 2 && slices.Contains(s.about, c) && !slices.Contains(out, s.command) {
			out = append(out, s.command)
		}
	}
	return append(out, "ktriage capture -o cluster.tar.gz")
}

// AssumesKubeadm reports whether a suggested command would differ on a distribution that the files do not rule out.
func (e *Evidence) AssumesKubeadm(command string) bool {
	isOfKubeadm := strings.Contains(command, " -l component=") || strings.HasPrefix(command, "journalctl -u kubelet") || strings.HasPrefix(command, "crictl ")
	return e.distribution == nil && isOfKubeadm
}

// suggestions lists the commands, the most telling first. That depends on what the messages point at.
func (e *Evidence) suggestions(withoutAPI bool) []suggestion {
	type about = []collectors.Component
	has := func(apiVersion, kind string) bool {
		return slices.ContainsFunc(e.held(apiVersion, kind), func(o *object) bool { return !o.bare })
	}
	log := func(emitter string) bool {
		return slices.ContainsFunc(e.logs, func(l logs.Log) bool { return slices.Contains(l.Emitters, emitter) })
	}
	oneProcess := log("k3s") // no static pods, and no kubelet unit
	podLog := func(r cluster.Role, cs ...collectors.Component) suggestion {
		name := string(r)
		read := e.adapt("kubectl -n kube-system logs -l component="+name+" --prefix --tail=2000", "{logs "+name+" 1h}", " >> "+name+".log")
		if withoutAPI && strings.HasPrefix(read, "kubectl ") {
			read = e.logOnNode(name)
		}
		return suggestion{read, oneProcess || log(name), cs}
	}
	etcdMetrics := suggestion{
		e.adapt("curl -s http://127.0.0.1:2381/metrics", "{etcd-metrics}", " >> etcd.metrics  # on an etcd node"),
		len(e.bodiesOf(cluster.RoleEtcd)) > 0, about{collectors.Etcd},
	}
	var first []suggestion
	if pod := e.exitedPod(); pod.Pod != "" {
		describe := strings.Join(strings.Fields("kubectl "+phrase.Prefixed("-n ", pod.Namespace)+" describe pod "+pod.Pod), " ")
		first = append(first, suggestion{describe + " >> pod.txt", len(e.held("v1", "Pod")) > 0, about{collectors.Cluster, collectors.Pods}})
	}
	if e.shows(isSlowEtcd) { // only the metrics tell the disk from the network
		first = append(first, etcdMetrics)
	}
	if e.shows(isAboutEtcd) {
		first = append(first, podLog(cluster.RoleEtcd, collectors.Etcd, collectors.APIServer, collectors.Cluster, collectors.Host))
	}
	return append(first, []suggestion{
		{e.adapt("etcdctl", "{etcdctl}", " endpoint status --cluster -w json >> etcd-status.json"),
			len(e.statuses) > 0, about{collectors.Etcd}},
		podLog(cluster.RoleEtcd, collectors.Etcd, collectors.Leases),
		etcdMetrics,
		{"kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations,services,endpointslices -A -o yaml >> " + savedWebhooks.file,
			has("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration") || e.has(savedWebhooks), about{collectors.Webhooks}},
		podLog(cluster.RoleScheduler, collectors.Scheduler),
		podLog(cluster.RoleControllers, collectors.Controllers),
		{"kubectl get --raw /metrics >> kube-apiserver.metrics", len(e.bodiesOf(cluster.RoleAPIServer)) > 0,
			about{collectors.APIServer, collectors.Leases, collectors.Webhooks, ""}},
		podLog(cluster.RoleAPIServer, collectors.APIServer, collectors.Leases, collectors.Certificates),
		{e.adapt("journalctl -u kubelet -n 2000 --no-pager", "{kubelet-log 1h}", " >> kubelet.log  # on the node"),
			oneProcess || log("kubelet"),
			about{collectors.Nodes, collectors.Cluster, collectors.Certificates}},
		{"kubectl get nodes,pods,pvc,pv,storageclasses -A -o yaml >> " + savedObjects.file, has("v1", "Pod") && has("v1", "Node"),
			about{collectors.Nodes, collectors.Pods, collectors.Scheduler, collectors.Cluster, ""}},
		{"kubectl get events -A -o yaml >> events.yaml", has("v1", "Event"), about{collectors.Nodes, collectors.Pods, collectors.Controllers, ""}},
	}...)
}

// shows reports whether a log has such trouble, and does not show its end.
func (e *Evidence) shows(is func(*logs.Log, logs.Hit, *interpret.Entry) bool) bool {
	for i := range e.logs {
		for _, h := range e.logs[i].Hits {
			if entry := interpret.Lookup(h.Entry); entry != nil && entry.Trouble() && !h.Cleared && h.Repair == "" && is(&e.logs[i], h, entry) {
				return true
			}
		}
	}
	return false
}

// isExitOfAPIServer reports whether a log ends with the exit of a process that serves the API.
func isExitOfAPIServer(l *logs.Log, h logs.Hit, entry *interpret.Entry) bool {
	by := cmp.Or(interpret.Emitter(h.Emitter), interpret.Emitter(l.Role))
	isOwnMessage := by == "" && !h.Container.Known() && slices.Equal(entry.Check.Logs, []interpret.Emitter{interpret.APIServer})
	return h.Fatal && l.Narrow(h).Exited && (by.Includes(interpret.APIServer) || isOwnMessage)
}

func isSlowEtcd(_ *logs.Log, _ logs.Hit, entry *interpret.Entry) bool {
	return slices.Contains([]kind.Kind{kind.WALFsyncSlow, kind.BackendCommitSlow, kind.EtcdSlow, kind.MemberStalled}, entry.Condition)
}

func isAboutEtcd(_ *logs.Log, h logs.Hit, entry *interpret.Entry) bool {
	ofClient := []kind.Kind{kind.EtcdUnreachable, kind.StorageFailing, kind.StorageSlow, kind.EtcdRequestsFail}
	return slices.Contains(ofClient, entry.Condition) || h.Entities["process"] == string(interpret.Etcd) ||
		collectors.Component(entry.Check.Component) == collectors.Etcd
}

// exitedPod returns a pod outside the control plane whose log has a fatal line, or the zero value.
func (e *Evidence) exitedPod() (pod logs.Container) {
	e.shows(func(l *logs.Log, h logs.Hit, _ *interpret.Entry) bool {
		if own := l.Narrow(h); h.Fatal && own.Role == "" && command.Usable(own.Container.Pod) {
			pod = own.Container
		}
		return pod.Known()
	})
	return pod
}

// logOnNode returns the command that saves a component's log without an API server, or "" if the distribution has none.
func (e *Evidence) logOnNode(program string) string {
	place := command.Place{Kind: cluster.Identity{Distribution: cluster.Distribution(e.profile().Name)}, OnNode: true}
	line, ok := place.Write("{container-log " + program + " 2000}")
	if !ok {
		return ""
	}
	return strings.TrimSuffix(line, " 2>&1") + " >> " + program + ".log 2>&1  # for a control-plane node"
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
