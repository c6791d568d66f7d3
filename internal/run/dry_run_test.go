package run

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/workloads"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
)

// heldJobPod is a cluster in which a Job's pod keeps its finalizer, and a webhook of each kind sees its updates.
func heldJobPod(kinds ...string) string {
	pod := fmt.Sprintf(`metadata: {name: seed-x7k2p, namespace: shop, deletionTimestamp: %q, finalizers: [batch.kubernetes.io/job-tracking]}
spec: {nodeName: worker-1}
status: {phase: Failed}
`, stampAgo(2*time.Minute))
	script := clusterOf(twoWorkers()) + "-- list kube:/api/v1/pods #first --\n" + pod + byName(pod)
	for _, kind := range kinds {
		script += fmt.Sprintf(`-- list kube:/apis/admissionregistration.k8s.io/v1/%[1]swebhookconfigurations --
metadata: {name: %[1]s}
webhooks: [{name: %[1]s.example.com, rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE, UPDATE]}]}]
`, kind)
	}
	return script
}

func TestADryRunChoosesTheWebhookToExempt(t *testing.T) {
	const (
		invalid   = `Pod "seed-x7k2p" is invalid: spec: Forbidden: pod updates may not change fields other than spec.containers[*].image`
		denied    = `admission webhook "validating.example.com" denied the request: the label team is missing`
		byPolicy  = `pods "seed-x7k2p" is forbidden: ValidatingAdmissionPolicy 'labels' with binding 'labels' denied request: no team`
		forbidden = `serviceaccounts "job-controller" is forbidden: User "ops" cannot impersonate resource "serviceaccounts" in API group ""`
	)
	both := []string{"mutating", "validating"}
	for name, tt := range map[string]struct {
		webhooks         []string
		code             int // zero for a run that makes no dry run
		message          string
		exempts, quotes  string
		needsOperatorsIf bool
	}{
		"a mutation makes it invalid": {webhooks: both, code: 422, message: invalid, exempts: "mutating", quotes: "pod updates may not change"},
		"a webhook denies it":         {webhooks: both, code: 400, message: denied, exempts: "validating", quotes: "denied the request"},
		"a policy denies it":          {webhooks: both[:1], code: 422, message: byPolicy, quotes: "ValidatingAdmissionPolicy"},
		"it is accepted":              {webhooks: both[:1], code: 200},
		"impersonation is forbidden":  {webhooks: both, code: 403, message: forbidden},
		"doctor has one suspect":      {webhooks: both[:1], exempts: "mutating", needsOperatorsIf: true},
		"doctor has two suspects":     {webhooks: both},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Get("dryRun") != "All" || r.Header.Get("Impersonate-User") != kube.JobController {
					t.Errorf("got %s %s with %v", r.Method, r.URL, r.Header)
				}
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(tt.code)
				json.NewEncoder(w).Encode(metav1.Status{
					TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusFailure, Code: int32(tt.code), Message: tt.message,
				})
			}))
			defer server.Close()
			spec := Spec{
				Source:  capture.NewScript(operatorNow, 0, txtar.Parse([]byte(heldJobPod(tt.webhooks...)))),
				Started: operatorNow, Timeout: time.Minute, Checks: []*checks.Check{workloads.TerminatingPods},
			}
			if tt.code != 0 {
				spec.DryRuns = dryRuns(func() (*rest.Config, error) { return &rest.Config{Host: server.URL}, nil })
			}
			r := Evaluate(t.Context(), spec)
			root := first(t, r)

			var exempts, condition string
			for _, step := range remediesOf(r, root) {
				if object, isEdit := step.Action.(*edit.Object); isEdit {
					exempts, condition = exempts+object.Name, step.If
				}
			}
			if exempts != tt.exempts || (condition != "") != tt.needsOperatorsIf {
				t.Errorf("got the exemption from %q if %q, want %q", exempts, condition, tt.exempts)
			}
			if quotes := fmt.Sprint(root.Quotes); !strings.Contains(quotes, tt.quotes) || (tt.quotes == "") != (len(root.Quotes) == 0) {
				t.Errorf("got the quotes %s, want %q", quotes, tt.quotes)
			}
		})
	}
}
