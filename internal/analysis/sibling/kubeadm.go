package sibling

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Stored is what the cluster says of how it was installed. Any of it may be unknown.
type Stored struct {
	Config  kubeadm.Config
	Kubelet map[string]string
	// Elsewhere is set if something other than kubeadm writes the manifests, although kubeadm's files may be there.
	Elsewhere bool
	DNS       setup.DNS
	Healthy   *healthy.Record
	// Upgraded lists the nodes whose kubelet has another version than in that record.
	Upgraded []string
}

// mostAltered is how many values can differ from kubeadm's before they show another way to set up a node, and not an edit.
const mostAltered = 4

// Overwritten compares an instance with what kubeadm would write for it, and reports whether it could.
func (f Fleet) Overwritten(p condition.Program, name string, s Stored) (out drift.List, compared bool) {
	i := f.Find(p, name)
	if i == nil {
		return nil, false
	}
	minor := f.minor(i)
	isManagedByKubeadm := !s.Elsewhere && (s.Config.Known || i.byKubeadm)
	// What kubeadm writes depends on the release, except for a kubelet whose configuration the cluster has stored.
	isOutputKnown := minor != 0 || (p == condition.Kubelet && s.Kubelet != nil)
	if !isManagedByKubeadm || !isOutputKnown {
		return nil, false
	}
	node := kubeadm.Node{Name: i.Node, Address: f.address(i)}
	node.Port = f.bindPort(node)
	ignored := f.unknowable(i, s, node)
	if i.Program == condition.Kubelet {
		good := s.Kubelet
		if good == nil {
			good = kubeadm.Kubelet(minor, s.Config)
		}
		out = i.differsFrom(drift.KubeletConfig, "", good, ignored)
	} else if pod, ok := kubeadm.Expected(string(i.Program), minor, s.Config, node); ok {
		mounted := map[string]string{}
		for path := range pod.Mounts {
			if path != pod.Flags["data-dir"] || !slices.Contains(ignored, "data-dir") {
				mounted[path] = "mounted"
			}
		}
		out = slices.Concat(
			i.differsFrom(drift.Flags, "--", pod.Flags, slices.Concat(pod.Optional, ignored)),
			i.differsFrom(drift.Probes, "", pod.Probes, nil),
			i.differsFrom(drift.MountPaths, "", mounted, nil),
			i.differsFrom(drift.HostPaths, "the hostPath of ", pod.Mounts, nil),
			i.differsFrom(drift.PodFields, "", pod.Fields, nil),
		)
	}
	return out, true
}

// fromKubeadm returns those differences, unless there are too many for an edit.
func (f Fleet) fromKubeadm(i *Instance, s Stored) drift.List {
	if f.minor(i) == 0 {
		return nil
	}
	out, _ := f.Overwritten(i.Program, i.Node, s)
	altered := 0
	for n, d := range out {
		mayBeConfigured := !s.Config.Known && !d.Present.IsAbsent()
		out[n].Assumed = mayBeConfigured || d.Aspect == drift.PodFields
		if !d.Good.IsAbsent() && d.Aspect != drift.Probes && d.Aspect != drift.PodFields {
			altered++
		}
	}
	if altered > mostAltered {
		return nil
	}
	return out
}

// unknowable lists the settings of an instance for which kubeadm's value is not known.
func (f Fleet) unknowable(i *Instance, s Stored, n kubeadm.Node) []string {
	// kubeadm sets the first three per node, and empties the others if the CA is external.
	out := slices.Concat(identityFlags, []string{"containerRuntimeEndpoint", "resolvConf", "providerID"})
	out = append(out, "apiVersion", "kind") // every configuration file needs them
	flag := func(name string) string { return i.settings[drift.Flags]["--"+name].value }
	if flag("cluster-signing-cert-file")+flag("cluster-signing-key-file") == "" {
		out = append(out, "cluster-signing-cert-file", "cluster-signing-key-file")
	}
	if n.Port == 0 {
		out = append(out, "secure-port")
	}
	if s.Config.Known {
		return out
	}
	if f.Find(condition.Etcd, i.Node) == nil { // it is external
		out = append(out, "etcd-servers", "etcd-cafile", "etcd-certfile", "etcd-keyfile")
	}
	if _, mounted := i.settings[drift.MountPaths][flag("data-dir")]; mounted {
		out = append(out, "data-dir")
	}
	return out
}

