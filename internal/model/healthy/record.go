// Package healthy is the record of a cluster's last healthy run, and its comparison with a later one.
//
// A run is compared only in what both runs saw: a kind of object that both could list whole, or an aspect of an instance that both
// could read. So a narrower role or viewpoint shows fewer changes, and never a removal that did not happen.
//
// The record has the flags, images, limits, mounts, probes and kubelet settings of the instances; the issuers and mtimes
// of their files; the nodes' versions and roles; DaemonSets, quotas, admission, flow control, API extensions,
// PriorityClasses and StorageClasses; the Deployments, Services, ServiceAccounts and ConfigMap names of kube-system;
// digests of the default roles and bindings; rates and latencies; and the problems. It is redacted like a capture, and
// leaves out a kind with over 250 objects.
//
// Only what both runs saw is compared, so run doctor --ssh once on a healthy cluster to record the nodes' files. Later
// runs carry that along for 90 days. A run with --only is not recorded, and a change enters an existing record only after
// ten minutes. A run in which another function is impaired replaces the record only after a week. A rate or latency is
// listed if it is five times the usual one, and at least 20/s or 100ms.
package healthy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
)

// Version is that of a stored [Record]. Within it, fields are only added.
const Version = 1

// A Record describes a run in which no function failed.
type Record struct {
	Version int       `json:"version"`
	At      time.Time `json:"at"`
	// Server is set in a baseline, which may be another cluster's.
	Server string `json:"server,omitempty"`
	Setup  Setup  `json:"setup"`
	// Impaired lists the functions that did not fully work.
	Impaired []string `json:"impaired,omitempty"`
	Problems []Known  `json:"problems,omitempty"`
	// Usual has the rates and latencies.
	Usual []Rate `json:"usual,omitempty"`
}

// A Known is a finding that was a problem, or part of one.
type Known struct {
	Check  checks.ID     `json:"check"`
	Target string        `json:"target"`
	Status checks.Status `json:"status"`
	// Since is the first of the consecutive records that have it.
	Since time.Time `json:"since"`
}

// Knows returns a finding as the record has it. The record may be nil.
func (r *Record) Knows(check checks.ID, target string) (Known, bool) {
	if r != nil {
		for _, k := range r.Problems {
			if k.Check == check && k.Target == target {
				return k, true
			}
		}
	}
	return Known{}, false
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
	if a == nil || b != nil && b.At.After(a.At) {
		return b
	}
	return a
}

// The periods are heuristics.
const (
	// Probation is how long a change may take to show its harm: a rollout, a token's expiry, the kubelet's back-off.
	Probation = 10 * time.Minute
	// patience is how long a function must be impaired for that to count as the cluster's usual state.
	patience = 7 * 24 * time.Hour
	// memory is how long a part is carried along that no run has seen.
	memory = 90 * 24 * time.Hour
)

// Succeed returns the record that follows r after a run, which is nil unless it was healthy. r may be nil too.
// It keeps what that run could not see, and the earlier values of what has changed too recently to be trusted.
func (r *Record) Succeed(run *Record) *Record {
	if r == nil || run == nil {
		return Newest(r, run)
	}
	worse := slices.ContainsFunc(run.Impaired, func(f string) bool { return !slices.Contains(r.Impaired, f) })
	if worse && run.At.Sub(r.At) < patience || run.At.Before(r.At) {
		return r
	}
	next, had, has := *run, r.Setup.index(), run.Setup.index()
	next.Setup, next.Problems = Setup{Kinds: slices.Clone(run.Setup.Kinds)}, slices.Clone(run.Problems)
	for i, k := range next.Problems {
		if was, ok := r.Knows(k.Check, k.Target); ok {
			next.Problems[i].Since = was.Since
		}
	}
	carry := func(p Part) {
		if p.Seen.IsZero() {
			p.Seen = r.At
		}
		next.Setup.Parts = append(next.Setup.Parts, p)
	}
	for _, p := range run.Setup.Parts {
		old := had[p.key()]
		switch recent := run.At.Sub(p.Changed) < Probation; {
		case recent && old != nil && len(differences(old, &p)) > 0:
			carry(*old)
		case recent && old == nil && r.Setup.lists(&p):
		default:
			next.Setup.Parts = append(next.Setup.Parts, p)
		}
	}
	upgraded := Upgraded(r.Compare(next.Setup))
	for _, p := range r.Setup.Parts {
		switch {
		case has[p.key()] != nil, p.Aspect != "" && slices.Contains(upgraded, p.Name): // its settings are another version's
		case run.Setup.lists(&p):
			if p.Missed = cmp.Or(p.Missed, run.At); run.At.Sub(p.Missed) < Probation {
				carry(p)
			}
		case run.At.Sub(r.SeenAt(&p)) < memory:
			if carry(p); p.Aspect == "" && !slices.Contains(next.Setup.Kinds, p.Kind) {
				next.Setup.Kinds = append(next.Setup.Kinds, p.Kind)
			}
		}
	}
	return &next
}

// SeenAt returns when a part of the record last had its values in a healthy run. The part may be nil.
func (r *Record) SeenAt(p *Part) time.Time {
	if p != nil && !p.Seen.IsZero() {
		return p.Seen
	}
	return r.At
}

// Vouches reports whether a setting that was last changed at a time, which may be zero, has proved harmless by being in the record.
func (r *Record) Vouches(p *Part, changed time.Time) bool {
	return len(r.Impaired) == 0 && r.SeenAt(p).Sub(changed) >= Probation
}
