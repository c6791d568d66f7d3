package sibling

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/provenance"
)

// Flags that are each instance's own. The addresses among them still follow one pattern on most clusters.
var (
	identityFlags = []string{
		"name", "hostname-override", "node-name", "initial-cluster", "initial-cluster-state", "initial-cluster-token", "force-new-cluster",
	}
	addressFlags = []string{
		"advertise-address", "etcd-servers", "bind-address", "listen-peer-urls", "listen-client-urls", "listen-metrics-urls",
		"advertise-client-urls", "initial-advertise-peer-urls", "node-ip",
	}
)

// OwnFlag reports whether instances are expected to differ in a flag.
func OwnFlag(name string) bool {
	return slices.Contains(identityFlags, name) || slices.Contains(addressFlags, name)
}

// Common returns a flag's value without an instance's own names and addresses, and without an order that means nothing.
func Common(flag, value string, own ...string) string {
	own = slices.SortedFunc(slices.Values(own), func(a, b string) int { return len(b) - len(a) })
	for _, name := range own {
		if name != "" {
			value = strings.ReplaceAll(value, name, "…")
		}
	}
	if flag == "feature-gates" || strings.HasSuffix(flag, "-plugins") {
		value = strings.Join(slices.Sorted(strings.SplitSeq(value, ",")), ",")
	}
	return value
}

// newDrift returns the drift of one of the instance's settings, dated by the edit of its file. A value is empty if it is not set.
func (i *Instance) newDrift(a drift.Aspect, name, file, present, good string) drift.Drift {
	return drift.Drift{
		Kind:        drift.Setting,
		Address:     drift.Address{Programs: []condition.Program{i.Program}, Nodes: []string{i.Node}, File: file, Setting: name},
		Good:        drift.ValueOf(good),
		Present:     drift.ValueOf(present),
		Changed:     true,
		At:          i.changes[file],
		NodeSetting: drift.NodeSetting{Aspect: a, Unit: i.unit},
	}
}

// Differences compares an instance with the others of its program that healthy accepts. It also reports whether there were any.
func (f Fleet) Differences(i *Instance, healthy func(node string) bool) (out drift.List, compared bool) {
	for _, a := range slices.Sorted(maps.Keys(i.settings)) {
		others := slices.DeleteFunc(slices.Clone(f), func(o *Instance) bool {
			return o == i || o.Program != i.Program || o.settings[a] == nil || !healthy(o.Node)
		})
		if len(others) == 0 || a == drift.NetworkConfig { // which has each node's own addresses
			continue
		}
		compared = true
		names := maps.Clone(others[0].settings[a])
		maps.Copy(names, i.settings[a])
		file := i.fileOf(a)
		for _, name := range slices.Sorted(maps.Keys(names)) {
			mine, theirs := i.settings[a][name], others[0].settings[a][name]
			if !i.standsOut(a, name, others) || (a == drift.Files || a == drift.HostPaths) && (mine.value == "" || theirs.value == "") {
				continue // a missing flag or mount is reported as that
			}
			d := i.newDrift(a, name, cmp.Or(mine.file, file), mine.value, theirs.value)
			d.Source, d.Theirs = baseline.Replica, !isTransferable(theirs.value, others[0])
			for _, o := range others {
				d.GoodFrom = append(d.GoodFrom, o.Node)
			}
			slices.Sort(d.GoodFrom)
			out = append(out, d)
		}
	}
	slices.SortStableFunc(out, func(a, b drift.Drift) int { return b.At.Compare(a.At) })
	return out, compared
}

func (i *Instance) standsOut(a drift.Aspect, name string, others []*Instance) bool {
	flag := strings.TrimPrefix(name, "--")
	perNode := slices.Contains(addressFlags, flag) || a == drift.Files || a == drift.KubeletConfig || a == drift.UnitSettings || i.Program == condition.Kubelet
	if a == drift.Flags && slices.Contains(identityFlags, flag) || perNode && len(others) < 2 {
		return false // it takes two siblings to show that they have it in common
	}
	literal := func(x *Instance) string {
		v := x.settings[a][name].value
		if q, err := resource.ParseQuantity(v); a == drift.Container && err == nil {
			return q.String()
		}
		return v
	}
	pattern := func(x *Instance) string { return Common(flag, literal(x), x.own...) }
	agree := func(value func(*Instance) string) bool {
		return !slices.ContainsFunc(others, func(o *Instance) bool { return value(o) != value(others[0]) })
	}
	return (agree(literal) || agree(pattern)) && differ(literal(i), literal(others[0])) &&
		!slices.ContainsFunc(others, func(o *Instance) bool { return literal(o) == literal(i) || pattern(o) == pattern(i) })
}

// differ reports whether two values of a setting are known to differ. A redacted one is not.
func differ(a, b string) bool {
	return provenance.Compare(provenance.OfSetting(a), provenance.OfSetting(b)) == provenance.Different
}

// isTransferable reports whether a sibling's value can be given to another instance. It cannot if it has the sibling's own name or
// address, or a capture's stand-in for an IP or e-mail address.
func isTransferable(value string, sibling *Instance) bool {
	return Common("", value, sibling.own...) == value && !healthy.IsRedacted(value)
}

// LastChange returns the file of the instance that was edited last, and when. The file is empty if only the mirror pod shows it.
func (i *Instance) LastChange() (file string, at time.Time) {
	for _, f := range slices.Sorted(maps.Keys(i.changes)) {
		if i.changes[f].After(at) {
			file, at = f, i.changes[f]
		}
	}
	return file, at
}

// compares reports whether the settings of a file are known, so that an edit which matters would show as a difference.
func (i *Instance) compares(file string) bool {
	for a, settings := range i.settings {
		for _, s := range settings {
			if s.file == file && a != drift.Files {
				return true
			}
		}
	}
	return false
}