// differsFrom compares one aspect, if the instance's is known.
func (i *Instance) differsFrom(a drift.Aspect, prefix string, good map[string]string, ignored []string) (out drift.List) {
	own, known := i.settings[a]
	if !known {
		return nil
	}
	names := slices.Collect(maps.Keys(good))
	for name := range own {
		if a == drift.Flags || a == drift.KubeletConfig || a == drift.PodFields { // mounts depend on the host, and a missing one is reported as that
			names = append(names, strings.TrimPrefix(name, prefix))
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		value, want := own[prefix+name].value, good[name]
		switch {
		case slices.Contains(ignored, name), !differ(Common(name, value), Common(name, want)):
		case want == kubeadm.Any && value != "", a == drift.HostPaths && value == "":
		case a == drift.KubeletConfig && setup.LeavesDefault(name, value) && setup.LeavesDefault(name, want):
		default:
			if want == kubeadm.Any {
				want = drift.IsSet
			}
			d := i.newDrift(a, prefix+name, i.fileOf(a), value, want)
			d.Source, d.GoodFrom = baseline.Kubeadm, []string{drift.Kubeadm}
			out = append(out, d)
		}
	}
	return out
}

// fileOf returns the file of an aspect. Of several, it is the one that was modified last.
func (i *Instance) fileOf(a drift.Aspect) (file string) {
	for _, s := range i.settings[a] {
		if cmp.Or(i.modified[s.file].Compare(i.modified[file]), strings.Compare(s.file, file)) > 0 {
			file = s.file
		}
	}
	return file
}

// minor is the Kubernetes version of an instance, or else of the API server beside it. It is 0 if unknown.
func (f Fleet) minor(i *Instance) int {
	for _, x := range []*Instance{i, f.Find(condition.APIServer, i.Node), f.Find(condition.Controllers, i.Node)} {
		if x == nil {
			continue
		}
		if n := kube.ImageMinor(x.settings[drift.Container][healthy.Image].value); n > 0 && x.Program != condition.Etcd {
			return n
		}
	}
	return 0
}

// bindPort returns the API server's port as kubeadm was given it, which it also wrote into the scheduler's kubeconfig. It is 0 if unknown.
func (f Fleet) bindPort(n kubeadm.Node) int {
	if scheduler := f.Find(condition.Scheduler, n.Name); scheduler != nil {
		if server, err := netip.ParseAddrPort(scheduler.settings[drift.Files][drift.ServerOf+"kubeconfig"].value); err == nil && server.Addr().String() == n.Address {
			return int(server.Port())
		}
	}
	return 0
}

// address returns the one that kubeadm was given for the node: of its own, the one that its settings have most often.
func (f Fleet) address(i *Instance) string {
	uses := map[string]int{}
	for _, x := range f {
		for _, a := range []drift.Aspect{drift.Flags, drift.Probes} {
			for _, s := range x.settings[a] {
				for word := range strings.FieldsFuncSeq(s.value, func(r rune) bool { return strings.ContainsRune("/,=[]", r) }) {
					host, _, _ := strings.Cut(word, ":")
					for _, ip := range []string{word, host} {
						if x.Node == i.Node && ip != i.Node && ip != "" && slices.Contains(i.own, ip) {
							uses[ip]++
						}
					}
				}
			}
		}
	}
	return cmp.Or(slices.SortedFunc(maps.Keys(uses), func(a, b string) int { return cmp.Or(uses[b]-uses[a], strings.Compare(a, b)) })...)
}
