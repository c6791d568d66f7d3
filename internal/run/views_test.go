package run

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// Each directory has the simultaneous captures of a workstation and three kubeadm nodes.
const (
	twoDown = "../integration/testdata/nodes/two-members-down/"  // a mistyped flag on cp-2, no manifest on cp-3
	blocked = "../integration/testdata/nodes/peer-port-blocked/" // on cp-2, two minutes earlier
)

func testEnv() *Env {
	return &Env{Console: console.Console{Stderr: io.Discard, Now: time.Now, Getenv: func(string) string { return "" }}}
}

func doctorOn(t *testing.T, record string, from ...string) (*report.Report, error) {
	out, err := testEnv().Doctor(t.Context(), DoctorOptions{
		Source: Options{From: from, Window: 10 * time.Second, Timeout: 5 * time.Minute, QPS: 1, MaxInFlight: 1},
		Checks: suite.All(), Record: record, Passes: func(Outcome) bool { return true },
	})
	return out.Report, err
}

func mustDoctor(t *testing.T, record string, from ...string) *report.Report {
	t.Helper()
	rep, err := doctorOn(t, record, from...)
	if err != nil {
		t.Fatal(err)
	}
	return rep
}

func treeOf(rep *report.Report) (out []string) {
	for _, p := range rep.Problems {
		out = append(out, string(p.Check)+" "+p.Target.String())
		for _, s := range p.Symptoms {
			out = append(out, "  "+string(s.Check)+" "+s.Target.String())
		}
	}
	return out
}

func TestNodesExplainWhatTheAPISaw(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "incident.tar.gz")
	rep := mustDoctor(t, saved, twoDown)
	var roots []string
	for _, p := range rep.Problems {
		if p.Status == checks.Critical {
			roots = append(roots, string(p.Check)+" "+p.Target.String())
		}
	}
	slices.Sort(roots)
	if diff := cmp.Diff([]string{"host-flag-refused host/etcd@cp-2", "host-manifest-missing host/etcd@cp-3"}, roots); diff != "" {
		t.Errorf("causes (-want +got):\n%s", diff)
	}
	steps := rep.Problems[0].Steps()
	if first, last := steps[0], steps[len(steps)-1]; first.On != "cp-3" || last.On != "" || !strings.HasSuffix(last.Command, " --ssh") {
		t.Errorf("got the steps %+v, want one on cp-3 and a verification from here", steps)
	}
	tree := treeOf(rep)
	for _, symptom := range []string{"  apiserver-readyz-check-failing apiserver", "  host-etcd-no-leader host/etcd@cp-1"} {
		if !slices.Contains(tree, symptom) {
			t.Errorf("%s is no symptom", symptom)
		}
	}
	for name, from := range map[string][]string{
		"its capture":   {saved},
		"another order": {twoDown + "cp-3.tar.gz", twoDown + "cp-1.tar.gz", twoDown + "workstation.tar.gz", twoDown + "cp-2.tar.gz"},
	} {
		other := mustDoctor(t, "", from...)
		if diff := cmp.Diff(tree, treeOf(other)); diff != "" || other.Totals != rep.Totals || other.Changes != nil {
			t.Errorf("%s: totals %v, want %v; tree (-want +got):\n%s", name, other.Totals, rep.Totals, diff)
		}
	}
}

func TestOtherViewsAnswerWhatOneCannot(t *testing.T) {
	rep := mustDoctor(t, "", blocked)
	if p := rep.Problems[0]; !strings.HasSuffix(p.Target.String(), "cp-2") || !strings.Contains(p.Summary, "isolated") {
		t.Errorf("the first problem is %s: %s", p.Target, p.Summary)
	}
	if lacks := rep.Lacks(); len(lacks) > 0 { // the workstation's own run has 175 unknowns
		t.Errorf("unknown: %s", lacks[0].Detail)
	}
	for _, c := range rep.Components {
		if len(c.Instances) != 3 {
			t.Errorf("%s has the instances %v, want three", c.Component, c.Instances)
		}
	}
}

func TestAWorkstationSuggestsSSH(t *testing.T) {
	for file, want := range map[string]string{
		"../integration/testdata/recordings/kubeadm/kubelet-stopped-workstation.tar.gz": "ktriage doctor --ssh",
		twoDown + "workstation.tar.gz": "ktriage doctor --ssh=HOST1,HOST2",
	} {
		if got := mustDoctor(t, "", file).Problems[0].Steps()[0]; got.Command != want || got.On != "" {
			t.Errorf("%s: got %+v, want %s", file, got, want)
		}
	}
}

