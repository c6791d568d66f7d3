package repair

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	record "github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Undo returns the remedy that takes a change back on all of its nodes, together with those of the run's other changes that
// belong to it. Where the good value is unknown, it opens an editor.
func Undo(l *entity.List, x drift.Drift) checks.Remedy {
	// A node can have several pods of one program, such as etcd and etcd-events.
	all := podsOf(l)
	ofFile := Subject{Component: string(x.Program()), Node: x.Nodes[0], Pod: strings.TrimSuffix(path.Base(x.File), ".yaml") + "-" + x.Nodes[0]}
	p, found := find(all, ofFile)
	if !found {
		ofFile.Pod = ""
		p, _ = find(slices.DeleteFunc(slices.Clone(all), func(q pod) bool { return q.name != q.component }), ofFile)
	}
	p = p.withUndone(dependingOn(x, x.Others))
	r := p.undoAll(x, all)
	for _, i := range l.Instances {
		if i.Program == condition.Runtime && i.Node == x.Nodes[0] && i.Host != nil {
			files, _ := host.Named.One(i.Host.View)
			return withCgroupDriver(r, files)
		}
	}
	return r
}

// undoAll takes back a change with all that belongs to it. One edit goes to all its nodes, so it removes further rejected
// flags only if they run one image.
func (p faultyPod) undoAll(x drift.Drift, all []pod) checks.Remedy {
	hasOtherImage := func(q pod) bool { return q.name == p.name && slices.Contains(x.Nodes, q.node) && q.image != p.image }
	return undoTogether(x, x.Others, func(y drift.Drift) checks.Remedy {
		if y.Setting != x.Setting || slices.ContainsFunc(all, hasOtherImage) {
			return p.undoOne(y)
		}
		return p.withOtherRejected(p.undoOne(y))
	})
}

// withUndone returns the pod with the flags that it has after some changes are taken back.
func (p faultyPod) withUndone(changes drift.List) faultyPod {
	p.flags = maps.Clone(p.flags)
	for _, x := range changes {
		x = restored(x)
		if name := strings.TrimPrefix(x.Setting, "--"); x.Aspect == drift.Flags && p.flags != nil {
			if p.flags[name] = x.Good.Text; x.Good.IsAbsent() {
				delete(p.flags, name)
			}
		}
	}
	return p
}

// undoOne takes back one setting. The pod is zero if the program is not a static pod.
func (p faultyPod) undoOne(x drift.Drift) checks.Remedy {
	x = restored(x)
	r := p.undo(x)
	hazard := setup.HazardOf(x.Program(), x.Back())
	if r.Title == "" || hazard.IsAlwaysRefused() {
		r = byHand(x)
	}
	if hazard.IsAlwaysRefused() && r.Unless == "" {
		r.Unless = "you cannot accept that " + hazard.Effect
	}
	if c, lowers := lowersCapacity(x); lowers {
		r.If = addClause(r.If, " and ", c.precondition(x))
		if !hasEdit(r) || !c.guarded { // nothing would measure what is in use, so there is nothing to paste
			r.Action, r.Command, r.Cost = nil, "", effect.Cost{}
		}
	}
	if x.Aspect == drift.KubeletConfig && !x.IsPending && slices.Contains(copiedIntoPods, x.Setting) {
		r.Title += "; then recreate the pods that started with the wrong value"
	}
	if hasEdit(r) {
		r.Cost.GivesUp = addClause(r.Cost.GivesUp, " and ", lossOf(x))
	}
	r.On = strings.Join(x.Nodes, ",")
	return r
}

// lossOf names the protection or the upgrade that the undo of a change gives up, or returns "".
func lossOf(x drift.Drift) string {
	if x.Setting == record.Image && setup.IsDowngrade(x.Present.Text, x.Good.Text) {
		return "the upgrade to " + shown(x)
	}
	onlyCorrects := len(x.List.Edits) > 0 && !slices.ContainsFunc(x.List.Edits, func(e setup.EntryEdit) bool { return e.To == "" })
	if onlyCorrects && x.Setting == "--enable-admission-plugins" { // a mistyped plugin protects nothing
		return ""
	}
	back := x.Back()
	if len(x.List.Unknown) > 0 {
		isUnknown := func(entry string) bool { return slices.Contains(x.List.Unknown, entry) }
		back.From = strings.Join(slices.DeleteFunc(strings.Split(back.From, ","), isUnknown), ",")
	}
	return string(setup.ProtectionLost(x.Program(), back))
}

