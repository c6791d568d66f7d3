package report_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report"
)

func repairStep(line string) report.Remedy {
	step := report.Remedy{Role: checks.Repair, Command: line}
	if fix, err := command.DecodeFix(strings.Fields(line)[1:]); err == nil {
		step.Fixes = []command.Fix{fix}
	}
	return step
}

func thenStep(template string) report.Remedy {
	step := repairStep(template)
	step.Then = true
	return step
}

func planned(site report.Site, steps ...report.Remedy) report.Problem {
	rep := report.Report{Problems: []report.Problem{{ID: "0000abcd", Chosen: steps}}}
	rep.AddPlans(site)
	return rep.Problems[0]
}

func TestPlansCoverWhatKtriageCanApply(t *testing.T) {
	const first, second = "ktriage fix object a/1 --delete", "ktriage fix object a/2 --delete"
	look := report.Remedy{Role: checks.Inspect, Command: "kubectl get pods"}
	onNode := func(node string) report.Remedy {
		step := repairStep("ktriage fix etcd-member-replace")
		step.Place = effect.Node
		step.On = node
		return step
	}
	blank := repairStep("ktriage fix object a/NAME --delete")
	blank.Placeholders = []string{"NAME"}
	for name, c := range map[string]struct {
		steps []report.Remedy
		want  [][]int
	}{
		"all objects":            {[]report.Remedy{look, repairStep(first), thenStep(second)}, [][]int{{1, 2}}},
		"two choices":            {[]report.Remedy{repairStep(first), repairStep(second)}, [][]int{{0}, {1}}},
		"up to a step by hand":   {[]report.Remedy{repairStep(first), thenStep("reboot"), thenStep(second)}, [][]int{{0}}},
		"after a step by hand":   {[]report.Remedy{repairStep("reboot"), thenStep(second)}, nil},
		"on this node":           {[]report.Remedy{onNode("cp-1")}, [][]int{{0}}},
		"on another node":        {[]report.Remedy{onNode("cp-2")}, nil},
		"with a placeholder":     {[]report.Remedy{blank}, nil},
		"that only previews":     {[]report.Remedy{repairStep("ktriage fix etcd-defrag --dry-run")}, nil},
		"that would not ask":     {[]report.Remedy{repairStep(first + " --yes")}, nil},
		"that starts a dialogue": {[]report.Remedy{repairStep("ktriage fix --problem 12345678")}, nil},
	} {
		p := planned(report.Site{LocalNode: "cp-1"}, c.steps...)
		var got [][]int
		for _, plan := range p.Plans {
			got = append(got, plan.Steps)
		}
		if !reflect.DeepEqual(got, c.want) || (p.FixCommand == "") != (c.want == nil) {
			t.Errorf("%s: got the steps %v and the command %q, want %v", name, got, p.FixCommand, c.want)
		}
	}
}

func TestOnlyASinglePlanIsNamedInTheCommand(t *testing.T) {
	one := planned(report.Site{}, repairStep("ktriage fix manifest etcd --untab --ssh=cp-2"))
	if want := "ktriage fix --problem " + one.Plans[0].ID + " --ssh=cp-2"; one.FixCommand != want || !strings.HasPrefix(one.Plans[0].ID, "0000abcd-") {
		t.Errorf("got %q, want %q", one.FixCommand, want)
	}
	site := report.Site{ViewFlags: command.Args{"--ssh=cp-1", "--deep"}}
	two := planned(site, repairStep("ktriage fix etcd-nospace --etcd-via exec"), repairStep("ktriage fix manifest etcd --untab --ssh=cp-2"))
	if want := "ktriage fix --problem 0000abcd --deep --ssh=cp-1,cp-2 --etcd-via exec"; two.FixCommand != want {
		t.Errorf("got %q, want %q", two.FixCommand, want)
	}
}

func TestALaterRepairIsTakenOnlyByChoice(t *testing.T) {
	byHand := report.Remedy{Role: checks.Repair, Title: "make the pods comply"}
	relax := repairStep("ktriage fix object namespace/shop --remove metadata.labels.enforce")
	rep := report.Report{Cluster: report.Cluster{ID: "0123ab"}, Problems: []report.Problem{{ID: "0000abcd", Chosen: []report.Remedy{byHand, relax}}}}
	rep.AddPlans(report.Site{})
	p := rep.Problems[0]
	if want := "ktriage fix --problem 0000abcd --cluster-id=0123ab"; p.FixCommand != want {
		t.Errorf("got %q, want %q", p.FixCommand, want)
	}
	if len(p.Plans) != 1 || report.ParsePlanID(p.Plans[0].ID).Cluster != "0123ab" {
		t.Errorf("got the plans %v, want one for the cluster", p.Plans)
	}
}

func TestPlanIDDependsOnTheChangeAndNotOnTheRoute(t *testing.T) {
	idOf := func(site report.Site, line string, nodes ...string) string {
		step := repairStep(line)
		step.Nodes = nodes
		return planned(site, step).Plans[0].ID
	}
	const edit = "ktriage fix manifest etcd --set-flag a=1"
	prod := report.Site{Connection: command.Connection{Kube: []command.Flag{{Name: "context", Value: "prod"}}}}
	want := idOf(report.Site{}, edit, "cp-1")
	if got := idOf(prod, edit+" --ssh=ops@192.0.2.1 --cluster-id=0123ab", "cp-1"); got != want {
		t.Errorf("another route gives %s, want %s", got, want)
	}
	if idOf(report.Site{}, edit+"0", "cp-1") == want || idOf(report.Site{}, edit, "cp-1", "cp-2") == want {
		t.Error("another value, or another node, has the same ID")
	}
}