func TestARepeatedViewpointIsAnotherTime(t *testing.T) {
	rep := mustDoctor(t, "", twoDown, blocked)
	if diff := cmp.Diff(treeOf(mustDoctor(t, "", twoDown)), treeOf(rep)); diff != "" || rep.Changes == nil {
		t.Errorf("got changes %v, want the later incident compared with the earlier:\n%s", rep.Changes, diff)
	}
	if rep := mustDoctor(t, "", twoDown+"cp-2.tar.gz", "../integration/testdata/recordings/kubeadm/healthy-workstation.tar.gz"); rep.Changes == nil {
		t.Error("captures of different days were merged")
	}
	if _, err := doctorOn(t, "", twoDown, twoDown+"cp-1.tar.gz"); err == nil || !strings.Contains(err.Error(), "same moment") {
		t.Errorf("one capture twice: got %v", err)
	}
}

func openCapture(t *testing.T, file string) *capture.Capture {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := capture.Open(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

func TestClustersAreNotMerged(t *testing.T) {
	here, other := openCapture(t, twoDown+"cp-2.tar.gz"), openCapture(t, "../integration/testdata/recordings/fresh.tar.gz")
	other.Meta.StartedAt = here.Meta.StartedAt
	_, err := testEnv().recordings(t.Context(), []*piece{{name: "a", rec: here}, {name: "b", rec: other}}, nil, evidence.Options{})
	if err == nil || !strings.Contains(err.Error(), "different clusters") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestTourChoosesNodes(t *testing.T) {
	list := "-- list kube:/api/v1/nodes?resourceVersion=0 --\n"
	for _, n := range [][3]string{
		{"cp-1", "node-role.kubernetes.io/control-plane", "True"}, {"root@w-0", "a", "False"}, {"w-1", "a", "Unknown"},
		{"w-2", "a", "False"}, {"w-3", "a", "False"}, {"w-4", "a", "True"}, {"w-5", "a", "True"},
	} {
		list += "---\n{apiVersion: v1, kind: Node, metadata: {name: '" + n[0] + "', labels: {" + n[1] + ": ''}}, status: {" +
			"addresses: [{type: InternalIP, address: 10.0.0.1}], conditions: [{type: Ready, status: '" + n[2] + "'}]}}\n"
	}
	asked := make(chan string, 20)
	plan := sshPlan{revisit: []string{"w-4", "gone"}, capture: func(_ context.Context, host string, how visitStyle) (sshnode.Capture, *collectors.Gap) {
		if asked <- host; !how.isBrief {
			t.Errorf("%s repeats the requests of a workstation that reaches the API", host)
		}
		gap := collectors.Gapf(collectors.Unreachable, "no")
		gap = gap.Of(map[string]collectors.Kind{"cp-1": collectors.DNSFailure, "w-1": collectors.GatewayError}[host])
		return sshnode.Capture{}, gap
	}}
	own := Result{Snapshot: &collectors.Snapshot{}, Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{
		{Root: checks.Finding{Target: collectors.Target{Component: collectors.Nodes, Name: "w-5"}}, Confidence: diagnose.SymptomOnly},
	}}}
	nodes := plan.start(t.Context(), capture.NewScript(time.Now(), 0, txtar.Parse([]byte(list))), nil).finish(t.Context(), testEnv(), own)
	close(asked)
	var got []string
	for host := range asked {
		got = append(got, host)
	}
	slices.Sort(got)
	if diff := cmp.Diff([]string{"10.0.0.1", "10.0.0.1", "cp-1", "w-1", "w-2", "w-4", "w-5"}, got); diff != "" || len(nodes) != 6 {
		t.Errorf("got %d nodes, want 6; hosts (-want +got):\n%s", len(nodes), diff)
	}
}

func TestAMachineCannotStandInForAnotherNode(t *testing.T) {
	file, err := os.Open(twoDown + "cp-1.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	rec, err := capture.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	plan := &sshPlan{capture: func(context.Context, string, visitStyle) (sshnode.Capture, *collectors.Gap) {
		return sshnode.Capture{Capture: rec}, nil
	}}
	visit := tour{sshPlan: plan, listed: map[string]machineEntry{"cp-1": {}, "w-1": {}}}
	if n := visit.fetch(t.Context(), "cp-1"); n.Gap != nil {
		t.Errorf("cp-1: %v", n.Gap)
	}
	if n := visit.fetch(t.Context(), "w-1"); n.Name != "w-1" || n.rec != nil || n.Gap == nil {
		t.Errorf("w-1 answered as cp-1, and became %+v", n.Node)
	}
}
