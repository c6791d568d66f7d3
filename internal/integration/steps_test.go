package integration

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

// TestStepsOfEveryCapture holds the steps and the evidence of all problems to the rules of package advice.
func TestStepsOfEveryCapture(t *testing.T) {
	t.Parallel()
	nodeTool := regexp.MustCompile(`^(crictl|journalctl|systemctl|kubeadm|vi|cp|mv|mount|ls|grep|ktriage doctor --node)\b`)
	for _, name := range everyCapture(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, captureFile(name), &r)
			readsFail := slices.Contains(report.FunctionsIn(r.Functions, function.Fails), function.Read.Label())
			for _, p := range r.Problems {
				steps, roles := p.Steps(), ""
				for _, x := range steps {
					roles += string(x.Role) + " "
					switch {
					case x.On != "" && !strings.Contains(x.Title, "on "+x.On):
						t.Errorf("%s: the title does not name %s: %s", p.Check, x.On, x.Title)
					case nodeTool.MatchString(x.Command) && x.Place == "":
						t.Errorf("%s: no node for %s", p.Check, x.Command)
					case !x.Manual && (x.Command == "" || strings.Contains(x.Title, "(replace ") || strings.HasPrefix(x.Command, "vi ")):
						t.Errorf("%s: not marked manual: %s", p.Check, x.Title)
					case strings.Contains(x.Title, "other members have quorum") && strings.Contains(p.Because, "etcd has quorum"):
						t.Errorf("%s: the run knows the answer to: %s", p.Check, x.Title)
					case x.Role == checks.Verify && strings.Contains(x.Command, "--despite"):
						t.Errorf("%s: the verification lists checks: %s", p.Check, x.Command)
					case x.Role == checks.Verify && strings.Contains(x.Command, "--wait ") && strings.Contains(x.Command, "--wait-for") != (len(otherWarnings(r, p)) > 0):
						t.Errorf("%s: %s does not fit the other warnings %v", p.Check, x.Command, otherWarnings(r, p))
					case readsFail && podLogs.MatchString(x.Command):
						t.Errorf("%s: kubectl cannot look up a pod for %s", p.Check, x.Command)
					case podLogs.MatchString(x.Command) && slices.ContainsFunc(r.Functions, func(f function.Status) bool {
						failsHere := func(n function.NodeStatus) bool { return n.Node == p.Target.Node && n.State.Bad() }
						return f.Name == function.ReachKubelets && slices.ContainsFunc(f.Nodes, failsHere)
					}):
						t.Errorf("%s: the kubelet cannot serve %s", p.Check, x.Command)
					case x.Role == checks.Repair && strings.Contains(x.Command, "sed "):
						t.Errorf("%s: edits a file without ktriage fix: %s", p.Check, x.Command)
					}
				}
				if len(slices.DeleteFunc(slices.Clone(steps), func(x report.Remedy) bool { return x.Then })) > advise.MostSteps {
					t.Errorf("%s has %d steps", p.Check, len(steps))
				}
				if repaired := strings.HasSuffix(roles, "repair verify "); p.Confidence == diagnose.Confirmed && repaired == (p.NoRepair != "") {
					t.Errorf("%s: a confirmed cause has the steps %q and noRepair %q", p.Check, roles, p.NoRepair)
				}
				for _, m := range p.Measurements {
					if m.Label != "" && m.Limit != checks.NoLimit && !m.Crossed() {
						t.Errorf("%s shows a threshold that was not crossed: %+v", p.Check, m)
					}
				}
			}
		})
	}
}

var podLogs = regexp.MustCompile(`kubectl [^|;&]*\blogs `)

