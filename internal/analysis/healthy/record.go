// Package healthy is the record of a cluster's last healthy run, and its comparison with a later one.
//
// A run is compared only in what both runs saw: a kind of object that both could list whole, or an aspect of an instance that both
// could read. So a narrower role or viewpoint shows fewer changes, and never a removal that did not happen.
//
// The record has the flags, images, limits, mounts, probes and kubelet settings of the instances; the issuers and mtimes
// of their files; the nodes' versions, roles, taints and pod limits; DaemonSets, quotas, admission, flow control, API extensions,
// PriorityClasses and StorageClasses; the Deployments, Services, ServiceAccounts and ConfigMap names of kube-system;
// digests of the default roles and bindings; rates and latencies; and the problems. It is redacted like a capture, and
// leaves out a kind with over 250 objects. Of a flag or a setting of a node's file that is not known to hold no secret, it has
// only a digest: see [Part.Conceal].
//
// It also has up to 128 KiB of objects as JSON, so that a change can be taken back: see [History.Reverts]. These are the
// admission, flow control and quota objects, APIServices, PriorityClasses, the nodes' role labels, the Services of
// kube-system, and the files of kubeadm's CoreDNS and kube-proxy.
//
// Of the nodes' configuration files it has digests. Their content is stored beside the record, unless redaction would change it.
//
// # What enters the record
//
// Only what both runs saw is compared, so a node's files are recorded only by a run that reads them. Later runs carry them
// along for 90 days. A run with --only is not recorded, and neither is one in which a function fails. Other differences
// wait:
//
//   - A changed setting or object enters after ten minutes, once each function that it serves was seen to work.
//   - A new warning enters after it has lasted a day. Until then, runs that have it record no change.
//   - A newly impaired function, a critical finding or a broken setting enters after a week.
//   - Problems of one check that keep changing enter after a week and ten runs.
//
// A problem is known if the record has it with the same cause and workloads, and it did not begin later. A rate or latency
// is listed if it is five times the usual one, and at least 20/s or 100ms. A cluster is identified by the UID of
// kube-system, or by the kubeconfig context while that cannot be read.
package healthy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/internal/model/function"
)

// Version is that of a stored [Record]. Within it, fields are only added.
const Version = 1

// A Record describes a run in which no function failed.
type Record struct {
	Version int       `json:"version"`
	At      time.Time `json:"at"`
	// Server is set in a baseline, which may be another cluster's.
	Server   string   `json:"server,omitempty"`
	Identity Identity `json:"identity,omitzero"`
	Setup    Setup    `json:"setup"`
	// Impaired lists the functions that did not fully work.
	Impaired []string `json:"impaired,omitempty"`
	Problems []Known  `json:"problems,omitempty"`
	// Usual has the rates and latencies.
	Usual []Rate `json:"usual,omitempty"`
	// Typical has the mean latencies, averaged over the healthy runs. Older records have none.
	Typical []Latency `json:"typical,omitempty"`
	// Worked has the latest success of each function in a healthy run. Older records have none.
	Worked map[function.Function]time.Time `json:"worked,omitempty"`
	// Faulty is set if a problem was critical or a broken setting.
	Faulty bool `json:"faulty,omitempty"`
	// OnNodes is set if the run also looked at a node from within.
	OnNodes bool `json:"onNodes,omitempty"`
	// Incident is set while later runs have new problems.
	Incident Incident `json:"incident,omitzero"`
}

// Observed is what the record of a run needs and the rest of its report lacks.
type Observed struct {
	Problems  []Known   `json:"problems,omitempty"`
	Latencies []Latency `json:"latencies,omitempty"`
	OnNodes   bool      `json:"onNodes,omitempty"`
}

// Decode reads a stored record.
func Decode(b []byte) (*Record, error) {
	r := &Record{}
	if err := json.Unmarshal(b, r); err != nil {
		return nil, err
	}
	return r, r.Err()
}

// Err says why a record cannot be used.
func (r *Record) Err() error {
	if r.Version != Version {
		return fmt.Errorf("its version is %d, and this ktriage reads %d", r.Version, Version)
	}
	return nil
}

// Newest returns the later of two records, either of which may be nil.
func Newest(a, b *Record) *Record {
	if a == nil || (b != nil && cmp.Or(b.At.Compare(a.At), b.Incident.At.Compare(a.Incident.At)) > 0) {
		return b
	}
	return a
}

// SeenAt returns when a part of the record last had its values in a healthy run. The part may be nil.
func (r *Record) SeenAt(p *Part) time.Time {
	if p != nil && !p.Seen.IsZero() {
		return p.Seen
	}
	return r.At
}
