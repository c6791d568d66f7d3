package compat

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/fix/sequence"
)

// An unfinishedPlan is one during which a release was killed.
type unfinishedPlan struct {
	release
	id string
}

// The plan of ad59c553 deletes the webhook configurations gate and limits. It was killed while it verified the second deletion.
var deleting = unfinishedPlan{release{commit: "ad59c553"}, "6224b2"}

const webhooks = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/"

// An interruption is the cluster and the state directory, two minutes after such a plan has begun. Its Lease has expired.
type interruption struct {
	*objectStore
	machine
	plan     string
	stateDir string
	flags    []string
}

func (p unfinishedPlan) interrupted(t *testing.T) interruption {
	x := interruption{objectStore: p.serveObjects(t), plan: p.id, stateDir: p.copyOf(t, "state")}
	x.ahead = time.Until(x.record(t).Created.Add(2 * time.Minute))
	x.flags = []string{"--state-dir", x.stateDir, "--kubeconfig", x.kubeconfig(t)}
	return x
}

func (x interruption) fix(t *testing.T, want int, args string) string {
	t.Helper()
	return x.ktriage(t, want, append(strings.Fields("fix "+args), x.flags...)...)
}

func (x interruption) record(t *testing.T) *sequence.Record {
	t.Helper()
	record, err := sequence.StoreIn(x.stateDir).Find(x.plan)
	if record == nil {
		t.Fatalf("the plan was not found: %v", err)
	}
	return record
}

func TestJournalOfAPlan(t *testing.T) {
	for _, p := range []unfinishedPlan{deleting, pausing} {
		x := p.interrupted(t)
		wantWhole(t, read(t, p.file("state/plans/"+p.id+".json")), encode(t, x.record(t)))
		if list := x.fix(t, 0, "undo --list"); !regexp.MustCompile(p.id + ` +\S+ +unfinished`).MatchString(list) {
			t.Errorf("the plan of %s is not listed as unfinished:\n%s", p.commit, list)
		}
	}
}

func TestAnUnfinishedPlanIsResumed(t *testing.T) {
	t.Parallel()
	x := deleting.interrupted(t)
	for _, namespace := range []string{"kube-system", "shop"} { // the controller manager has caught up since the deletions
		for resource, name := range map[string]string{"serviceaccounts": "default", "configmaps": "kube-root-ca.crt"} {
			x.put(path.Join("/api/v1/namespaces", namespace, resource, name), fmt.Sprintf(`{"metadata":{"namespace":%q,"name":%q}}`, namespace, name))
		}
	}
	const cannotTell = 3 // the simulated API server has no metrics that show admission at work
	out := x.fix(t, cannotTell, "--resume "+x.plan+" --yes --node=false --sampling-window 1s --wait 0")
	if got := x.record(t); got.Stage != sequence.Applied || len(got.Steps[0].EditIDs) != 1 || len(got.Steps[1].EditIDs) != 2 {
		t.Errorf("got %+v, want an applied plan that has repeated only its second step\n%s", got, out)
	}
	if left := x.get(webhooks+"gate") + x.get(webhooks+"limits"); left != "" {
		t.Errorf("this was not deleted: %s", left)
	}
}

func TestAnUnfinishedPlanIsUndone(t *testing.T) {
	t.Parallel()
	x := deleting.interrupted(t)
	x.fix(t, 0, "undo "+x.plan+" --yes")
	if got := x.record(t).Stage; got != sequence.Undone {
		t.Errorf("got the stage %s, want %s", got, sequence.Undone)
	}
	for _, name := range []string{"gate", "limits"} {
		if got := leaves(t, x.get(webhooks+name))["/webhooks/0/name"]; got != name+".example.com" {
			t.Errorf("%s: got the webhook %v, want it restored", name, got)
		}
	}
}
