package report_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
)

func TestACommandReachesEtcdThroughANodeThatTheRunLoggedInTo(t *testing.T) {
	remove := checks.Remedy{Title: "remove", Command: "{ktriage fix etcd-member-remove --members cp-3}", Risk: checks.Disruptive}
	run := []checks.ID{"etcd-nospace-alarm", "etcd-member-unreachable", "host-disk-errors"}
	desk := scene{cases: []string{bases + "kubeadm3", bases + "etcdnocert"}, run: run, extra: observed(condition.MemberUnstarted, nil, remove)}
	withEtcd := scene{cases: []string{bases + "kubeadm3", bases + "etcdmetrics3", bases + "node"}, run: run}
	withoutEtcd := scene{cases: []string{bases + "kubeadm3", bases + "etcdnocert", bases + "node"}, run: run}
	for _, tt := range []struct {
		name  string
		node  scene
		login string
		want  string
	}{
		{"the node reaches etcd", withEtcd, "ops@192.0.2.1", "--members cp-3 --ssh=ops@192.0.2.1"},
		{"the node has no certificate", withoutEtcd, "ops@192.0.2.1", "--members cp-3 --etcd-via exec"},
		{"the node's capture came as a file", withEtcd, "", "--members cp-3 --etcd-via exec"},
	} {
		snap, all := desk.collect(t)
		node, _ := tt.node.collect(t)
		r := judge.Judge{}.Sample(judge.Result{Snapshot: snap, Findings: checks.Run(snap, all)})
		rep := report.New(report.Run{
			Snapshot: snap, Checks: all, Findings: r.Findings, Diagnosis: r.Diagnosis,
			Views: map[string]*collectors.Snapshot{"": snap, "cp-1": node}, Logins: map[string]string{"cp-1": tt.login},
			Connection: command.Connection{Own: []command.Flag{{Name: "etcd-via", Value: "exec"}}},
		})
		var got string
		for _, p := range rep.Problems {
			for _, step := range p.Steps() {
				got += fmt.Sprintln(step.Command)
			}
		}
		if !strings.Contains(got, tt.want+"\n") {
			t.Errorf("%s: no %q in:\n%s", tt.name, tt.want, got)
		}
	}
}
