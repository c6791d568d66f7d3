package sibling

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mostAdded is how many added settings of one instance can all be of its last edit. Routine ones are not counted.
const mostAdded = 3

// Changes lists the differences that were made after their nodes were set up, and the files of which only that much is known.
func (f Fleet) Changes(s Stored) (out drift.List) {
	for _, i := range f {
		for _, x := range f.changes(i, s) {
			same := slices.IndexFunc(out, func(y drift.Drift) bool {
				return y.Program() == x.Program() && y.Setting == x.Setting && y.Present.Text == x.Present.Text && y.Good.Text == x.Good.Text && y.Edit == x.Edit && x.Edit != setup.Touched &&
					y.IsPending == x.IsPending
			})
			if same < 0 {
				same, out = len(out), append(out, x)
			} else {
				out[same].Nodes = append(out[same].Nodes, i.Node)
				out[same].ChangedTogether = out[same].ChangedTogether && x.ChangedTogether
			}
			if at := i.modified[out[same].File]; !at.IsZero() {
				if out[same].Modified == nil {
					out[same].Modified = map[string]time.Time{}
				}
				out[same].Modified[i.Node] = at
			}
		}
	}
	return out
}

func (f Fleet) changes(i *Instance, s Stored) (out drift.List) {
	ds, compared := f.differences(i, s)
	ds = f.compareWithBackup(i, s, f.recall(i, s, append(ds, i.overrides(ds)...)))
	f.addSandboxImage(i, ds)
	addRuncType(ds)
	ds = slices.DeleteFunc(ds, func(d Difference) bool { return f.wouldSplitDrivers(i, d) })
	// kubeadm's patches and timeouts set a pod's fields, and the cluster does not store them. Such a field is taken for the edit
	// only if nothing else differs.
	patched := func(d Difference) bool { return d.Aspect == drift.PodFields && d.Assumed }
	otherwise := slices.ContainsFunc(ds, func(d Difference) bool { return d.File == i.fileOf(drift.PodFields) && !patched(d) && !d.usual })
	added, minor := 0, f.minor(i)
	for _, d := range ds {
		if d.Aspect == drift.Files && slices.ContainsFunc(out, func(x drift.Drift) bool { return x.File == d.File && x.Present.Text == d.Value }) {
			continue // several flags name one file
		}
		if i.awaitsRestart(d) {
			continue
		}
		x := i.driftOf(d)
		x.Beside = i.values(d.Aspect)
		x.Fit = fitOf(d, ds, x.Beside)
		x.FollowsOtherEdit = slices.ContainsFunc(i.versions, func(v host.Version) bool { return v.Path == d.File && v.Traces.Since(d.Healthy) != nil })
		_, needed := setup.Serves(i.Program, d.Name)
		x.Needed = needed && i.settings[drift.Flags]["--"+setup.ReplacementOf(i.Program, d.Name).By].value == ""
		switch {
		case d.usual && !(d.Value == "" && x.Needed), patched(d) && otherwise, d.Unproven && d.Healthy.IsZero():
			x.Edit = setup.Custom
		case d.Aspect == drift.Files:
			x.Flag = i.readBy[d.File]
		case d.Value == "":
			x.Edit = setup.Removed
		case d.Good == "":
			x.Edit = setup.Added
		}
		if d.Name == "--emulated-version" && d.Value != "" && !setup.HasWord(d.Value, fmt.Sprint("1.", minor)) {
			x.Behind = minor
		}
		if d.Aspect == drift.KubeletConfig && i.onlySource(d.Name) {
			x.Broken = s.DNS.Unresolved(d.Name, d.Value, i.own)
		}
		x.IsPending = d.Aspect == drift.KubeletConfig && i.unloaded(d.Changed)
		lost := x.Needed && d.Value == "" && i.onlySource(d.Name) && f.Find(condition.APIServer, i.Node) != nil // a worker needs no static pods
		if x.IsPending && x.Broken == "" && !lost {
			continue
		}
		out = append(out, x)
		if x.Edit == setup.Added && !x.IsRoutine() {
			added++
		}
	}
	for n := range out {
		if added > mostAdded && out[n].Edit == setup.Added && !out[n].ChangedTogether {
			out[n].Edit = setup.Custom
		}
	}
	attachMounts(out)
	out = slices.DeleteFunc(out, func(x drift.Drift) bool {
		return x.Aspect == drift.MountPaths && x.Good.IsAbsent() && i.usesMount(x.Setting)
	})
	for _, file := range slices.Sorted(maps.Keys(i.changes)) {
		explained := slices.ContainsFunc(out, func(x drift.Drift) bool { return x.File == file && x.Edit != setup.Custom })
		isRewritten := file == i.fileOf(drift.NetworkConfig) // a network plugin's pod writes it at each start
		if file != "" && !explained && !isRewritten && !(compared && i.compares(file)) {
			d := Difference{Aspect: drift.Files, Name: file, File: file, Changed: i.changes[file]}
			x := i.driftOf(d)
			x.Edit = setup.Touched
			x.Flag = i.readBy[file]
			out = append(out, x)
		}
	}
	for n, x := range out {
		isService := i.Program == condition.Kubelet || (i.unit != "" && x.Aspect != drift.NetworkConfig && x.Aspect != drift.Files)
		if !isService || i.started.IsZero() || x.Edit == setup.Touched || x.IsPending {
			continue
		}
		// It takes effect at a restart, but nothing says that this one was the first.
		mayBeOld := x.Healthy.IsZero() && i.started.Sub(x.At) > time.Hour
		if mayBeOld && x.Edit == setup.Added {
			out[n].Edit = setup.Custom
		}
		if !mayBeOld || !x.Aspect.IsOfService() { // the errors that point at a unit's settings have other causes too
			out[n].At, out[n].Loaded = i.started, true
		}
	}
	return out
}

