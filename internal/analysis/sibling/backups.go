package sibling

import (
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A backup is an earlier version of an instance's manifest or configuration file.
type backup struct {
	host.Backup
	settings map[drift.Aspect]map[string]setting
}

// name continues "as in".
func (b backup) name() string {
	if b.Edit != "" {
		return "the backup of ktriage's edit " + b.Edit
	}
	return "the backup " + b.Path
}

// addBackups takes the settings of the earlier versions of a file, the newest first.
func (i *Instance) addBackups(all []host.Backup) {
	for _, b := range all {
		was := &Instance{Node: i.Node, settings: map[drift.Aspect]map[string]setting{}}
		if b.Manifest != nil {
			was.addManifest(*b.Manifest, true)
		} else {
			was.set(drift.KubeletConfig, b.Path, "", b.Settings)
		}
		i.backups = append(i.backups, backup{b, was.settings})
	}
}

// oneSitting is how long before the last edit of a file another edit can be a step of the same procedure.
const oneSitting = time.Hour

// isNewerThanRecord reports whether the operator saved the backup after the last healthy run had seen the instance.
// A journal entry does not count, because it may hold what a repair has replaced.
func (b backup) isNewerThanRecord(i *Instance, s Stored) bool {
	if s.Healthy == nil || b.Edit != "" {
		return false
	}
	aspect := drift.Flags
	if b.Manifest == nil {
		aspect = drift.KubeletConfig
	}
	return b.Modified.After(s.Healthy.SeenAt(s.Healthy.Setup.Find(string(i.Program), i.Node, aspectNames[aspect])))
}

// compareWithBackup adds the differences from the newest backup, for the aspects that the record does not cover. Their values
// take the place of kubeadm's and of an older record's, but not of those of the replicas. A setting that the backup has too is
// older than the last edit.
func (f Fleet) compareWithBackup(i *Instance, s Stored, ds drift.List) drift.List {
	backups := slices.DeleteFunc(slices.Clone(i.backups), i.wasRejected)
	if len(backups) > 0 && backups[0].Edit != "" && f.wasRepaired(i, s, backups[0], backups[1:]) {
		backups = backups[1:]
	}
	if len(backups) == 0 {
		return ds
	}
	b := backups[0]
	isNewer := b.isNewerThanRecord(i, s)
	for n, d := range ds {
		isRecorded := f.isRecorded(i, s, d.Aspect)
		if d.File != b.Of || (isRecorded && !isNewer) || !i.predatesEdit(d, backups) {
			continue
		}
		ds[n].WasUsual = d.WasUsual || !isRecorded // no healthy run has had it, so it remains a suspect
		if b.Modified.Before(d.At) {
			ds[n].At = b.Modified
		}
	}
	for _, d := range i.differsFromBackup(b) {
		n := slices.IndexFunc(ds, func(x drift.Drift) bool { return x.Aspect == d.Aspect && x.Setting == d.Setting })
		switch {
		case f.isRecorded(i, s, d.Aspect):
			if isNewer {
				ds = i.preferToRecord(ds, n, d)
			}
		case f.isOnUneditedReplica(i, d):
		case n < 0:
			ds = append(ds, d)
		case ds[n].Source != baseline.Replica, ds[n].Theirs:
			ds[n] = d
		case isSameValue(d.Aspect, d.Setting, ds[n].Good.Text, d.Good.Text):
			ds[n].ChangedTogether = true
		}
	}
	return ds
}

// preferToRecord adds a difference from a backup that is newer than the record. listed is the index of the setting in ds, or -1.
// The backup may be from a failed attempt to repair the file, so it neither removes a setting nor outweighs the replicas.
func (i *Instance) preferToRecord(ds drift.List, listed int, d drift.Drift) drift.List {
	if listed < 0 {
		group, present := setup.GroupOf(d.Setting), i.values(d.Aspect)
		if group.Rejects(present) && !group.Rejects(present.With(d.Setting, d.Good.Text)) {
			return append(ds, d)
		}
		return ds
	}
	recorded := ds[listed]
	hasOtherValue := !d.Good.IsAbsent() && !isSameValue(d.Aspect, d.Setting, recorded.Good.Text, d.Good.Text)
	if hasOtherValue && recorded.Source != baseline.Replica && !recorded.Healthy.IsZero() {
		d.Healthy = recorded.Healthy
		ds[listed] = d
	}
	return ds
}

// wasRejected reports whether the program's last error is about a flag that only a backup has, as when the backup was made
// during a repair.
func (i *Instance) wasRejected(b backup) bool {
	var args []string
	for name, s := range i.settings[drift.Flags] {
		args = append(args, name, s.value)
	}
	return b.Manifest != nil && setup.RejectsOnly(i.exit.message, b.Manifest.Args[min(1, len(b.Manifest.Args)):], args)
}

// differsFromBackup lists the settings that the edits since a backup have changed, and that may be taken back.
func (i *Instance) differsFromBackup(b backup) (out drift.List) {
	for _, a := range slices.Sorted(maps.Keys(b.settings)) {
		if i.settings[a] == nil {
			continue
		}
		names := maps.Clone(b.settings[a])
		maps.Copy(names, i.settings[a])
		for _, name := range slices.Sorted(maps.Keys(names)) {
			value, old := i.settings[a][name].value, b.settings[a][name].value
			isKnownToDiffer := value == "" || old == "" || differ(value, old)
			if !isKnownToDiffer || isSameValue(a, name, value, old) || !i.mayGoBack(a, name, value, old) {
				continue
			}
			if healthy.IsRedacted(old) {
				old = drift.IsSet
			}
			d := i.newDrift(a, name, b.Of, value, old)
			d.At, d.ChangedTogether = i.modified[b.Of], true
			d.Source, d.GoodFrom = baseline.Backup, []string{b.name()}
			out = append(out, d)
		}
	}
	return out
}

// predatesEdit reports whether the newest backup has the present value of a setting, and so has each one of the same sitting.
func (i *Instance) predatesEdit(d drift.Drift, backups []backup) bool {
	for n, b := range backups {
		isRelevant := n == 0 || i.modified[b.Of].Sub(b.Saved) < oneSitting
		if isRelevant && !b.has(d) {
			return false
		}
	}
	return true
}

// has reports whether a backup has the present value of a setting.
func (b backup) has(d drift.Drift) bool {
	settings, known := b.settings[d.Aspect]
	return known && !healthy.IsRedacted(d.Present.Text) && isSameValue(d.Aspect, d.Setting, settings[d.Setting].value, d.Present.Text)
}

// wasRepaired reports whether an edit of ktriage fix gave a setting the value of an older backup, of the replicas or of kubeadm.
// The content that it replaced is then no good state.
func (f Fleet) wasRepaired(i *Instance, s Stored, replaced backup, older []backup) bool {
	unlikeKubeadm, compared := f.Overwritten(i.Program, i.Node, s)
	return slices.ContainsFunc(i.differsFromBackup(replaced), func(d drift.Drift) bool {
		isKubeadms := compared && !slices.ContainsFunc(unlikeKubeadm, func(x drift.Drift) bool { return x.Setting == d.Setting })
		if d.Aspect == drift.Container { // kubeadm sets no limits
			isKubeadms = d.Present.IsAbsent()
		}
		return isKubeadms || f.isOnUneditedReplica(i, d) || slices.ContainsFunc(older, func(b backup) bool { return b.has(d) })
	})
}

// isRecorded reports whether the last healthy run saw an aspect of an instance in its present version.
func (f Fleet) isRecorded(i *Instance, s Stored, a drift.Aspect) bool {
	return s.Healthy != nil && s.Healthy.Setup.Find(string(i.Program), i.Node, aspectNames[a]) != nil && !f.upgradedSinceRecord(i, s)
}

// isSameValue compares two values of a setting, without the differences in notation.
func isSameValue(a drift.Aspect, name, x, y string) bool {
	switch a {
	case drift.Container:
		first, errFirst := resource.ParseQuantity(x)
		second, errSecond := resource.ParseQuantity(y)
		if errFirst == nil && errSecond == nil {
			return first.Equal(second)
		}
	case drift.KubeletConfig:
		if setup.LeavesDefault(name, x) && setup.LeavesDefault(name, y) {
			return true
		}
	}
	flag := strings.TrimPrefix(name, "--")
	return Common(flag, x) == Common(flag, y)
}
