package report_test

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

func TestHeadline(t *testing.T) {
	type ref = condition.Ref
	etcd := ref{Kind: condition.RefProcess, Program: condition.Etcd, Node: "a"}
	node := ref{Kind: condition.RefNode, Name: "n1", Node: "n1"}
	hook := ref{Kind: condition.RefWebhook, Name: "guard"}
	const taint = "1 pod unschedulable: untolerated taint {pools.example.com/reserved-for: batch} on 3; 4 are full"
	for _, tt := range []struct {
		name, target string
		subject      ref
		cause, want  string
	}{
		{"punctuation in data divides nothing", "pods", ref{}, taint, "pods: " + taint},
		{"the subject stands for the target", "host/disk", etcd, "slow disk", "etcd on a has a slow disk"},
		{"a cause that starts with its subject", "nodes/n1", node, "the node is NotReady: no CNI", "node n1 is NotReady: no CNI"},
		{"a cause that names its node", "nodes/n1", node, "no scrape of the kubelet on n1", "no scrape of the kubelet on n1"},
		{"one colon after a node", "nodes/n1", node, "logs fail: no route", "on node n1, logs fail: no route"},
		{"an opening that is about something else", "etcd/a", etcd, "the node is cut off", "etcd on a: the node is cut off"},
		{"a bare kind says less than the target", "host/disk", ref{Kind: condition.RefHost}, "no space", "host/disk: no space"},
		{"the program is said once", "etcd/a", etcd, "etcd rejects writes", "node a: etcd rejects writes"},
		{"the node is said once", "etcd/a", etcd, "etcd on a rejects writes", "etcd on a rejects writes"},
		{"a longer word is another name", "etcd/a", etcd, "etcdctl hangs", "etcd on a: etcdctl hangs"},
		{"a peer is not the subject", "etcd/a", etcd, "no route to etcd on b", "etcd on a: no route to etcd on b"},
		{"an object is said once", "webhooks/guard", hook, "admission webhook guard hangs", "admission webhook guard hangs"},
		{"the observer stays", "apiserver/cp-2", hook, "calls fail", "webhook guard: calls fail (seen by kube-apiserver on cp-2)"},
		{"a pod keeps its node", "pods/x/web", ref{Kind: condition.RefPod, Namespace: "x", Name: "web", Node: "n1"}, "OOM-killed", "Pod x/web on n1: OOM-killed"},
	} {
		p := report.Problem{Target: reporttest.Target(tt.target), Summary: "unused", Description: checks.Description{Subject: tt.subject, Cause: tt.cause}}
		if got := p.Headline(); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
	ended := report.Problem{State: condition.PhaseEnded, Description: checks.Description{Subject: etcd, Cause: "is down", Predicate: true}}
	if got, want := ended.Headline(), "at the time: etcd on a is down"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCourseNeedsARealStart(t *testing.T) {
	now := time.Date(2026, 3, 2, 10, 42, 0, 0, time.UTC)
	r := &report.Report{StartedAt: now.Add(time.Millisecond)}
	for _, tt := range []struct {
		first, last time.Duration
		want        string
	}{
		{0, 10 * time.Second, ""},
		{-42 * time.Minute, 0, "this has been going on since Mar 02 10:00:00 UTC (for about 42m)"},
		{-42 * time.Minute, -40 * time.Minute, "the problem was seen from Mar 02 10:00:00 to 10:02:00 UTC; no repair seen"},
	} {
		p := report.Problem{State: condition.PhaseOngoing, StateReason: "no repair seen", FirstSeen: now.Add(tt.first), LastSeen: now.Add(tt.last)}
		if got := r.Course(p); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestImpactNamesComponentsWithoutCountingInstances(t *testing.T) {
	p := report.Problem{Impact: impact.Degraded, Affected: impact.Affected{
		Components:   []condition.Program{"etcd", "kube-apiserver", "kube-scheduler"},
		PerComponent: map[condition.Program]int{"etcd": 2, "kube-apiserver": 1}, Known: map[condition.Program]int{"etcd": 3},
	}}
	if got, want := p.Suffering(), "cluster degraded: etcd, kube-apiserver and kube-scheduler"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
