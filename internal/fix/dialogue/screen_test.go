package dialogue

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate/txn"
)

var update = flag.Bool("update", false, "rewrite the screens in testdata")

// mostRows is the height of a usual repair at 80 columns, from its headline to its result.
const mostRows = 30

// A shownStep is a step with the previews that its engine gives.
type shownStep struct {
	args, title, givesUp string
	previews             []txn.Shown
}

// repairOf returns an interactive session for one fault, which the last of some steps cures.
func repairOf(t *testing.T, steps ...shownStep) (*cluster, session) {
	f := fault{id: "aa", cure: steps[len(steps)-1].args}
	for i, s := range steps {
		remedy := step(s.args)
		remedy.Then = i > 0
		remedy.Parts = &advice.Parts{Action: s.title}
		remedy.GivesUp = s.givesUp
		f.steps = append(f.steps, remedy)
	}
	c := newCluster(t, f)
	s := c.session(t, true, "y")
	s.Screen = func() *layout.Screen { return new(layout.Screen) }
	s.View.Node.SSH.On = true
	s.Engine = func(ctx context.Context, call sequence.Call) (sequence.Result, error) {
		i := slices.IndexFunc(steps, func(s shownStep) bool { return "ktriage fix "+s.args == call.Args().String() })
		if i < 0 || !call.DryRun {
			return c.engine(ctx, call)
		}
		for _, preview := range steps[i].previews {
			if err := call.Operator.Show(preview); err != nil {
				return sequence.Refused, err
			}
		}
		return sequence.Changed, nil
	}
	return c, s
}

var undoID = regexp.MustCompile(`undo [0-9a-f]{6}`)

// wantScreen runs the dialogue, and compares its output with a file in testdata.
func (s session) wantScreen(name string) {
	s.t.Helper()
	s.expect(proof.Fixed, false)(s.Guide(s.t.Context()))
	got := undoID.ReplaceAllString(s.output.String(), "undo ID")
	got = strings.Replace(got, "[y/N] ", "[y/N] y\n", 1)                                 // as a terminal echoes it
	got = strings.Replace(got, "ktriage: checking whether the problem is gone\n", "", 1) // a terminal erases it
	file := filepath.Join("testdata", name+".txt")
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			s.t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		s.t.Errorf("%s differs (-want +got):\n%s", file, diff)
	}
	if rows := strings.Count(got, "\n"); rows > mostRows {
		s.t.Errorf("the repair takes %d rows, want at most %d", rows, mostRows)
	}
}

func quotaEdit() shownStep {
	const quota = "apiVersion: v1\nkind: ResourceQuota\nmetadata:\n  name: pods\nspec:\n  hard:\n    pods: \"%d\"\n    secrets: \"9\"\n    services: \"4\"\n"
	diff := txn.Diff("resourcequota/pods", fmt.Appendf(nil, quota, 2), "resourcequota/pods (server-side dry run)", fmt.Appendf(nil, quota, 8))
	return shownStep{
		args: "object resourcequota/pods --set spec.hard.pods=8", title: "raise the quota shop/pods from 2 to 8 pods",
		previews: []txn.Shown{{Diff: diff, Text: "Helm release shop will undo this at its next upgrade\n"}},
	}
}

func TestScreenOfAnObjectEdit(t *testing.T) {
	_, s := repairOf(t, quotaEdit())
	s.wantScreen("object_edit")
}

func TestScreenOfSeveralDeletions(t *testing.T) {
	var steps []shownStep
	for _, name := range []string{"defaults", "images", "limits"} {
		steps = append(steps, shownStep{
			args:    "object validatingwebhookconfiguration/warden-" + name + " --delete",
			title:   "delete the leftover ValidatingWebhookConfiguration warden-" + name,
			givesUp: "the validation of requests by " + name + ".warden.example.com, until its software is installed again",
			previews: []txn.Shown{{
				Diff: "deletes ValidatingWebhookConfiguration warden-" + name + "\n",
				Text: "no dependents were looked for in warden.example.com/v1, whose API is down\n",
			}},
		})
	}
	_, s := repairOf(t, steps...)
	s.wantScreen("deletions")
}

func TestScreenOfCreatedObjects(t *testing.T) {
	_, s := repairOf(t, shownStep{args: "rbac-defaults", title: "restore the default roles and bindings", previews: []txn.Shown{{
		Diff: "creates ClusterRole system:kube-scheduler\n" +
			"creates 4 ClusterRoleBindings: system:controller:job-controller, system:kube-scheduler, system:node-proxier and system:volume-scheduler\n",
		Text: "not restored: ClusterRoleBinding system:basic-user, because it may have been revoked on purpose\n",
	}}})
	s.wantScreen("created_objects")
}

// flagEdit corrects a flag on one node. The line before it differs from node to node.
func flagEdit(host, flag, notes string) txn.Shown {
	const file, manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml", "    - kube-scheduler\n    - --bind-address=%s\n    - --%s=true\n    image: scheduler\n"
	return txn.Shown{
		Host: host, Text: "restarts kube-scheduler\n" + notes, TestObjects: canary.Footprint{"default": {canary.Deployment}},
		Diff: txn.Diff(file, fmt.Appendf(nil, manifest, host, flag), file, fmt.Appendf(nil, manifest, host, "leader-elect")),
	}
}

