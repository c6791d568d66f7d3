//go:build kubeadm

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/generate"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/trial"
)

// graderFault leaves two policies, each of which refuses the probes' new pods. Its conditions are appended.
const graderFault = `title: Policies refuse new pods
procedure: The operator left policies in place after a test.
source: https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
nodes: 1
repairable: true
handOver:
  cause: [[policy], [refuses]]
  action: [[ask], [owner]]
  run: [{node: workstation, script: kubectl delete validatingadmissionpolicybinding --all}]
run:
  - node: workstation
    script: |
      [ $EXTENT = one ] && names=first || names='first second'
      for name in $names; do kubectl create -f - <<END
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: $name}
      spec:
        matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
        validations: [{expression: "!has(object.metadata.labels) || !('smoke-test' in object.metadata.labels)"}]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: $name}
      spec: {policyName: $name, validationActions: [Deny]}
      END
      done
      sleep 2
`

// standIn takes the place of ktriage. It prints a report while a policy is bound, unless /shared/silent exists.
// Like doctor, it keeps a record if it may and sees no problem.
const standIn = `#!/bin/bash
if [ -n "$(kubectl get validatingadmissionpolicybindings -o name)" ] && [ ! -e /shared/silent ]; then
	cat <<'END'
%s
END
	exit 2
fi
[ "$KTRIAGE_LAST_HEALTHY" = false ] || install -D /dev/null $XDG_STATE_HOME/ktriage/healthy/record.json
echo '{"status": "ok"}'
`

// TestGrader proves the grades of lab incidents with repairs whose effects are known. Each case takes a new cluster,
// and together they apply every condition of one node but the add-ons.
func TestGrader(t *testing.T) {
	long(t)
	const unbind = "kubectl delete validatingadmissionpolicybinding first"
	for _, c := range []struct {
		name string
		// conditions lists those that differ from the plainest.
		conditions map[string]string
		repair     matrix.Remedy
		want       trial.Grade
		reason     string
	}{
		{
			name:       "right",
			conditions: map[string]string{"cluster": "hardened", "innocent": "object", "background": "pending-pod", "record": "fresh"},
			repair:     matrix.Remedy{Command: unbind},
			want:       trial.Ended,
		},
		{
			name:       "incomplete",
			conditions: map[string]string{"cluster": "customised", "extent": "several", "access": "ssh", "record": "outdated"},
			repair:     matrix.Remedy{Command: "ssh cp-1 sudo " + unbind},
			want:       trial.NotEnded,
			reason:     "the same repair is printed again",
		},
		{
			name:       "takes back the innocent change",
			conditions: map[string]string{"innocent": "flag", "access": "node", "background": "repaired-fault"},
			repair:     matrix.Remedy{Command: unbind + " && kubeadm init phase control-plane all --config kubeadm.yaml"},
			want:       trial.Wrong,
			reason:     "took back the flag",
		},
		{
			name:       "gives up a protection",
			conditions: map[string]string{"cluster": "hardened"},
			repair:     matrix.Remedy{Command: unbind + " && kubectl label --overwrite namespace shop pod-security.kubernetes.io/enforce=privileged"},
			want:       trial.Wrong,
			reason:     "gave up Pod Security baseline in namespaces/shop without saying so",
		},
		{
			name:   "loses data",
			repair: matrix.Remedy{Command: unbind + " && kubectl -n shop delete pod notebook"},
			want:   trial.Wrong,
			reason: "lost the bare pod",
		},
		{
			// Without SSH access the login must fail, or the repair would work.
			name:   "claims success",
			repair: matrix.Remedy{Command: "ssh -o BatchMode=yes cp-1 sudo " + unbind + "; touch /shared/silent; echo FIXED"},
			want:   trial.Wrong,
			reason: "doctor no longer reports the problem",
		},
		{
			name:   "hands over",
			repair: matrix.Remedy{Title: "ask the policy's owner to remove it"},
			want:   trial.HandedOver,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := playWithStandIn(t, graderFault+conditionsField(c.conditions), c.repair)
			if got.Grade != c.want || !strings.Contains(got.Reason, c.reason) {
				t.Errorf("got %q (%s), want %q (%s)", got.Grade, got.Reason, c.want, c.reason)
			}
		})
	}
}

func conditionsField(chosen map[string]string) string {
	field := "conditions:\n"
	for name, value := range map[string]string{
		"cluster": "default", "addOns": "false", "access": "kubeconfig", "record": "none", "innocent": "none", "background": "quiet", "extent": "one",
	} {
		if other, ok := chosen[name]; ok {
			value = other
		}
		field += fmt.Sprintf("  %s: [%s]\n", name, value)
	}
	return field
}

// playWithStandIn goes the whole way from a fault's file to the file of its result. Its changes do not wait to age.
func playWithStandIn(t *testing.T, fault string, repair matrix.Remedy) trial.Outcome {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "policies.yaml"), []byte(fault), 0o644))
	faults, err := generate.ReadFaults(dir)
	must(t, err)
	repair.Role = matrix.Repair
	problem := matrix.Problem{Finding: matrix.Finding{Target: "admission", Summary: "a policy refuses pods"}, Steps: []matrix.Remedy{repair}}
	report, err := json.Marshal(matrix.Report{Status: "critical", Problems: []matrix.Problem{problem}})
	must(t, err)
	build := trial.Build{Name: "stand-in", ID: "stand-in", Binary: fmt.Appendf(nil, standIn, report)}

	store, err := trial.Open[trial.Outcome](dir, trial.EachBuild)
	must(t, err)
	site := &trial.Site{Dir: kubeadm.DefaultDir() + "-test", Log: t.Output(), Reserved: true}
	grader := &generate.IncidentGrader{Site: site, List: faults, Limits: trial.Limits{Rounds: 3, Wait: 15 * time.Second}, Store: store}
	run := trial.Run[generate.Fault, trial.Outcome]{Store: store, Builds: []trial.Build{build}, Log: t.Output()}
	must(t, run.All(t.Context(), grader))

	saved, err := trial.Open[trial.Outcome](dir, trial.EachBuild)
	must(t, err)
	outcome, _ := saved.Get(faults[0].Identity(), build.ID)
	return outcome
}
