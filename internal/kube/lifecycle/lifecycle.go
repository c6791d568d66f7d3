// Package lifecycle says which releases of Kubernetes and etcd accept a flag, a feature gate, an admission plugin, an API or a
// configuration version. make lifecycle-table generates its table from upstream's source.
//
// A release is a minor version: 34 is Kubernetes 1.34 or, for [Etcd], 6 is etcd 3.6. A name that is not found is in none of
// the releases that the table [Covers]: it is mistyped, older, newer or a vendor's. Each minor version was read at one patch
// release, so an earlier patch may lack a name that was backported.
package lifecycle

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The releases that this table and the other tables of upstream's behaviour cover. make tables sets Newest to that of client-go.
const (
	Oldest, Newest         = 29, 38
	OldestEtcd, NewestEtcd = 5, 7
)

// A Program is the name of a binary.
type Program string

// The programs of the table. It has no flags of kubeadm.
const (
	APIServer         Program = "kube-apiserver"
	ControllerManager Program = "kube-controller-manager"
	Scheduler         Program = "kube-scheduler"
	Kubelet           Program = "kubelet"
	Proxy             Program = "kube-proxy"
	Kubeadm           Program = "kubeadm"
	Etcd              Program = "etcd"
)

// Release formats a minor version of the program, as 1.34 or 3.6.
func (p Program) Release(minor int) string {
	if p == Etcd {
		return fmt.Sprintf("3.%d", minor)
	}
	return fmt.Sprintf("1.%d", minor)
}

// Covers reports whether the table has a release of a program. Answers about any other release mean nothing.
func Covers(p Program, minor int) bool {
	if p == Etcd {
		return OldestEtcd <= minor && minor <= NewestEtcd
	}
	return Oldest <= minor && minor <= Newest
}

// A Span is the releases that accept a name.
type Span struct {
	Added   int // the first that does; 0 if the oldest of the table does
	Removed int // the first that no longer does; 0 if the newest of the table still does
}

// In reports whether a release accepts the name.
func (s Span) In(minor int) bool { return s.Added <= minor && !s.RemovedBy(minor) }

// RemovedBy reports whether the name was removed in a release or before it.
func (s Span) RemovedBy(minor int) bool { return s.Removed != 0 && s.Removed <= minor }

// A Flag is a command-line flag, hidden or not. A program exits on a flag outside its span.
type Flag struct {
	Name string // without dashes
	Span
	// A removed flag has at most one of these. The successor has its own span, and may not exist before the upgrade.
	RenamedTo string // the flag that takes the same value
	Gate      string // the feature gate that takes its boolean value
	Note      string // upstream's deprecation message
}

// LookupFlag finds a flag by its name without dashes. Like Kubernetes, and unlike etcd, it reads _ as -.
func LookupFlag(p Program, name string) (Flag, bool) {
	if p != Etcd {
		name = strings.ReplaceAll(name, "_", "-")
	}
	return find("flags "+string(p), name, row.flag)
}

// Flags returns the flags that a program has in any release, by name.
func Flags(p Program) []Flag { return all("flags "+string(p), row.flag) }

func (r row) flag() Flag { return Flag{r.name, r.span(), r.get("flag"), r.get("gate"), r.note} }

// KubeletFields returns the fields that a KubeletConfiguration has in any release, such as authentication.webhook.enabled.
// A map, a list and the logging options each count as one field.
func KubeletFields() []string { return all("fields kubelet", func(r row) string { return r.name }) }

// A Gate is a feature gate. A program exits on a gate outside its span, or one that is set against its lock.
type Gate struct {
	Name string
	Span
	Locked int  // the first release of the table from which it accepts only Value; 0 if there is none
	Value  bool // its default in the last release that has it

	except string // the releases with the other default, separated by commas
}

// Default returns the value that a release gives the gate.
func (g Gate) Default(minor int) bool {
	return g.In(minor) && g.Value != slices.Contains(strings.Split(g.except, ","), strconv.Itoa(minor))
}

// LockedIn reports whether a release has the gate and accepts only Value.
func (g Gate) LockedIn(minor int) bool { return g.In(minor) && g.Locked != 0 && g.Locked <= minor }

// Refuses reports whether a release exits if the gate is set to a value. It assumes no --emulated-version.
func (g Gate) Refuses(minor int, value bool) bool {
	return !g.In(minor) || g.LockedIn(minor) && value != g.Value
}

