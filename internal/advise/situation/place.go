package situation

import (
	"cmp"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/kube/etcdconf"
)

// place describes where the commands for a finding will be run.
func (r Run) place(f checks.Finding) command.Place {
	s := r.Snapshot
	p := command.Place{Target: f.Target, Known: known(s, f), Connection: r.Connection, Kind: r.Kind, Logins: r.Logins}
	p.EtcdReached = etcdAnswered(s)
	p.ControlPlane, p.EtcdNodes = r.nodes()
	if len(p.ControlPlane) > 0 {
		p.PodNodes = r.podNodes()
	}
	p.IsWorker = r.isWorker
	if o := f.Observation; o.Kind == condition.QuorumLost && !o.Logged && f.Target.Is(etcd.Cluster) {
		p.Known[advice.AffectedNodes] = strings.Join(r.downMemberNodes(), ",")
	}
	n, away := host.Nodes.One(s)
	if x := n.Service; x != nil {
		if l, ok := host.LayoutOf(x.Role); ok && x.Home != l.Home {
			p.Moved = map[string]string{l.Home: x.Home}
		}
	}
	_, silent := cluster.Version.One(s)
	// With a working API, a finding may be about another node, where crictl cannot look.
	local := away == nil && (silent != nil || f.Target.Component == collectors.Host)
	unreachable := silent != nil && (silent.Reason == collectors.Unreachable || silent.Reason == collectors.Timeout)
	p.OnNode = local || unreachable || r.ReadsFail || slices.Contains(r.NoKubelet, f.Target.Node)
	pods, _ := cluster.Instances.One(s)
	for _, i := range slices.Backward(pods) {
		// Prefer running etcdctl in a member other than the one in trouble.
		if i.Role == cluster.RoleEtcd && i.Store == "" && i.Ready && (p.Etcd == "" || i.Name() != f.Target.Name) {
			p.Etcd = i.Pod
		}
	}
	if f.Target.Node == "" && away == nil && (p.OnNode || f.Target.Component == collectors.Certificates) {
		values(p.Known).add("node", n.Name)
	}
	p.Away = away != nil || r.Merged || p.Value("node") != n.Name
	values(p.Known).addEtcdURLs(p, n, pods)
	p.ExternalEtcd = len(pods) > 0 &&
		!slices.ContainsFunc(pods, func(i cluster.Instance) bool { return i.Role == cluster.RoleEtcd || i.Loose })
	addNodeLayout(&p, n)
	return p
}

// values are the values of command templates, by name.
type values map[string]string

// add sets a value unless a more specific source has set it.
func (v values) add(name, value string) { v[name] = cmp.Or(v[name], value) }

// known collects the values for a finding's commands, from its marks and then from the facts.
func known(s *collectors.Snapshot, f checks.Finding) values {
	v := values{}
	for _, m := range f.Marks {
		if name, value, ok := strings.Cut(m, "="); ok {
			v.add(name, value) // the first is the worst
		}
	}
	access, _ := cluster.HowReached.One(s)
	if _, name, ok := strings.Cut(access.Name, ":cluster/"); ok { // an EKS ARN
		v.add("cluster", name)
	}
	if parts := strings.Split(access.Name, "_"); len(parts) == 4 && parts[0] == "gke" { // as gcloud names it
		v.add("project", parts[1])
		v.add("location", parts[2])
		v.add("cluster", parts[3])
	}
	v.addInstance(s, f.Target)
	v.addProcess(s, f)
	v.addEtcd(s, f.Target)
	if f.Observation.Kind == condition.QuorumLost && v[etcd.StoreMark] == "" {
		v.addDownMember(s)
	}
	switch f.Target.Component {
	case collectors.APIServer:
		v.addAPIServer(s, f.Target)
	case collectors.Leases:
		v.addLease(s, f.Target)
	case collectors.Webhooks:
		v.addService(s)
	}
	return v
}

// podName is the key of the control-plane pod that a target names.
const podName = "static-pod"

// addInstance finds the component and the node of a target.
func (v values) addInstance(s *collectors.Snapshot, t collectors.Target) {
	v.add("component", v["role"])
	obj, role := entity.Of(t).Base(), roleOf(t)
	pods, _ := cluster.Instances.One(s)
	for _, i := range pods {
		if !i.MadeUp && (i.Pod == obj || i.Role == role && i.Name() == t.Name) {
			v.add("component", string(i.Role))
			v.add("node", i.Node)
		}
		if !i.MadeUp && i.Pod == obj {
			v[podName] = obj
		}
	}
	if slices.Contains(host.Components, host.Role(obj)) {
		v.add("component", obj)
	}
	v.add("component", string(role))
}

// roleOf returns the program of a control-plane component's target, or "".
func roleOf(t collectors.Target) cluster.Role {
	if r := cluster.Role(entity.Of(t).Program); r.Component() == t.Component {
		return r
	}
	return ""
}

// addProcess finds the component and the node that the diagnosis gives a finding. If it is about all instances of a
// component, the node is that of one which is not ready.
func (v values) addProcess(s *collectors.Snapshot, f checks.Finding) {
	programs, node := diagnose.Locate(f)
	if len(programs) == 1 && slices.Contains(host.Components, host.Role(programs[0])) {
		v.add("component", string(programs[0]))
	}
	v.add("node", node)
	pods, _ := cluster.Instances.One(s)
	pods = slices.DeleteFunc(slices.Clone(pods), func(i cluster.Instance) bool {
		return string(i.Role) != v["component"] || i.Loose || roleOf(f.Target) != i.Role || f.Target.Name != ""
	})
	for _, i := range pods {
		if len(pods) == 1 || !i.Ready {
			v.add("node", i.Node)
		}
	}
}

