package situation

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestOnlyWhatIsOfUseIsOffered(t *testing.T) {
	members := checks.Remedy{Title: "see its members", Command: "{etcdctl} member list", Risk: checks.ReadOnly}
	kubeadm, eks := command.Place{Etcd: "etcd-cp-1"}, command.Place{Kind: cluster.Identity{Distribution: cluster.EKS}}
	restart := checks.Remedy{Title: "restart it", Command: "kubectl delete pod a", Risk: checks.Disruptive, Then: true}
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	for _, tc := range []struct {
		name   string
		place  command.Place
		read   bool
		given  []checks.Remedy
		titles []string
	}{
		{"logs that have not been read", kubeadm, false, []checks.Remedy{members, checks.ReadLogs}, []string{members.Title, checks.ReadLogs.Title}},
		{"logs that have", kubeadm, true, []checks.Remedy{members, checks.ReadLogs}, []string{members.Title}},
		{"a provider's etcd", eks, false, []checks.Remedy{members}, []string{"send this report to the support team of EKS; only they can investigate further"}},
		{
			"the second part of a repair that does not apply", kubeadm, false,
			[]checks.Remedy{members, {Title: "restore", Command: "{restore-etcd}", Risk: checks.Dangerous}, restart}, []string{members.Title},
		},
		{"nothing to do", eks, false, nil, nil},
	} {
		got, _ := Situation{Run: Run{Snapshot: empty, LogsRead: tc.read}, At: tc.place}.Steps(tc.given)
		if len(got) != len(tc.titles) {
			t.Errorf("%s: got %v, want %q", tc.name, got, tc.titles)
			continue
		}
		for i, want := range tc.titles {
			if got[i].Title() != want {
				t.Errorf("%s: got %q, want %q", tc.name, got[i].Title(), want)
			}
		}
	}
}

func TestOnlyTheProviderCanInspectItsEtcd(t *testing.T) {
	candidate := func(k condition.Kind, p condition.Program, probe diagnose.Probe) diagnose.Candidate {
		return diagnose.Candidate{Kind: k, Entity: condition.Entity{Program: p}, Probe: probe}
	}
	fsync := candidate(condition.WALFsyncSlow, condition.Etcd, diagnose.ProbeEtcd)
	network := candidate(condition.NetworkBlocked, condition.APIServer, diagnose.ProbeNode)
	webhook := candidate(condition.WebhookBackendMissing, condition.APIServer, diagnose.ProbeWebhooks)
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	for name, tc := range map[string]struct {
		distribution cluster.Distribution
		candidates   []diagnose.Candidate
		want         bool
	}{
		"etcd and the path to it":  {cluster.EKS, []diagnose.Candidate{fsync, network}, true},
		"a webhook is possible":    {cluster.EKS, []diagnose.Candidate{fsync, webhook}, false},
		"only the network":         {cluster.EKS, []diagnose.Candidate{network}, false},
		"the operator's own etcd":  {cluster.Kubeadm, []diagnose.Candidate{fsync}, false},
		"no candidate is proposed": {cluster.EKS, nil, false},
	} {
		x := Situation{Run: Run{Snapshot: empty}, At: command.Place{Kind: cluster.Identity{Distribution: tc.distribution}}}
		problem := diagnose.Problem{Confidence: diagnose.SymptomOnly, Candidates: tc.candidates}
		if got := x.IsLeftToProvider(problem); got != tc.want {
			t.Errorf("%s: got %t", name, got)
		} else if got {
			if next, _ := x.Next(problem, nil); !strings.Contains(next.Title(), "support team of EKS") {
				t.Errorf("%s: the next step is %q", name, next.Title())
			}
		}
	}
}
