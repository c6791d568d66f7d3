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
	ds = slices.DeleteFunc(ds, func(d drift.Drift) bool { return f.wouldSplitDrivers(i, d) })
	// kubeadm's patches and timeouts set a pod's fields, and the cluster does not store them. Such a field is taken for the edit
	// only if nothing else differs.
	patched := func(d drift.Drift) bool { return d.Aspect == drift.PodFields && d.Assumed }
	otherwise := slices.ContainsFunc(ds, func(d drift.Drift) bool { return d.File == i.fileOf(drift.PodFields) && !patched(d) && !d.WasUsual })
	added, minor := 0, f.minor(i)
	for _, d := range ds {
		if d.Aspect == drift.Files && slices.ContainsFunc(out, func(x drift.Drift) bool { return x.File == d.File && x.Present.Text == d.Present.Text }) {
			continue // several flags name one file
		}
		if i.awaitsRestart(d) {
			continue
		}
		d.Beside = i.values(d.Aspect)
		d.Fit = fitOf(d, ds, d.Beside)
		d.FollowsOtherEdit = slices.ContainsFunc(i.versions, func(v host.Version) bool { return v.Path == d.File && v.Traces.Since(d.Healthy) != nil })
		_, needed := setup.Serves(i.Program, d.Setting)
		d.Needed = needed && i.settings[drift.Flags]["--"+setup.ReplacementOf(i.Program, d.Setting).By].value == ""
		switch {
		case d.WasUsual && !(d.Present.IsAbsent() && d.Needed), patched(d) && otherwise, d.Unproven && d.Healthy.IsZero():
			d.Edit = setup.Custom
		case d.Aspect == drift.Files:
			d.Flag = i.readBy[d.File]
		case d.Present.IsAbsent():
			d.Edit = setup.Removed
		case d.Good.IsAbsent():
			d.Edit = setup.Added
		}
		if d.Setting == "--emulated-version" && !d.Present.IsAbsent() && !setup.HasWord(d.Present.Text, fmt.Sprint("1.", minor)) {
			d.Behind = minor
		}
		if d.Aspect == drift.KubeletConfig && i.onlySource(d.Setting) {
			d.Broken = s.DNS.Unresolved(d.Setting, d.Present.Text, i.own)
		}
		d.IsPending = d.Aspect == drift.KubeletConfig && i.unloaded(d.At)
		lost := d.Needed && d.Present.IsAbsent() && i.onlySource(d.Setting) && f.Find(condition.APIServer, i.Node) != nil // a worker needs no static pods
		if d.IsPending && d.Broken == "" && !lost {
			continue
		}
		out = append(out, d)
		if d.Edit == setup.Added && !d.IsRoutine() {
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
			x := i.newDrift(drift.Files, file, file, "", "")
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
func (f Fleet) differences(i *Instance, s Stored) (ds drift.List, compared bool) {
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
		listed := slices.IndexFunc(ds, func(x drift.Drift) bool { return x.Setting == d.Setting })
		switch {
		case listed < 0 && !f.isOnUneditedReplica(i, d):
			ds = append(ds, d)
		case listed >= 0 && ds[listed].Theirs && Common("", d.Good.Text, i.own...) == Common("", ds[listed].Good.Text, f.Find(i.Program, ds[listed].GoodFrom[0]).own...):
			ds[listed] = d // which has this node's address
		}
	}
	return slices.DeleteFunc(ds, func(d drift.Drift) bool { return d.At.IsZero() }), compared
}

// isOnUneditedReplica reports whether another instance has had the present value of a setting since its node was set up.
func (f Fleet) isOnUneditedReplica(i *Instance, d drift.Drift) bool {
	flag := strings.TrimPrefix(d.Setting, "--")
	return slices.ContainsFunc(f, func(o *Instance) bool {
		return o != i && o.Program == i.Program && o.settings[d.Aspect] != nil && o.changes[o.fileOf(d.Aspect)].IsZero() &&
			Common(flag, o.settings[d.Aspect][d.Setting].value, o.own...) == Common(flag, d.Present.Text, i.own...)
	})
}
