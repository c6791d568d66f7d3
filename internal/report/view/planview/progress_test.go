package planview

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/remediate"
)

var member = collectors.Target{Component: collectors.Etcd, Name: "m1"}

func TestProgress(t *testing.T) {
	const acted = "step 1 carried out; waiting for a healthy cluster"
	for want, r := range map[string]remediate.Record{
		acted: {Event: remediate.Acted, Outcome: remediate.Outcome{"noted": "yes"}},
		acted + "\n--min-interval will not count this defragmentation (timeout)": {Event: remediate.Acted, Outcome: remediate.Outcome{"noted": "no: timeout"}},
		acted + "\nthe snapshot's hash is not verified (no shell)":               {Event: remediate.Acted, Outcome: remediate.Outcome{"verified": "no: no shell"}},
		"step 1 done: the database of m1 is now 287 MiB":                         {Event: remediate.Done, Kind: remediate.Defragment, After: map[string]float64{"size": 287 << 20}},
		"": {Event: remediate.Began},
	} {
		r.Step, r.Target = 1, &member
		state, lines := Progress(r, false)
		if got := strings.Join(append([]string{state}, lines...), "\n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusalsLeaveOutTheGuard(t *testing.T) {
	etcd := collectors.Target{Component: collectors.Etcd}
	for want, f := range map[string]checks.Finding{
		"a safety check of etcd got no data: timeout": {Target: etcd, Status: checks.Unknown, Summary: "timeout"},
		"etcd member m1 is 9000 entries behind":       {Target: member, Status: checks.Warning, Summary: "is 9000 entries behind"},
		"CORRUPT is raised by m1":                     {Target: etcd, Status: checks.Warning, Summary: "CORRUPT is raised by m1"},
	} {
		f.Check = "cure-halt"
		refusal := &remediate.Refusal{Err: fmt.Errorf("not now: %w", &remediate.Denied{Finding: f})}
		if got := PlainError(refusal); got.Error() != "it is not safe to start, because "+want || !errors.Is(got, refusal) {
			t.Errorf("got %q, want %q around the refusal", got, want)
		}
	}
}

func TestASnapshotThatTheLastStepDeletesIsNotCalledSaved(t *testing.T) {
	for want, o := range map[string]remediate.Outcome{
		"no snapshot is kept":         {remediate.OutFile: "m1:/data/a.db"},
		"the snapshot is in the file": {remediate.OutFile: "m1:/data/a.db", remediate.OutRemoval: "rm /data/a.db"},
	} {
		o[remediate.OutVerified] = remediate.Yes
		if got := Results(remediate.Record{Event: remediate.Acted, Target: &member, Outcome: o}); !strings.HasPrefix(got[0], want) {
			t.Errorf("got %q, want %q first", got, want)
		}
	}
}
