package sibling

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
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

// A Difference is a setting of an instance that does not have its good value. A value is empty if it is not set.
type Difference struct {
	Aspect drift.Aspect
	Name   string
	// Value is the present value, and Good the one that is known to work.
	Value, Good string
	// Source is the kind of place that Good comes from.
	Source baseline.Source
	// GoodFrom names that place for the operator: the nodes of the replicas, or one other source.
	GoodFrom []string
	File     string    // that has it; empty if it is known from the API only
	Changed  time.Time // when that file was edited; zero if not since the node was set up
	// Theirs is set if Good has a sibling's own name or address in it, or a stand-in, and so is no value for this instance.
	Theirs bool
	// Assumed is set if Good is kubeadm's default, and the cluster's configuration could not be read or does not cover it.
	Assumed bool
	// Healthy is the time of the last healthy run, if that had another value.
	Healthy time.Time
	// ChangedTogether is set if a previous state of this very file, from the record or a backup, had another value.
	// Reverting all such differences of a file restores that state. A replica or kubeadm may be the Source, if it agrees.
	ChangedTogether bool

	usual bool // that run or a backup had this value
	// Unproven is set if nothing says that the edit of its file was of this setting.
	Unproven bool
}

func (d Difference) String() string {
	show := func(v string) string { return collectors.OneLine(cmp.Or(v, "not set"), 80) }
	return fmt.Sprintf("%s is %s (%s: %s)", d.Name, show(d.Value), checks.List(d.GoodFrom, 3), show(d.Good))
}

// Differences compares an instance with the others of its program that healthy accepts. It also reports whether there were any.
func (f Fleet) Differences(i *Instance, healthy func(node string) bool) (out []Difference, compared bool) {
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
			d := Difference{Aspect: a, Name: name, Value: mine.value, Good: theirs.value, Source: baseline.Replica, File: cmp.Or(mine.file, file)}
			d.Changed, d.Theirs = i.changes[d.File], !isTransferable(theirs.value, others[0])
			for _, o := range others {
				d.GoodFrom = append(d.GoodFrom, o.Node)
			}
			slices.Sort(d.GoodFrom)
			out = append(out, d)
		}
	}
	slices.SortStableFunc(out, func(a, b Difference) int { return b.Changed.Compare(a.Changed) })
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
