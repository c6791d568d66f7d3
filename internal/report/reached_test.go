package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
)

func TestAWaitingContainerIsNotReached(t *testing.T) {
	src := capture.NewScript(time.Time{}, 0, txtar.Parse([]byte(`
-- list kube:/api/v1/namespaces/kube-system/pods?labelSelector=tier%3Dcontrol-plane --
metadata: {name: kube-scheduler-cp-1}
spec: {nodeName: cp-1, containers: [{name: kube-scheduler}]}
status: {containerStatuses: [{name: kube-scheduler, state: {waiting: {reason: ImagePullBackOff}}}]}
---
metadata: {name: kube-controller-manager-cp-1}
spec: {nodeName: cp-1, containers: [{name: kube-controller-manager}]}
status: {containerStatuses: [{name: kube-controller-manager, state: {waiting: {reason: CrashLoopBackOff}}}]}
`)))
	got := New(Run{
		Snapshot: collectors.Collect(t.Context(), src, time.Time{}, 0, collectors.Options{}, cluster.Instances).Snapshot,
		Findings: []checks.Finding{{Check: "kcm-restarts", Target: target("controllers/cp-1"), Status: checks.Warning}},
	}).Cluster.Reached
	if want := []Reached{{collectors.Scheduler, 0, 1}, {collectors.Controllers, 0, 1}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestComponentStatus(t *testing.T) {
	const k3sDown = `
-- get host:/node --
{"name":"s-1","inits":true,"service":{"distribution":"k3s","role":"k3s"}}
`
	finding := func(of string, s checks.Status) checks.Finding {
		return checks.Finding{Check: "x", Target: target(of), Status: s}
	}
	quiet := finding("apiserver", checks.OK)
	quiet.Observation.Logged = true
	for _, tt := range []struct {
		name, script string
		findings     []checks.Finding
		suppressed   []*SuppressedBy
		want         string
	}{
		{name: "a quiet log alone gives no status", findings: []checks.Finding{quiet}},
		{name: "a valid certificate gives none", findings: []checks.Finding{finding("certificates/apiserver/cp-1", checks.OK)}},
		{name: "a workload is not etcd", findings: []checks.Finding{finding("pods/shop/etcd-0", checks.Critical)}},
		{
			name:     "a host finding counts for its component",
			findings: []checks.Finding{quiet, finding("host/kube-apiserver", checks.Critical), finding("host/etcd", checks.OK)},
			want:     "apiserver critical; etcd ok; ",
		},
		{
			name: "a dead k3s is each of its components", script: k3sDown,
			findings: []checks.Finding{quiet, finding("host/k3s", checks.Critical)},
			want:     "apiserver critical s-1 down; scheduler critical s-1 down; controllers critical s-1 down; ",
		},
		{
			name: "a dead process is not ok if no check that would say so ran", script: k3sDown,
			findings: []checks.Finding{finding("host/k3s", checks.OK)},
			want:     "apiserver unknown s-1 down; scheduler unknown s-1 down; controllers unknown s-1 down; ",
		},
		{
			name: "nor if that is suppressed", script: k3sDown, suppressed: []*SuppressedBy{nil, {Status: checks.Critical}},
			findings: []checks.Finding{finding("host/k3s", checks.OK), finding("host/k3s", checks.Critical)},
			want:     "apiserver suppressed s-1 down; scheduler suppressed s-1 down; controllers suppressed s-1 down; ",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			src := capture.NewScript(time.Time{}, 0, txtar.Parse([]byte(tt.script)))
			r := New(Run{
				Snapshot: collectors.Collect(t.Context(), src, time.Time{}, 0, collectors.Options{}, host.Nodes).Snapshot,
				Findings: tt.findings, Suppressed: tt.suppressed,
			})
			got := ""
			for _, s := range r.Components {
				got += strings.TrimSpace(fmt.Sprint(s.Component, " ", s.Status, " ", r.Responding(s))) + "; "
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestAReportOfAnEarlierReleaseGainsComponents(t *testing.T) {
	r, err := Read(strings.NewReader(`{"schemaVersion":"1","findings":[
{"check":"log-api-error","component":"apiserver","target":"apiserver","status":"ok","evidence":[{"fact":"logs.seen"}]},
{"check":"host-oom","component":"host","target":"host/etcd","status":"critical"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Components; len(got) != 1 || got[0].Component != collectors.Etcd || got[0].Status != checks.Critical {
		t.Errorf("got %+v, want only etcd, critical", got)
	}
}

func TestAFindingCountsForTheComponentThatItIsAbout(t *testing.T) {
	f := Finding{Component: collectors.Controllers, Target: target("scheduler/cp-1")}
	if got := f.CountsFor(); !slices.Equal(got, []collectors.Component{collectors.Scheduler}) {
		t.Errorf("got %v, want only the scheduler", got)
	}
}