// driftOf returns the drift of one of the instance's differences.
func (i *Instance) driftOf(d Difference) drift.Drift {
	return drift.Drift{
		Kind:    drift.Setting,
		Address: drift.Address{Programs: []condition.Program{i.Program}, Nodes: []string{i.Node}, File: d.File, Setting: d.Name},
		Good:    drift.ValueOf(d.Good),
		Present: drift.ValueOf(d.Value),
		Source:  d.Source,
		Changed: true,
		At:      d.Changed,
		NodeSetting: drift.NodeSetting{
			Aspect: d.Aspect, GoodFrom: d.GoodFrom, Theirs: d.Theirs, Assumed: d.Assumed, Healthy: d.Healthy,
			ChangedTogether: d.ChangedTogether, Unproven: d.Unproven, Unit: i.unit,
		},
	}
}

// attachMounts gives each flag the mounts that it uses and that the previous state of the file lacks.
func attachMounts(changes drift.List) {
	for _, mount := range changes {
		if mount.Aspect != drift.MountPaths || !mount.Good.IsAbsent() || !mount.ChangedTogether {
			continue
		}
		for n, x := range changes {
			if x.Aspect == drift.Flags && kube.IsMounted([]string{mount.Setting}, strings.TrimPrefix(x.Present.Text, "unix://")) {
				changes[n].Mounts = append(changes[n].Mounts, mount.Setting)
			}
		}
	}
}

// usesMount reports whether a flag names a path in a mount. The mount is then part of that flag, and cannot be removed alone.
func (i *Instance) usesMount(mount string) bool {
	for _, s := range i.settings[drift.Flags] {
		for path := range strings.SplitSeq(s.value, ",") {
			if kube.IsMounted([]string{mount}, i.anyNode(strings.TrimPrefix(path, "unix://"))) {
				return true
			}
		}
	}
	return false
}

// onlySource reports whether no flag or drop-in can override a needed setting in the kubelet's configuration file.
func (i *Instance) onlySource(setting string) bool {
	flags := i.settings[drift.Flags]
	overriding := map[string]string{"clusterDNS": "cluster-dns", "clusterDomain": "cluster-domain", "staticPodPath": "pod-manifest-path"}[setting]
	return len(flags) > 0 && flags["--"+cmp.Or(overriding, setup.KubeletFlags[setting])].value == "" && flags["--config-dir"].value == ""
}

// differences compares an instance with the siblings that were not edited with it, or else with all, and then with kubeadm's output.
func (f Fleet) differences(i *Instance, s Stored) (ds []Difference, compared bool) {
	_, last := i.LastChange()
	if last.IsZero() {
		return nil, false
	}
	older := func(node string) bool {
		_, at := f.Find(i.Program, node).LastChange()
		return last.Sub(at) > setUp
	}
	if ds, compared = f.Differences(i, older); !compared {
		ds, compared = f.Differences(i, func(string) bool { return true })
	}
	for _, d := range f.fromKubeadm(i, s) {
		listed := slices.IndexFunc(ds, func(x Difference) bool { return x.Name == d.Name })
		switch {
		case listed < 0 && !f.isOnUneditedReplica(i, d):
			ds = append(ds, d)
		case listed >= 0 && ds[listed].Theirs && Common("", d.Good, i.own...) == Common("", ds[listed].Good, f.Find(i.Program, ds[listed].GoodFrom[0]).own...):
			ds[listed] = d // which has this node's address
		}
	}
	return slices.DeleteFunc(ds, func(d Difference) bool { return d.Changed.IsZero() }), compared
}

// isOnUneditedReplica reports whether another instance has had the present value of a setting since its node was set up.
func (f Fleet) isOnUneditedReplica(i *Instance, d Difference) bool {
	flag := strings.TrimPrefix(d.Name, "--")
	return slices.ContainsFunc(f, func(o *Instance) bool {
		return o != i && o.Program == i.Program && o.settings[d.Aspect] != nil && o.changes[o.fileOf(d.Aspect)].IsZero() &&
			Common(flag, o.settings[d.Aspect][d.Name].value, o.own...) == Common(flag, d.Value, i.own...)
	})
}
