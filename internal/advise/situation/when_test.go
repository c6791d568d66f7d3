package situation

import (
	"slices"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestARateLimitIsRaisedIfTheServersHaveRoom(t *testing.T) {
	const (
		plain       = "raise it"
		conditional = "if the API server and etcd can take more requests, raise it"
	)
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	found := func(kind condition.Kind, status checks.Status) checks.Finding {
		return checks.Finding{Status: status, Observation: condition.Observation{Kind: kind}}
	}
	healthy := []checks.Finding{found(condition.APISlow, checks.OK), found(condition.StorageSlow, checks.OK), found(condition.SeatsExhausted, checks.OK)}
	with := func(f checks.Finding) []checks.Finding { return append(slices.Clone(healthy), f) }
	raise := checks.Remedy{Title: plain, Risk: checks.Disruptive, When: effect.ServersHaveRoom}
	for name, tt := range map[string]struct {
		findings []checks.Finding
		want     []string
	}{
		"all is healthy":               {healthy, []string{plain}},
		"etcd's requests are slow":     {with(found(condition.StorageSlow, checks.Warning)), nil},
		"the seats were not measured":  {healthy[:2], []string{conditional}},
		"one instance is unknown":      {with(found(condition.APISlow, checks.Unknown)), []string{conditional}},
		"one member's disk is slow":    {with(found(condition.WALFsyncSlow, checks.Warning)), []string{conditional}},
		"one priority level is filled": {with(found(condition.SeatsExhausted, checks.Warning)), []string{conditional}},
	} {
		steps, _ := Situation{Run: Run{Snapshot: empty, Findings: tt.findings}}.Steps([]checks.Remedy{raise})
		var got []string
		for _, s := range steps {
			got = append(got, s.Title())
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// titlesOf returns the titles of the steps for a remedy, in a run that has read the nodes of some input.
func titlesOf(t *testing.T, r checks.Remedy, input string, root checks.Finding, others ...checks.Finding) (titles []string) {
	source := capture.NewScript(time.Time{}, 0, txtar.Parse([]byte(input)))
	snapshot := collectors.Collect(t.Context(), source, time.Time{}, 0, collectors.Options{}, nodes.PodCIDRs).Snapshot
	steps, _ := Situation{Run: Run{Snapshot: snapshot, Findings: append(others, root)}, Finding: root}.Steps([]checks.Remedy{r})
	for _, s := range steps {
		titles = append(titles, s.Title())
	}
	return titles
}

func TestAClusterCIDRMustHoldEveryNode(t *testing.T) {
	change := edit.Change{Op: edit.SetFlag, Name: "cluster-cidr", Value: "10.244.0.0/16"}
	set := checks.Remedy{
		Title: "set it", Risk: checks.Disruptive, When: effect.PodCIDRsFit, On: "cp-1",
		Action: &edit.File{Kind: edit.Manifest, Name: "kube-controller-manager", Changes: []edit.Change{change}},
	}
	const list = "-- list kube:/api/v1/nodes --\nmetadata: {name: a}\nspec: {podCIDR: 10.244.0.0/24}\n---\nmetadata: {name: b}\n"
	for name, tt := range map[string]struct {
		input string
		want  []string
	}{
		"all nodes are inside":    {list + "spec: {podCIDR: 10.244.1.0/24}\n", []string{"on cp-1, set it"}},
		"one node is outside":     {list + "spec: {podCIDR: 10.247.0.0/24}\n", nil},
		"one node has more":       {list + "spec: {podCIDR: 10.244.0.0/15}\n", nil},
		"the nodes were not read": {"", []string{"unless a node has a pod CIDR outside the new range, on cp-1, set it"}},
	} {
		if got := titlesOf(t, set, tt.input, checks.Finding{}); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestTheErrorSaysWhoseCertificateIsRejected(t *testing.T) {
	renew := checks.Remedy{Title: "renew them", Risk: checks.Disruptive, When: effect.OwnCertExpired}
	open := []string{"if one of the API server's certificates has expired, renew them"}
	for text, want := range map[string][]string{
		"remote error: tls: expired certificate":            {"renew them"},
		"x509: certificate signed by unknown authority":     nil,
		"x509: certificate is valid for 10.0.0.1, not ::1":  nil,
		"x509: certificate has expired or is not yet valid": open,
		"remote error: tls: bad certificate":                open,
	} {
		var root checks.Finding
		root.Quotes = []checks.Quote{{Text: text}}
		if got := titlesOf(t, renew, "", root); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestAHolderThatSchedulesNothingLosesItsLease(t *testing.T) {
	const decided, open = "shorten it", "unless the holder still runs elsewhere, and is meant to renew it so rarely, shorten it"
	shorten := checks.Remedy{Title: decided, Risk: checks.Disruptive, When: effect.HolderIdle}
	pods := func(status checks.Status, marks ...string) checks.Finding {
		return checks.Finding{Status: status, Marks: marks, Observation: condition.Observation{Kind: condition.PodsNotScheduled}}
	}
	for name, tt := range map[string]struct {
		of   collectors.Component
		pods checks.Finding
		want string
	}{
		"pods get no attempt":             {collectors.Scheduler, pods(checks.Critical), decided},
		"no pod waits":                    {collectors.Scheduler, pods(checks.OK), open},
		"the pods were not read":          {collectors.Scheduler, pods(checks.Unknown), open},
		"they wait for another scheduler": {collectors.Scheduler, pods(checks.Warning, "custom-scheduler"), open},
		"the Lease is another program's":  {collectors.Controllers, pods(checks.Critical), open},
	} {
		root := checks.Finding{Target: collectors.Target{Component: tt.of}}
		if got := titlesOf(t, shorten, "", root, tt.pods); !slices.Equal(got, []string{tt.want}) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