func threeNodes(previews ...txn.Shown) shownStep {
	return shownStep{
		args:  "manifest kube-scheduler --set-flag leader-elect=true --ssh=cp-1,cp-2,cp-3",
		title: "correct --leader-elct to --leader-elect (on cp-1, cp-2 and cp-3)", previews: previews,
	}
}

// withCanary makes the proof of the fault run a test pod, which passes.
func withCanary(c *cluster, s session, wait time.Duration) {
	sign := function.Sign{Check: "check-aa", Target: collectors.Target{Component: collectors.Webhooks, Name: "aa"}, State: function.Impaired}
	c.functions = []function.Status{{Name: function.Reconcile, State: function.Impaired, Evidence: []function.Sign{sign}}}
	s.Wait = wait
	s.View.Source.Probe.Namespace = "default"
	s.RunCanary = func(context.Context, []canary.Stage, string) canary.Result {
		return canary.Result{Steps: []canary.Step{{Stage: canary.Deployed, Outcome: canary.Done}, {Stage: canary.Created, Outcome: canary.Done}}}
	}
}

func TestScreenOfAFileEditOnThreeNodes(t *testing.T) {
	c, s := repairOf(t, threeNodes(
		flagEdit("cp-1", "leader-elct", ""), flagEdit("cp-2", "leader-elct", "WARNING: it is the leader\n"), flagEdit("cp-3", "leader-elct", "")))
	withCanary(c, s, time.Minute)
	s.wantScreen("three_nodes")
}

func TestANodeWithAnotherChangeGetsItsOwnDiff(t *testing.T) {
	_, s := repairOf(t, threeNodes(flagEdit("cp-1", "leader-elct", ""), flagEdit("cp-2", "other", ""), flagEdit("cp-3", "leader-elct", "")))
	s.expect(proof.Fixed, false, "On cp-1 and cp-3:", "-    - --leader-elct=true", "On cp-2:", "-    - --other=true", "Continue?")(s.Guide(t.Context()))
}

func TestOnlyATestPodThatWillRunIsAnnounced(t *testing.T) {
	for wait, want := range map[time.Duration]int{0: 0, time.Minute: 1} {
		c, s := repairOf(t, quotaEdit())
		withCanary(c, s, wait)
		s.DryRun = true
		s.expect("", false)(s.Problem(t.Context(), c.planID()))
		if got := strings.Count(s.output.String(), "one-pod Deployment"); got != want {
			t.Errorf("with --wait %s, it is announced %d times, want %d:\n%s", wait, got, want, s.output)
		}
	}
}

func TestVerboseHasTheWholeDiffAndAllEvidence(t *testing.T) {
	for _, isVerbose := range []bool{false, true} {
		c, s := repairOf(t, quotaEdit())
		s.Verbose = isVerbose
		s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
			rep, err := c.diagnose(ctx, view)
			for i := range rep.Problems {
				rep.Problems[i].Effect = "deployments do not scale"
				rep.Problems[i].Notes = []checks.Note{{Role: checks.NoteCaveat, Text: "the quota may be intended"}, {Role: checks.NoteDetail, Text: "it has 3 keys"}}
			}
			return rep, err
		}
		s.expect(proof.Fixed, false)(s.Guide(t.Context()))
		for text, want := range map[string]bool{
			"quota may be intended": true, `+    pods: "8"`: true, "do not scale": isVerbose, "has 3 keys": isVerbose, "services:": isVerbose,
		} {
			if got := strings.Contains(s.output.String(), text); got != want {
				t.Errorf("verbose: %t, %q is shown: %t\n%s", isVerbose, text, got, s.output)
			}
		}
	}
}

func TestTheSameChangeOfAnotherObjectIsShownOnce(t *testing.T) {
	var steps []shownStep
	for _, object := range []string{"deployment/api", "deployment/worker"} {
		steps = append(steps, shownStep{
			args: "object " + object + " --set spec.paused=false", title: "resume " + object,
			previews: []txn.Shown{{Diff: txn.Diff(object, []byte("paused: true\n"), object, []byte("paused: false\n"))}},
		})
	}
	_, s := repairOf(t, steps...)
	s.expect(proof.Fixed, false, "+paused: false", "resume deployment/worker", "the same change as in step 1")(s.Guide(t.Context()))
}

func TestARestartIsAnnouncedOnce(t *testing.T) {
	for notes, want := range map[string]string{"restarts kube-scheduler, which is healthy\n": "which is healthy", "": "This restarts"} {
		c, s := repairOf(t, threeNodes(txn.Shown{Host: "cp-1", Text: notes}))
		c.faults[0].steps[0].Restarts = "kube-scheduler"
		s.expect(proof.Fixed, false, want)(s.Guide(t.Context()))
		if got := strings.Count(s.output.String(), "estarts kube-scheduler"); got != 1 {
			t.Errorf("it is announced %d times:\n%s", got, s.output)
		}
	}
}