// copiedIntoPods are the kubelet's settings that go into the resolv.conf of a new pod sandbox.
var copiedIntoPods = []string{"clusterDNS", "clusterDomain", "resolvConf"}

// asIn names the source of a good value.
func asIn(x drift.Drift) string {
	switch {
	case x.GoodFrom[0] == drift.Kubeadm:
		return "as kubeadm does"
	case x.GoodFrom[0] == drift.Upstream:
		return "which is the default"
	case x.GoodFrom[0] == drift.LastHealthy, x.Source == baseline.Backup, x.Source == baseline.UnitDefault, x.Source == baseline.NodeSetup:
		return "as in " + x.GoodFrom[0]
	}
	return "as on " + x.GoodFrom[0]
}

// restoring names a change and the source of its good value.
func restoring(x drift.Drift) string {
	source := asIn(x)
	entry, _ := setup.LookupService(x.Aspect.Table(), x.Setting)
	switch {
	case len(x.List.Edits)+len(x.List.Undecided) > 0:
		return restoringEntries(x)
	case x.Aspect == drift.UnitSettings && x.Good.IsAbsent() && entry.Repair != "":
		return entry.Repair + " " + x.Setting
	case x.Aspect == drift.UnitSettings && x.Good.IsAbsent() && entry.IsLimit:
		return "raise " + x.Setting
	case x.Aspect == drift.UnitSettings && x.Good.IsAbsent(): // without it, the program may run as root or unconfined
		return fmt.Sprintf("correct or relax %s in the systemd unit", x.Setting)
	case x.GoodFrom[0] == drift.Upstream && !entry.Refers:
		return "correct " + x.Setting
	case x.GoodFrom[0] == drift.Upstream && x.Good.IsAbsent():
		return fmt.Sprintf("correct %s; if %s is the intended value, keep it and install or create what it refers to", x.Setting, shown(x))
	case x.GoodFrom[0] == drift.Upstream:
		return fmt.Sprintf("correct %s, whose default is %s; if %s is the intended value, keep it and install or create what it refers to", x.Setting, x.Good.Text, shown(x))
	case x.GoodFrom[0] == drift.UnitFile:
		return "correct or remove " + x.Setting
	case x.Setting == record.Image && !x.Healthy.IsZero() && containerChanges(x) == nil:
		return "correct the image if it is mistyped or missing; do not go back to an older minor version, which may not read the stored data"
	case x.Good.IsAbsent() && x.Aspect == drift.MountPaths:
		return "remove the volumeMount of " + x.Setting + ", but keep the files on the node"
	case x.Good.IsAbsent():
		return "remove " + x.Setting
	case x.Aspect == drift.PodFields && host.Abridged(x.Setting):
		return fmt.Sprintf("restore %s %s, from a manifest or a backup that has it", x.Setting, source)
	case x.Theirs:
		return fmt.Sprintf("set %s %s, but with this node's name and address", x.Setting, source)
	case x.Good.State == drift.Unread:
		return fmt.Sprintf("set %s, %s", x.Setting, source)
	case x.Aspect == drift.MountPaths:
		return fmt.Sprintf("mount %s, %s", x.Setting, source)
	case x.Aspect == drift.HostPaths:
		return fmt.Sprintf("set the mount's hostPath to %s, %s", x.Good.Text, source)
	case x.Aspect == drift.Flags && repeated(x) && onlyGained(x):
		return fmt.Sprintf("review the values that were added to %s; it still has every earlier value, so do not remove one that tokens or clients already use", x.Setting)
	case x.Aspect == drift.Flags && repeated(x):
		return fmt.Sprintf("add each value that %s has %s, as one flag per value, ahead of the present values; do not remove any value", x.Setting, strings.Replace(strings.TrimPrefix(source, "as "), "kubeadm does", "with kubeadm", 1))
	case x.Aspect == drift.Flags:
		return fmt.Sprintf("set %s=%s, %s", x.Setting, x.Good.Text, source)
	}
	return fmt.Sprintf("set %s to %s, %s", x.Setting, x.Good.Text, source)
}

// guards reports whether a component can start without a flag, and then be less secure or run on other data.
func guards(flag string) bool {
	name := strings.TrimPrefix(flag, "--")
	return (weighty().MatchString(flag) && !setup.GroupOf(name).IsTuning) || stateful(name)
}