func (v values) addAPIServer(s *collectors.Snapshot, t collectors.Target) {
	if address, _, err := net.SplitHostPort(v["address"]); err == nil {
		v["endpoint"], v["address"] = v["address"], address
	}
	pods, _ := cluster.Instances.One(s)
	for _, i := range pods {
		if i.Role != cluster.RoleAPIServer || t.Name != "" && i.Name() != t.Name {
			continue
		}
		if i.HostIP != "" {
			v.add("address", i.HostIP)
			v.add("endpoint", net.JoinHostPort(i.HostIP, cmp.Or(i.Flags["secure-port"], "6443")))
		}
		v.add("encryption-config", i.Flags["encryption-provider-config"])
		if log := i.Flags["audit-log-path"]; path.IsAbs(log) {
			v.add("audit-log", log)
			v.add("audit-dir", path.Dir(log))
		}
	}
	flow, _ := apiserver.FlowConfiguration.One(s)
	for _, name := range flow.Kept {
		// A name that both kinds have is ambiguous.
		switch schema, level := flow.Schemas[name] != "", slices.Contains(flow.Levels, name); {
		case schema && !level:
			v.add("apf-object", "flowschema/"+name)
		case level && !schema:
			v.add("apf-object", "prioritylevelconfiguration/"+name)
		}
	}
}

func (v values) addEtcd(s *collectors.Snapshot, t collectors.Target) {
	if t.Component != collectors.Etcd {
		return
	}
	if v[etcd.StoreMark] != "" { // the facts are about the main etcd
		delete(v, "peer")
		return
	}
	who, _ := etcd.WhoIsWho.One(s)
	if id := who.ID(t.Name); id != 0 {
		v["member"] = fmt.Sprintf("%x", id)
	}
	peer := v["peer"]
	delete(v, "peer") // a member's name need not resolve
	members, _ := etcd.Members.One(s)
	for _, m := range members.Members {
		if m.Name == peer || peer == "" && m.Name != t.Name { // any other member, if the finding names none
			address, _, _ := net.SplitHostPort(m.Peer)
			v.add("peer", cmp.Or(address, m.Node))
			v.add("peer-endpoint", m.Peer)
		}
	}
}

// addEtcdURLs finds where etcd listens on its own node. The member that a command runs next to counts first; any
// other stands in for it, as the nodes of a cluster have one address family.
func (v values) addEtcdURLs(p command.Place, n host.Node, pods []cluster.Instance) {
	client := func(urls string) { v.add("etcd-url", etcdconf.LocalURL(urls)) }
	both := func(flag func(name, otherwise string) string) {
		client(flag("listen-client-urls", ""))
		if u := etcdconf.LocalURL(flag("listen-metrics-urls", "")); strings.HasPrefix(u, "http://") {
			v.add("etcd-metrics-url", u+"/metrics")
		}
	}
	pods = slices.DeleteFunc(slices.Clone(pods), func(i cluster.Instance) bool { return i.Role != cluster.RoleEtcd || i.Store != "" })
	if i := slices.IndexFunc(pods, func(i cluster.Instance) bool { return i.Pod == p.Etcd }); i >= 0 && !p.OnNode {
		client(pods[i].Flag("listen-client-urls", ""))
	}
	if i := slices.IndexFunc(pods, func(i cluster.Instance) bool { return i.Node == p.Value("node") }); i >= 0 {
		both(pods[i].Flag)
	}
	both(func(name, otherwise string) string { return n.Flag(host.Etcd, name, otherwise) })
	for _, i := range pods {
		both(i.Flag)
	}
}

// addDownMember finds the node of a member that is down.
func (v values) addDownMember(s *collectors.Snapshot) {
	q, _ := etcd.Votes.One(s)
	members, _ := etcd.Members.One(s)
	for _, m := range members.Members {
		if slices.Contains(q.Down, m.Name) {
			v.add("node", m.Node)
		}
	}
}

// addLease finds where the holder's log is: under a control-plane component, or in an operator's pod.
func (v values) addLease(s *collectors.Snapshot, t collectors.Target) {
	held, _ := leases.Leases.One(s)
	homes, _ := leases.Where.One(s)
	for _, l := range held.Leases {
		if l.ID() == t.Name && !l.Core() {
			delete(v, "component")
			v["holder-ns"], v["holder"], _ = strings.Cut(homes.Of(l).Pod, "/")
		}
	}
}

func (v values) addService(s *collectors.Snapshot) {
	add := func(matches bool, x webhooks.Service) {
		if matches && x.Name != "" {
			v.add("service-ns", x.Namespace)
			v.add("service-name", x.Name)
			v.add("service-port", fmt.Sprint(x.Port))
		}
	}
	hooks, _ := webhooks.Configured.One(s)
	for _, h := range hooks {
		add(h.Name == v["webhook"], h.Service)
	}
	extensions, _ := webhooks.Extensions.One(s)
	for _, e := range extensions {
		add(e.Group == v["group"], e.Service)
	}
	conversions, _ := webhooks.Conversions.One(s)
	for _, c := range conversions.By {
		add(c.Service.ID() == v["refused"], c.Service)
	}
}