// LookupGate finds a feature gate. kubeadm and etcd have their own, and the other programs share theirs.
func LookupGate(p Program, name string) (Gate, bool) { return find(p.gates(), name, row.gate) }

func (p Program) gates() string {
	if slices.Contains([]Program{APIServer, ControllerManager, Scheduler, Kubelet, Proxy}, p) {
		return "gates kubernetes"
	}
	return "gates " + string(p)
}

func (r row) gate() Gate {
	return Gate{r.name, r.span(), r.number("locked"), r.get("on") != "", r.get("except")}
}

// A Dependency is between two feature gates of Kubernetes. Within its span, a program exits if Gate is on and Needs is off.
type Dependency struct {
	Gate, Needs string
	Span
}

// Dependencies returns those of any release.
func Dependencies() []Dependency {
	return all("dependencies", func(r row) Dependency {
		gate, needs, _ := strings.Cut(r.name, "/")
		return Dependency{gate, needs, r.span()}
	})
}

// LookupPlugin finds an admission plugin. The API server exits if one outside its span is enabled or disabled.
func LookupPlugin(name string) (Span, bool) { return find("plugins", name, row.span) }

// An API is a version of a built-in resource that a release stopped serving, even with --runtime-config.
type API struct {
	Group, Version, Resource, Kind string
	Span
	Replacement string // the group/version that serves the resource in the release Removed; "" if none does
}

// LookupAPI finds a removed API by the plural name of its resource. APIs that are still served are not found.
func LookupAPI(group, version, resource string) (API, bool) {
	return find("apis", group+"/"+version+"/"+resource, row.api)
}

// RemovedAPIs returns the APIs that were removed after the oldest release.
func RemovedAPIs() []API { return all("apis", row.api) }

func (r row) api() API {
	gvr := strings.Split(r.name, "/")
	return API{gvr[0], gvr[1], gvr[2], r.get("kind"), r.span(), r.get("use")}
}

// LookupConfig finds the apiVersion of a configuration file of [Kubeadm] or the [Kubelet], such as kubeadm.k8s.io/v1beta3.
func LookupConfig(p Program, apiVersion string) (Span, bool) {
	return find("configs "+string(p), apiVersion, row.span)
}

// ConfigVersions returns the apiVersions that a release of [Kubeadm] or the [Kubelet] accepts, by name.
func ConfigVersions(p Program, minor int) (versions []string) {
	for _, r := range table()["configs "+string(p)] {
		if r.span().In(minor) {
			versions = append(versions, r.name)
		}
	}
	return versions
}

// An EtcdVersion is etcd 3.Minor.Patch.
type EtcdVersion struct{ Minor, Patch int }

func (v EtcdVersion) String() string { return fmt.Sprintf("3.%d.%d", v.Minor, v.Patch) }

// Before reports whether v is older than w.
func (v EtcdVersion) Before(w EtcdVersion) bool { return cmp.Or(v.Minor-w.Minor, v.Patch-w.Patch) < 0 }

// KubeadmEtcd returns the etcd that kubeadm installs with a release of Kubernetes. Its patch depends on kubeadm's.
func KubeadmEtcd(minor int) (EtcdVersion, bool) {
	return find("etcd installed", strconv.Itoa(minor), row.etcd)
}

// KubeadmExternalEtcd returns the oldest external etcd that the preflight checks of a release of kubeadm accept.
// Earlier patches of kubeadm may accept an older one.
func KubeadmExternalEtcd(minor int) (EtcdVersion, bool) {
	return find("etcd external", strconv.Itoa(minor), row.etcd)
}

// EtcdFloor returns the version that etcd's upgrade guide requires of every member before an upgrade to etcd 3.minor.
// Neither etcd nor kubeadm enforces the patch, and kubeadm's own etcd can be below it.
func EtcdFloor(minor int) (EtcdVersion, bool) {
	return find("etcd floor", strconv.Itoa(minor), row.etcd)
}

func (r row) etcd() EtcdVersion { return EtcdVersion{r.number("minor"), r.number("patch")} }

// KubeadmCoreDNS returns the tag of the CoreDNS image that a release of kubeadm installs. Earlier patches may install an older one.
func KubeadmCoreDNS(minor int) (tag string, ok bool) {
	return find("coredns installed", strconv.Itoa(minor), func(r row) string { return r.get("tag") })
}