// mayBeProgress reports whether only the last healthy run speaks for the old value of a weighty flag or of a kubelet setting. The
// new one may be a migration or a hardening.
func mayBeProgress(x drift.Drift) bool {
	return len(x.GoodFrom) > 0 && (x.GoodFrom[0] == drift.LastHealthy || x.Source == baseline.Backup) && !x.Present.IsAbsent() && x.Broken == "" && (x.Aspect == drift.KubeletConfig || guards(x.Setting))
}

// repeated reports whether a flag has, or had, several occurrences, or needs them: tokens have been issued under both its values.
func repeated(x drift.Drift) bool {
	row, needed := setup.Lookup(x.Program(), x.Setting)
	both := needed && row.To == setup.Nothing && !x.Present.IsAbsent() && !x.Good.IsAbsent()
	return setup.Repeatable(x.Setting) && (both || strings.Contains(x.Present.Text+x.Good.Text, ","))
}

// lostIssuer reports whether the only earlier issuer of ServiceAccount tokens was replaced.
func lostIssuer(x drift.Drift) bool {
	return x.Setting == "--service-account-issuer" && !x.Present.IsAbsent() && plain(x.Good.Text) && !strings.Contains(x.Good.Text, ",") && !onlyGained(x)
}

// onlyGained reports whether a repeated flag still has each of its good values.
func onlyGained(x drift.Drift) bool {
	present := strings.Split(x.Present.Text, ",")
	return !slices.ContainsFunc(strings.Split(x.Good.Text, ","), func(v string) bool { return !slices.Contains(present, v) })
}

// conflict returns the replacement by which the pod would not start with one more flag. Its By is empty if there is none.
func (p faultyPod) conflict(name string) setup.Replacement {
	program := condition.Program(p.component)
	for _, other := range p.flagNames() {
		for _, pair := range [][2]string{{name, other}, {other, name}} {
			if r := setup.ReplacementOf(program, pair[0]); r.By != "" && r.By == pair[1] && !r.Ignores {
				return r
			}
		}
	}
	return setup.Replacement{}
}

// shown returns the present value of a setting, as a step may print it.
func shown(x drift.Drift) string {
	return collectors.OneLine(setup.RedactValue(x.Setting, x.Present.Text), 120)
}

const (
	onPurpose    = "the setting was changed on purpose"
	hasNewerData = "the change is intended, or newer data or credentials depend on it"
)

// undo returns the edit that restores a setting, a step by hand that says more than [byHand], or nothing.
func (p faultyPod) undo(x drift.Drift) (r checks.Remedy) {
	switch {
	case x.IsPending: // a rollback would restart the kubelet on the broken file
	case len(x.List.Undecided) > 0:
	case x.Edit == setup.Touched, setup.Opens(x.Program(), x.Back(), func(name string) string { return p.flags[name] }):
	case x.Aspect == drift.Flags && p.name != "":
		r = p.undoFlag(x)
	case !isExact(x):
	case x.Aspect == drift.KubeletConfig:
		r = onNode(x, &edit.File{Kind: edit.KubeletConfig, Changes: kubeletChanges(x)})
	case x.Aspect == drift.Flags, x.Aspect.IsOfService():
		if r = onNode(x, serviceEdit(x)); r.Action != nil {
			r.Title = restoringInService(x)
		}
	case x.Aspect == drift.Files:
		r = onNode(x, kubeconfigEdit(x))
	case p.name != "":
		if changes := p.podChanges(x); changes != nil {
			r = p.edit(restoring(x), changes...)
			r.Unless = onPurpose
			if x.Aspect == drift.HostPaths {
				r.Unless = hasNewerData
			}
		}
	}
	if file, ok := r.Action.(*edit.File); ok {
		file.Revert = revertOf(x)
		r = p.weighDependents(x, r, file)
	}
	return r
}