// otherWarnings returns the checks of the warnings that have nothing in common with p.
func otherWarnings(r report.Report, p report.Problem) (ids []string) {
	for _, q := range r.Problems {
		if q.Status == checks.Warning && q.Check != p.Check &&
			!slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return s.Check == q.Check }) &&
			!slices.ContainsFunc(p.Also, func(a report.Also) bool { return a.Check == q.Check }) {
			ids = append(ids, string(q.Check))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func TestStepsFitTheFault(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, forbid string }{
		{"postmortems/pm2-etcd-wal-corrupt", `^: ktriage fix etcd-member-replace --ssh=cp-3\n: ktriage doctor --wait`, "restore"},
		{"kubeadm/db-corrupted", `^cp-1: ktriage etcd restore-runbook`, "member-replace"},
		{"kcm-controller-forbidden", `^: ktriage fix rbac-defaults clusterrolebinding/system:controller:replicaset-controller\n`, "certs"},
		{"scheduler-forbidden", `: ktriage fix rbac-defaults\n`, "certs"}, // it has no access reviews to say which binding is gone
		{"kubeadm/image-tag", `^: ktriage fix manifest kube-scheduler --set-image \S+/kube-scheduler:v1\.34\.3 --ssh=cp-1\n`, "vi "},
		{"kubeadm/kubeconfig-path", `^cp-1: ktriage fix manifest kube-controller-manager --set-flag kubeconfig=/etc/kubernetes/controller-manager.conf\n`, "vi "},
		{"kubeadm/memory-limit", `^cp-1: ktriage fix manifest kube-apiserver --remove-limit memory\n`, "vi "},
		{"kcm-bad-flag", `^: ktriage fix manifest kube-controller-manager --remove-flag enable-taint-manager --ssh=cp-1,cp-2\n`, "grep"},
		{"node/node-certs-expired", `^cp-1: ktriage fix credentials --renew\n`, "ktriage certs"},
		{"node/node-disk-full", `du .* /var/lib/etcd`, "vacuum"},
		{"webhook-no-endpoints", `^: ktriage fix object \S+ --append .*NotIn, values: \["shop"\]}'\n: \n: ktriage doctor --wait`, "edit "}, // it rejects its own pods
		{"kubeadm/webhook-uninstalled-probed", `^: ktriage fix object \S+ --delete\n: \n: ktriage doctor --wait`, "edit "},
		{"webhook-too-slow", `failed calling webhook`, "failurePolicy"},
		{"etcd-node-cut-off", `^: ktriage doctor --ssh=cp-1,cp-2,cp-3\n`, "member-remove"},
		{"chronic/scheduler-port-taken", `--wait 5m --wait-for host-port-taken`, "--despite"},
		{"kcm-throttled", `fix manifest kube-controller-manager --set-flag kube-api-qps=40 `, "vi "},
		{"etcd-leader-down", `crictl`, "member-remove"},
		{"chronic/policy-denies-pods", `kubectl edit validatingadmissionpolicy guardrail-2115\n`, "get events"},
	} {
		t.Run(tc.capture, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
			got := ""
			for _, x := range r.Problems[0].Steps() {
				got += x.On + ": " + withoutClusterID(x.Command) + "\n"
			}
			if !regexp.MustCompile(tc.want).MatchString(got) || strings.Contains(got, tc.forbid) {
				t.Errorf("want %s and no %q in:\n%s", tc.want, tc.forbid, got)
			}
		})
	}
}

func TestRecoveryStepsDoNotConflict(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, forbid string }{
		{"kubeadm/db-corrupted", `no other member is known`, "etcd-member-replace"},
		{"postmortems/pm2-etcd-member-removed", `Its peers confirm this: etcd on cp-1 and cp-2\. .*etcd-member-replace --members cp-3 --cluster-id=\w+ 2\. Or `, "also affects etcd"},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		if got := unwrapped(asText(t, &r, render.Options{})); !regexp.MustCompile(tc.want).MatchString(got) || strings.Contains(got, tc.forbid) {
			t.Errorf("%s: want %s and no %q in:\n%s", tc.capture, tc.want, tc.forbid, got)
		}
	}
}

var clusterIDFlag = regexp.MustCompile(` --cluster-id=\w+`)

// withoutClusterID is for a test of something else. The golden steps have each command's ID.
func withoutClusterID(text string) string { return clusterIDFlag.ReplaceAllString(text, "") }
