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
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Change is a difference that was made after its nodes were set up, or a file of which only that much is known.
type Change struct {
	Difference
	Edit    setup.Edit
	Program condition.Program
	Nodes   []string // that have the same
	Flag    string   // that names the file, if the change is to its content
	// Modified holds the mtime of File on each of Nodes. A node is absent if that is unknown.
	Modified map[string]time.Time
	// Mounts are the volumeMounts that were added with a flag, which names a path in them.
	Mounts []string
	// Broken says what the setting refers to and is not there. It is then a fault, and not only a difference.
	Broken string
	// Needed is set if the functions that the setting serves cannot do without it, and no other flag has taken its place.
	Needed bool
	// Pending is set for a fault in a file that the running kubelet has not loaded.
	Pending bool
	// Behind is the minor version of the binary, if the setting makes it emulate another.
	Behind int
	// Unit is the systemd service that has to be restarted for it, if that is known.
	Unit string
	// Loaded is set if Changed is the start of the process that loaded it, and not the time of the edit.
	Loaded bool
	// Beside has the present values of the other settings of its aspect, on the first of Nodes.
	Beside setup.Values
	Fit    Fit
	// FollowsOtherEdit is set if its file seems to have been edited and loaded between the last healthy run and its last write.
	FollowsOtherEdit bool
	// List is set if only some entries of a list are to be taken back.
	List setup.ListRepair
}

// IsRoutine is [setup.IsRoutine].
func (x Change) IsRoutine() bool {
	return x.Fit != Conflicts && setup.IsRoutine(x.Program, x.Forward())
}

// Forward leads from the good value to the present one.
func (x Change) Forward() setup.Change {
	return setup.Change{Setting: x.Name, From: x.Good, To: x.Value}
}

// Back leads from the present value to the good one.
func (x Change) Back() setup.Change {
	return setup.Change{Setting: x.Name, From: x.Value, To: x.Good}
}

// mostAdded is how many added settings of one instance can all be of its last edit. Routine ones are not counted.
const mostAdded = 3

// Changes lists those of all instances.
func (f Fleet) Changes(s Stored) (out []Change) {
	for _, i := range f {
		for _, x := range f.changes(i, s) {
			same := slices.IndexFunc(out, func(y Change) bool {
				return y.Program == x.Program && y.Name == x.Name && y.Value == x.Value && y.Good == x.Good && y.Edit == x.Edit && x.Edit != setup.Touched &&
					y.Pending == x.Pending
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

func (f Fleet) changes(i *Instance, s Stored) (out []Change) {
	ds, compared := f.differences(i, s)
	ds = f.compareWithBackup(i, s, f.recall(i, s, append(ds, i.overrides(ds)...)))
	f.addSandboxImage(i, ds)
	addRuncType(ds)
	ds = slices.DeleteFunc(ds, func(d Difference) bool { return f.wouldSplitDrivers(i, d) })
	// kubeadm's patches and timeouts set a pod's fields, and the cluster does not store them. Such a field is taken for the edit
	// only if nothing else differs.
	patched := func(d Difference) bool { return d.Aspect == PodFields && d.Assumed }
	otherwise := slices.ContainsFunc(ds, func(d Difference) bool { return d.File == i.fileOf(PodFields) && !patched(d) && !d.usual })
	added, minor := 0, f.minor(i)
	for _, d := range ds {
		if d.Aspect == Files && slices.ContainsFunc(out, func(x Change) bool { return x.File == d.File && x.Value == d.Value }) {
			continue // several flags name one file
		}
		if i.awaitsRestart(d) {
			continue
		}
		x := Change{Difference: d, Program: i.Program, Nodes: []string{i.Node}, Unit: i.unit, Beside: i.values(d.Aspect)}
		x.Fit = fitOf(d, ds, x.Beside)
		x.FollowsOtherEdit = slices.ContainsFunc(i.versions, func(v host.Version) bool { return v.Path == d.File && v.Traces.Since(d.Healthy) != nil })
		_, needed := setup.Serves(i.Program, d.Name)
		x.Needed = needed && i.settings[Flags]["--"+setup.ReplacementOf(i.Program, d.Name).By].value == ""
		switch {
		case d.usual && !(d.Value == "" && x.Needed), patched(d) && otherwise, d.Unproven && d.Healthy.IsZero():
			x.Edit = setup.Custom
		case d.Aspect == Files:
			x.Flag = i.readBy[d.File]
		case d.Value == "":
			x.Edit = setup.Removed
		case d.Good == "":
			x.Edit = setup.Added
		}
		if d.Name == "--emulated-version" && d.Value != "" && !setup.HasWord(d.Value, fmt.Sprint("1.", minor)) {
			x.Behind = minor
		}
		if d.Aspect == KubeletConfig && i.onlySource(d.Name) {
			x.Broken = s.DNS.Unresolved(d.Name, d.Value, i.own)
		}
		x.Pending = d.Aspect == KubeletConfig && i.unloaded(d.Changed)
		lost := x.Needed && d.Value == "" && i.onlySource(d.Name) && f.Find(condition.APIServer, i.Node) != nil // a worker needs no static pods
		if x.Pending && x.Broken == "" && !lost {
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
	out = slices.DeleteFunc(out, func(x Change) bool { return x.Aspect == MountPaths && x.Good == "" && i.usesMount(x.Name) })
	for _, file := range slices.Sorted(maps.Keys(i.changes)) {
		explained := slices.ContainsFunc(out, func(x Change) bool { return x.File == file && x.Edit != setup.Custom })
		isRewritten := file == i.fileOf(NetworkConfig) // a network plugin's pod writes it at each start
		if file != "" && !explained && !isRewritten && !(compared && i.compares(file)) {
			d := Difference{Aspect: Files, Name: file, File: file, Changed: i.changes[file]}
			out = append(out, Change{Difference: d, Edit: setup.Touched, Program: i.Program, Nodes: []string{i.Node}, Flag: i.readBy[file], Unit: i.unit})
		}
	}
	for n, x := range out {
		isService := i.Program == condition.Kubelet || (i.unit != "" && x.Aspect != NetworkConfig && x.Aspect != Files)
		if !isService || i.started.IsZero() || x.Edit == setup.Touched || x.Pending {
			continue
		}
		// It takes effect at a restart, but nothing says that this one was the first.
		mayBeOld := x.Healthy.IsZero() && i.started.Sub(x.Changed) > time.Hour
		if mayBeOld && x.Edit == setup.Added {
			out[n].Edit = setup.Custom
		}
		if !mayBeOld || !x.Aspect.IsOfService() { // the errors that point at a unit's settings have other causes too
			out[n].Changed, out[n].Loaded = i.started, true
		}
	}
	return out
}

// attachMounts gives each flag the mounts that it uses and that the previous state of the file lacks.
func attachMounts(changes []Change) {
	for _, mount := range changes {
		if mount.Aspect != MountPaths || mount.Good != "" || !mount.ChangedTogether {
			continue
		}
		for n, x := range changes {
			if x.Aspect == Flags && kube.IsMounted([]string{mount.Name}, strings.TrimPrefix(x.Value, "unix://")) {
				changes[n].Mounts = append(changes[n].Mounts, mount.Name)
			}
		}
	}
}

// usesMount reports whether a flag names a path in a mount. The mount is then part of that flag, and cannot be removed alone.
func (i *Instance) usesMount(mount string) bool {
	for _, s := range i.settings[Flags] {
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
	flags := i.settings[Flags]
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