func (p faultyPod) undoFlag(x drift.Drift) (r checks.Remedy) {
	name := strings.TrimPrefix(x.Setting, "--")
	row, _ := setup.Lookup(x.Program(), name)
	replacement := p.conflict(name)
	switch {
	case !plain(name):
	case replacement.By != "" && x.Present.IsAbsent():
		if r = byHand(x); replacement.If != "" {
			r.Unless = strings.TrimSuffix(replacement.If+" (the API server then does not start with both) or "+r.Unless, " or ")
		} else {
			r.Title = "go back to " + x.Setting + " in place of the flag that replaced it, or correct that flag; the API server does not start with both"
		}
	case isExact(x) && lostIssuer(x):
		r = p.edit(fmt.Sprintf("add %s=%s, %s, ahead of the present issuer; the API server then accepts ServiceAccount tokens from the earlier issuer and from the present one", x.Setting, x.Good.Text, asIn(x)),
			edit.Change{Op: edit.PrependFlag, Name: name, Value: x.Good.Text})
		r.Unless = "the earlier issuer was retired on purpose, as after a key leak"
		r.Cost.GivesUp = "the present issuer in new tokens, which workload identity outside the cluster may need"
	case !isExact(x), repeated(x):
	case !row.IsClassified() && guards(name) && (x.Good.IsAbsent() || strings.HasSuffix(name, "-dir")):
	case x.Good.IsAbsent():
		r = p.edit(restoring(x), removeFlag(name))
		if r.Unless = onPurpose; name == "emulated-version" {
			r.Cost.GivesUp = "the option to roll back to the emulated version"
		}
		for _, mount := range x.Mounts {
			r.Action.(*edit.File).Changes = append(r.Action.(*edit.File).Changes, edit.Change{Op: edit.Unmount, Name: mount})
		}
	case stateful(name) && x.Edit == setup.Removed && !x.Needed && !x.ChangedTogether: // this instance may never have had it
	default:
		if r = p.edit(restoring(x), setFlag(name, x.Good.Text)); x.Edit != setup.Removed || !x.Needed {
			r.Unless = onPurpose
		}
	}
	return r
}

// onNode returns the remedy for an edit that restarts the kubelet or another reader of a file. file may be nil or empty.
func onNode(x drift.Drift, file *edit.File) checks.Remedy {
	if file == nil || len(file.Changes) == 0 {
		return checks.Remedy{}
	}
	return checks.Remedy{
		Title: restoring(x), Action: file, Unless: onPurpose,
		Risk: checks.Disruptive, Effect: restartEffect(x.Program()), Cost: effect.Cost{Undo: effect.Journal},
	}
}

// revertOf describes a change for ktriage fix revert.
func revertOf(x drift.Drift) *edit.Revert {
	r := &edit.Revert{Source: checks.List(x.GoodFrom, 3), Found: []string{x.Setting + "=" + x.Present.Text}, KeepExplicit: x.File == ""}
	switch x.Source {
	case baseline.Replica:
		r.Replicas = x.GoodFrom
	case baseline.UpstreamDefault:
		r.Source = "the program's defaults"
	}
	r.Modified = map[string]map[string]time.Time{}
	for node, at := range x.Modified {
		r.Modified[node] = map[string]time.Time{x.File: at}
	}
	return r
}

// weighDependents withholds an edit if data or credentials may have come to depend on the present value.
func (p faultyPod) weighDependents(x drift.Drift, r checks.Remedy, file *edit.File) checks.Remedy {
	d := setup.DependencyOf(x.Program(), x.Back())
	isShared := !x.Good.IsAbsent() && (x.Source == baseline.Replica || x.Source == baseline.Kubeadm)
	switch {
	case d.Dependents == "", x.Present.IsAbsent(), lostIssuer(x): // which keeps the present value
		return r
	case d.IsExternal && !p.healthy: // nobody can log in now
		return r
	case isShared && file.HasCommand(): // the rest of the cluster depends on the good value, so the operator decides, with the explicit command
		file.Revert = nil
		isDualStack := strings.Contains(x.Present.Text+x.Good.Text, ",") // only the nodes' primary pod CIDRs are read
		if x.Setting == "--cluster-cidr" && !isDualStack {
			r.When, r.Unless = effect.PodCIDRsFit, ""
			return r
		}
		return borrowing(strings.TrimPrefix(x.Setting, "--"), r)
	}
	file.Revert.Unsafe = fmt.Sprintf("%s may depend on the present value of %s; to take it back, %s", d.Dependents, x.Setting, d.SafeWay)
	manual := byHand(x)
	manual.Title, manual.Action = manual.Title+"; "+file.Revert.Unsafe, file
	return manual
}

