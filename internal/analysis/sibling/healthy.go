package sibling

import (
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// aspectNames are those of a stored record.
var aspectNames = []string{
	drift.Flags: "flags", drift.Container: "container", drift.MountPaths: "mounts", drift.HostPaths: "hostPaths", drift.Probes: "probes", drift.Files: "files", drift.KubeletConfig: "configuration",
	drift.PodFields: "pod", drift.UnitSettings: "unit", drift.RuntimeConfig: "runtime configuration", drift.NetworkConfig: "CNI configuration",
}

// Parts returns the settings of all instances, for the record of a run.
func (f Fleet) Parts() (out []healthy.Part) {
	for _, i := range f {
		out = append(out, i.parts()...)
	}
	return out
}

func (i *Instance) parts() (out []healthy.Part) {
	for a, aspect := range aspectNames {
		settings, known := i.settings[drift.Aspect(a)]
		file := i.fileOf(drift.Aspect(a))
		switch {
		case !known, drift.Aspect(a).LoadsAtStart() && i.unloaded(i.modified[file]):
			continue
		case drift.Aspect(a) == drift.Flags && i.fromEnv:
			aspect += " and variables" // which a manifest's flags cannot be compared with
		}
		p := healthy.Part{Kind: string(i.Program), Name: i.Node, Aspect: aspect, Values: map[string]string{}, Changed: i.changes[""].UTC()}
		for name, s := range settings {
			if q, err := resource.ParseQuantity(s.value); drift.Aspect(a) == drift.Container && err == nil {
				s.value = q.String()
			}
			if p.Values[name] = healthy.Value(name, s.value); i.modified[s.file].After(p.Changed) {
				p.Changed = i.modified[s.file].UTC()
			}
		}
		out = append(out, p)
	}
	for _, file := range slices.Sorted(maps.Keys(i.modified)) {
		if at := i.modified[file].UTC(); !i.compares(file) {
			revision := map[string]string{healthy.Revision: at.Format(time.RFC3339)}
			out = append(out, healthy.Part{Kind: string(i.Program), Name: i.Node, Aspect: file, Values: revision, Changed: at})
		}
	}
	return out
}

// unloaded reports whether a file was changed after the process had started.
func (i *Instance) unloaded(changed time.Time) bool {
	return !i.started.IsZero() && changed.Sub(i.started) > graph.StartSlack
}

// recall adds to an instance's differences those from the last healthy run, whose values have worked on this very node. It marks
// the others as usual if that run had them too.
func (f Fleet) recall(i *Instance, s Stored, ds drift.List) drift.List {
	r := s.Healthy
	if r == nil {
		return ds
	}
	changes := r.Compare(healthy.Setup{Parts: i.parts()})
	for n, d := range ds {
		was := r.Setup.Find(string(i.Program), i.Node, aspectNames[d.Aspect])
		same := was != nil && healthy.IsSame(was.Conceal(d.Setting, was.Values[d.Setting]), was.Conceal(d.Setting, healthy.Value(d.Setting, d.Present.Text)))
		ds[n].WasUsual = same && d.Aspect != drift.Files && r.Vouches(was, d.Setting) // a file may not have been loaded then
		if same && d.Aspect != drift.Files && !was.Changed.IsZero() && was.Changed.Before(d.At) {
			ds[n].At = was.Changed // the file's later edit was of another setting
		}
	}
	upgraded := f.upgradedSinceRecord(i, s)
	for _, c := range changes {
		a := drift.Aspect(slices.Index(aspectNames, c.Aspect))
		switch {
		case a < 0, c.Action != healthy.Altered, !i.mayGoBack(a, c.Setting, c.New, c.Old):
			continue
		case upgraded && c.Setting != healthy.Image: // the old values are another version's
			continue
		}
		d := i.newDrift(a, c.Setting, i.fileOf(a), i.settings[a][c.Setting].value, c.Old)
		d.At, d.Healthy, d.ChangedTogether = c.At, c.After, true
		d.Source, d.GoodFrom = baseline.Record, []string{drift.LastHealthy}
		if s, set := i.settings[a][c.Setting]; set {
			d.File = s.file
		}
		if healthy.IsDigest(c.Old) || healthy.IsRedacted(c.Old) {
			d.Good = drift.ValueOf(drift.IsSet)
		}
		switch n := slices.IndexFunc(ds, func(x drift.Drift) bool { return x.Setting == d.Setting }); {
		case n < 0:
			ds = append(ds, d)
		case ds[n].Good == d.Good:
			ds[n].Healthy, ds[n].Assumed, ds[n].ChangedTogether = d.Healthy, false, true
		case d.Good.State == drift.Unread:
			ds[n].Healthy, ds[n].ChangedTogether = d.Healthy, true
		default:
			ds[n] = d
		}
	}
	return ds
}

// mayGoBack reports whether the earlier value of a setting on this node is still a good value for it.
func (i *Instance) mayGoBack(a drift.Aspect, name, value, old string) bool {
	switch {
	case a == drift.Flags && slices.Contains(identityFlags, strings.TrimPrefix(name, "--")): // a recovery changes these, and their old values undo it
		return false
	case i.hasAddress(value) && !i.hasAddress(old) && ipAddress().MatchString(old): // the node has a new one
		return false
	case (a == drift.Files || a == drift.HostPaths) && (old == "" || value == ""): // a missing file or mount is reported as that
		return false
	}
	return true
}

var ipAddress = lazyregexp.New(`\d+\.\d+\.\d+\.\d+|[0-9a-f]*:[0-9a-f]*:[0-9a-f]+`)

// hasAddress reports whether a value has one of the node's own addresses.
func (i *Instance) hasAddress(value string) bool {
	return slices.ContainsFunc(i.own, func(a string) bool { return a != i.Node && setup.HasWord(value, a) })
}

// upgradedSinceRecord reports whether an instance has another version than in the last healthy run, of which there must be one.
func (f Fleet) upgradedSinceRecord(i *Instance, s Stored) bool {
	return f.upgraded(i, s.Healthy) || (i.Program == condition.Kubelet && slices.Contains(s.Upgraded, i.Node))
}

// upgraded reports whether an instance has another image than in the record. A kubelet is upgraded with its node's API server.
func (f Fleet) upgraded(i *Instance, r *healthy.Record) bool {
	if i.Program == condition.Kubelet {
		if i = f.Find(condition.APIServer, i.Node); i == nil {
			return false
		}
	}
	was, is := r.Setup.Find(string(i.Program), i.Node, aspectNames[drift.Container]), i.settings[drift.Container][healthy.Image].value
	return was != nil && is != "" && was.Values[healthy.Image] != healthy.Value(healthy.Image, is)
}
