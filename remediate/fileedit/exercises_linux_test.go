package fileedit

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/exercise"
)

// Each of these edits leaves every process running and every probe passing.
func TestAnEditThatBreaksAFunctionIsRolledBack(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]string{
		"manifest kube-apiserver --set-flag authorization-mode=RBAC":        "the kubelet cannot read its Node: HTTP 403",
		"manifest kube-apiserver --set-flag authorization-mode=AlwaysAllow": "a user without any role may delete nodes",
		"manifest kube-apiserver --set-flag api-audiences=vault":            "the token of pod shop/web is rejected",
		"manifest kube-scheduler --set-flag idle=true":                      "scheduling a pod worked before, and now fails",
		"kubelet-config --set enableServer=false":                           "reading a pod's log worked before, and now fails",
		"kubelet-config --set rejectPods=true":                              "pod shop/web has failed: NodeAffinity",
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			before := r.files()
			err := r.fix(command)
			r.fails(err, want)
			r.fails(err, "the previous state is back")
			r.has(before)
			if r.Stored() > 0 {
				t.Error("the exercises left objects behind")
			}
		})
	}
}

func TestTheEditedAPIServerIsExercisedBehindALoadBalancer(t *testing.T) {
	t.Parallel()
	r, other := newRig(t), newRig(t)
	for _, file := range []string{"/etc/kubernetes/admin.conf", "/etc/kubernetes/kubelet.conf", "/etc/kubernetes/scheduler.conf"} {
		text, err := os.ReadFile(other.Root + file)
		r.must(err)
		r.must(r.Write(file, string(text)))
	}
	r.fails(r.fix("manifest kube-apiserver --set-flag authorization-mode=RBAC"), "the kubelet cannot read its Node")
}

func TestAnAlarmThatOutlastsTheRestoreIsReported(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall = true
	err := r.fix("manifest etcd --set-flag fill=true")
	r.fails(err, "the previous state is not back: storing a write")
	r.fails(err, "database space exceeded")

	r = newRig(t)
	r.allowSmall = true
	r.must(r.fix("manifest etcd --set-flag quota-backend-bytes=4000000000"))
	r.says("is verified\n")
	r.must(r.Write(manifests+"filler.yaml", r.Manifest("filler", "--fill")))
	r.must(r.undo())
	r.says("is undone, but not verified")
	r.says("ALARM NOSPACE")
}

func TestOnlyWhatWasExercisedIsVerified(t *testing.T) {
	t.Parallel()
	const raise = "manifest kube-scheduler --set-flag kube-api-qps=100"
	standby := func(r *rig) { r.SetLeader("cp-2") }
	otherEtcd := func(r *rig) {
		withFlags("kube-apiserver", "--etcd-servers=https://127.0.0.1:1")(r)
		r.must(r.Write(manifests+"etcd.yaml", strings.Replace(r.Manifest("etcd"), "example", "example:3.6.4", 1)))
	}
	for _, c := range []struct {
		name          string
		prepare       func(*rig)
		command, want string
	}{
		{"the leader schedules", nil, raise, "is verified\nseen to work: scheduling a pod, work by this instance"},
		{"a standby does not", standby, raise, "not verified: work by this instance was not tested: it is a standby"},
		{"verbosity needs no leader", standby, "manifest kube-scheduler --set-flag v=2", "is verified"},
		{"nor does a flag that does not exist", withFlags("kube-scheduler", "--crash"), "manifest kube-scheduler --remove-flag crash", "is verified"},
		{"a lower limit", nil, "manifest kube-scheduler --set-flag kube-api-qps=1", "but not verified: the lower limit of --kube-api-qps"},
		{"a misspelled field", nil, "kubelet-config --set maxPod=200", "but not verified: ktriage does not know what depends on maxPod"},
		{"a flag's name as a field", nil, "kubelet-config --set max-pods=200", "but not verified: ktriage does not know what depends on max-pods"},
		{"a flag set as a field", nil, "manifest kube-apiserver --append spec.containers[0].command=--oidc-client-id=x", "depends on --oidc-client-id\n"},
		{"another etcd's writes", otherEtcd, "manifest etcd --set-image new:3.6.5", "but not verified: no API server"},
		{"a function that failed before", withFlags("kube-scheduler", "--idle"), raise, "but not verified: scheduling a pod fails:"},
		{"the repair of a wrong audience", withFlags("kube-apiserver", "--api-audiences=vault"), "manifest kube-apiserver --remove-flag api-audiences", "accepting the tokens of running pods, accepting a new token"},
		{"a repair that uncovers another fault", withFlags("kube-scheduler", "--idle", "--crash"), "manifest kube-scheduler --remove-flag crash", "scheduling a pod fails"},
		{"an alarm that the edit is not about", withFlags("etcd", "--fill"), "manifest etcd --set-flag log-level=debug", "ALARM NOSPACE"},
		{"a probe without its host", nil, "manifest kube-scheduler --remove spec.containers[0].readinessProbe.httpGet.host", "but not verified"},
		{
			"no credentials", func(r *rig) { r.must(os.Remove(r.Root + "/etc/kubernetes/admin.conf")) },
			raise, "scheduling a pod was not tested: this node has no /etc/kubernetes/admin.conf",
		},
		{
			"an intended break", func(r *rig) { r.skip = []exercise.Name{setup.TryPodLogs} },
			"kubelet-config --set enableServer=false", "but not verified: reading a pod's log is skipped on request",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r, verified := newRig(t), false
			r.allowSmall, r.runner.OnVerified = true, func() { verified = true }
			if c.prepare != nil {
				c.prepare(r)
			}
			r.must(r.fix(c.command))
			r.says(c.want)
			if want := strings.HasPrefix(c.want, "is verified"); verified != want {
				t.Errorf("a rollout would go on: got %t, want %t", verified, want)
			}
		})
	}
}

func TestThePreviewAnnouncesTheExercises(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.runner.Confirm = func(context.Context) bool { return false }
	r.fails(r.fix("manifest kube-apiserver --set-flag api-audiences=vault"), "not confirmed")
	r.says("WARNING: issued tokens may depend on the default that --api-audiences replaces")
	r.says("for the tests, creates and deletes a ConfigMap, a Service and a one-pod Deployment in namespace default")
}

func TestAnImageThatRanOnDataIsNotRestored(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(manifests+"db.yaml", r.Manifest("db")))
	r.fails(r.fix("manifest db --set-image db:2 --append spec.containers[0].command=--crash"), "NOT restored: the new image of db has run")
}

func TestTheBackOffAfterALostLeaseRollsNothingBack(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	before := r.Container("kube-scheduler")
	r.must(r.fix("manifest kube-apiserver --set-flag outage=kube-scheduler"))
	if r.Container("kube-scheduler") == before {
		t.Error("the scheduler was not started again")
	}
}

func TestAHigherQuotaIsVerifiedDuringTheAlarm(t *testing.T) {
	t.Parallel()
	r, verified := newRig(t), false
	r.allowSmall, r.runner.OnVerified = true, func() { verified = true }
	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--fill")))
	r.must(r.fix("manifest etcd --set-flag quota-backend-bytes=4000000000"))
	r.says("is verified\n")
	if !verified {
		t.Error("a rollout would stop after this member")
	}
}