func byHand(x drift.Drift) checks.Remedy {
	r := checks.Remedy{Title: "revert the last edit of {file}", Command: "vi {file}", Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest}
	switch {
	case len(x.List.Undecided) > 0:
		r.Title = restoring(x)
	case x.Edit != setup.Touched && x.Good.IsAbsent() && (x.Aspect == drift.Flags || x.Aspect == drift.KubeletConfig) && guards(strings.ToLower(x.Setting)):
		r.Title = "correct " + x.Setting
	case x.Edit != setup.Touched:
		r.Title = restoring(x)
	case x.File == "":
		r.Title = fmt.Sprintf("revert the last change to the configuration of %s", x.Program())
	}
	entry, _ := setup.LookupService(x.Aspect.Table(), x.Setting)
	state, holdsState := cluster.LookupStatefulFlag(cmp.Or(x.Flag, strings.TrimPrefix(x.Setting, "--")))
	switch {
	case x.Aspect == drift.MountPaths && x.Good.IsAbsent():
		r.Unless = "a configuration file names a file or a socket in that mount"
	case x.Aspect == drift.PodFields:
		if r.Title, r.Unless = "keep a copy of the manifest outside its directory, then "+r.Title, onPurpose; x.Setting == host.SidecarsField {
			r.Unless = "one of the added containers is a KMS plugin or a proxy that the component needs"
		}
	case x.Aspect == drift.NetworkConfig:
		r.Unless = "the network plugin generates this file from a configuration of its own"
	case x.Aspect == drift.RuntimeConfig:
		r.Unless = "existing containers depend on the present value for their stored data or their sandboxing"
	case x.Aspect == drift.UnitSettings && entry.Repair == "":
		r.Unless = "the present value of " + x.Setting + " is intended"
	case x.Aspect == drift.Flags && repeated(x) && onlyGained(x):
		r.Unless = onPurpose
	case x.Aspect == drift.Flags && repeated(x): // no value is lost
		r.Unless = "the missing values were retired on purpose, as after a key leak"
	case x.Aspect == drift.HostPaths, strings.HasSuffix(x.Setting, "-dir"), holdsState:
		r.Unless = hasNewerData
	case mayBeProgress(x):
		r.Unless = "the setting was changed to migrate or harden the cluster, because the old value may then be stale or less secure"
	}
	if x.Unit != "" && x.Aspect == drift.Flags {
		r.Unless = cmp.Or(r.Unless, onPurpose)
	}
	if state.Caution != "" {
		r.Title += "; " + state.Caution
	}
	switch {
	case x.IsPending:
		r.Title = andThen(r.Title, ", before the kubelet restarts")
	case x.Aspect == drift.Files && x.Flag != "":
		r.Title, r.Command = fmt.Sprintf("restore {file}, and restart %s", x.Program()), ""
	case x.Aspect == drift.NetworkConfig: // the runtime reloads it
		r.Effect, r.Cost.Confined = effect.StartPods, true
	case x.Unit != "" && x.File != "" && x.Aspect != drift.KubeletConfig:
		r.Title, r.Command = andThen(r.Title, ", and restart "+x.Unit), "vi {file} && systemctl daemon-reload && systemctl restart {unit}"
		if r.Effect = restartEffect(x.Program()); x.Program() == condition.Etcd { // without its data it may create an empty cluster
			r.If = "etcd's data directory is in place"
		} else {
			r.Cost.Restarts, r.Cost.NamesRestart = x.Unit, true
		}
	case x.Program() == condition.Kubelet && x.File == "":
		r.Title, r.Command, r.Effect = andThen(r.Title, ", and restart the kubelet"), "", effect.StartPods
	case x.Program() == condition.Kubelet:
		r.Title, r.Command, r.Effect = andThen(r.Title, ", and restart the kubelet"), "vi {file} && {restart kubelet}", effect.StartPods
		r.Cost.Restarts, r.Cost.NamesRestart = "the kubelet", true
	case x.File == "":
		r.Command = "vi {etc manifests/{component}.yaml}"
	case !strings.Contains(x.File, "/manifests/"):
		r.Title, r.Command = fmt.Sprintf("restore {file}, and restart %s", x.Program()), ""
	}
	return r
}

// andThen continues the first sentence of a title, which is its instruction.
func andThen(title, continuation string) string {
	instruction, remarks, hasRemarks := strings.Cut(title, "; ")
	if !hasRemarks {
		return title + continuation
	}
	return instruction + continuation + "; " + remarks
}

// restartEffect returns what the restart of a program's systemd service does.
func restartEffect(p condition.Program) effect.Kind {
	switch p {
	case condition.Etcd:
		return effect.RestartMember
	case condition.Kubelet, condition.Runtime:
		return effect.StartPods
	}
	return effect.Unrelated
}
