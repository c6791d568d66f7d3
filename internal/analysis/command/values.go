package command

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// required marks a value without which a command is not offered.
const required = ""

// etcdStore names the value, and the flag, that selects a separate etcd.
const etcdStore = "etcd-store"

// values maps each value's name to the blank that is printed when it is unknown.
var values = map[string]string{
	// From the target, whose name is "name", "ns/obj" or "kind/obj".
	"name": required, "obj": required, "kind": required, "ns": "NAMESPACE", "node": "NODE",

	// From the finding and the collected facts.
	"component": required, // "kube-scheduler"
	"address":   "ADDRESS",
	"endpoint":  required, // host:port of an API server
	"cluster":   "CLUSTER", "project": "PROJECT", "location": "LOCATION",
	"certificate": "CERTIFICATE", // one that the distribution renews by itself
	"resource":    "RESOURCE",
	"apf-object":  required, // "flowschema/probes"
	"holder":      required, "holder-ns": required,
	"policy":  required, // a ValidatingAdmissionPolicy
	"webhook": required, "service-ns": required, "service-name": required, "service-port": required,
	"audit-log": required, "audit-dir": required, "encryption-config": required,
	"file": required, "manifest": required, "device": required, "unit": required, "process-id": required,
	"source-node": required, // has the right copy of a file
	"port":        required, "url": required, "san": required,
	"etcd": "ETCD_POD", "pod": "POD",
	"member": "MEMBER_ID", "peer": "PEER", "peer-endpoint": "PEER:2380",
	etcdStore:  required,
	"etcd-url": required, "etcd-metrics-url": required, // on etcd's own node

	// The operator's choice: ktriage cannot know these, or a wrong guess would do harm.
	"dns-server": "DNS_SERVER_IP", "snapshot": "SNAPSHOT", "corrupt-member": "MEMBER_ID", "dead-node": "NODE", "other-node": "OTHER_NODE",
	"operator": "DEPLOYMENT", "operator-ns": "NAMESPACE", "kubeadm-file": "KUBEADM_CONFIG", "workspace": "WORKSPACE",
	"hosts": "HOST1,HOST2", "operand": "OPERAND", "manifest-copy": "COPY", "backup-dir": "BACKUP_DIR", "backup-archive": "BACKUP_ARCHIVE",
	"webhook-configuration": "KIND/CONFIGURATION",
}

// Values lists the names of the values that a template can use.
func Values() []string { return slices.Sorted(maps.Keys(values)) }

// Value returns a value of a template, or "" if it is unknown or cannot be an argument.
func (p Place) Value(name string) string {
	if v := p.value(name); Usable(v) {
		return v
	}
	return ""
}

// value returns a value unquoted, or "" if it is unknown.
func (p Place) value(name string) string {
	id := entity.Of(p.Target)
	switch name {
	case "name":
		return p.Target.Name
	case "node":
		return cmp.Or(p.Target.Node, p.Known[name])
	case "ns", "kind":
		return cmp.Or(p.Known[name], id.Scope)
	case "obj":
		return cmp.Or(p.Known[name], id.Name)
	case etcdStore:
		return cmp.Or(p.Known[name], p.Connection.store())
	case "certificate":
		names := distro.Named(string(p.Kind.Distribution)).Node.Renewable
		if len(names) > 0 && id.Scope == string(collectors.APIServer) { // the one that it serves
			return names[0]
		}
		if file := path.Base(cmp.Or(p.Known["file"], id.Name)); slices.Contains(names, file) {
			return file
		}
		return ""
	case "etcd":
		return p.Etcd
	case "etcd-url":
		return cmp.Or(p.Known[name], "https://127.0.0.1:2379")
	case "etcd-metrics-url":
		return cmp.Or(p.Known[name], "http://127.0.0.1:2381/metrics")
	}
	return p.Known[name]
}
