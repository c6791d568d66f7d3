package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/function"
)

func unknown(id checks.ID, g *collectors.Gap) Finding {
	return Finding{Check: id, Status: checks.Unknown, Gap: g}
}

// A reader of a few things had a paragraph for each right that he lacks.
func TestTheUserIsNotBlamedWhileAuthenticationFails(t *testing.T) {
	var r Report
	for _, url := range []string{"kube:/metrics", "kube:/version"} {
		gap := &collectors.Gap{Reason: collectors.Unauthorized, Detail: url, Remedy: "log in again", URL: url, HTTPStatus: 401, Message: "Unauthorized"}
		r.Findings = append(r.Findings, Finding{Status: checks.Unknown, Gap: gap})
	}
	for state, want := range map[function.State]string{function.Unknown: "log in again", function.Fails: ""} {
		r.Functions = []function.Status{{Name: function.Authenticate, State: state}}
		if got := r.Lacks(); len(got) != 1 || got[0].Remedy != want || got[0].Detail != "/metrics returns HTTP 401 Unauthorized" {
			t.Errorf("%s: got %+v, want one lack with the hint %q", state, got, want)
		}
		attempt := Finding{Target: collectors.Target{Component: collectors.APIServer}, Gap: &collectors.Gap{Reason: collectors.Unauthorized, Remedy: "log in again"}}
		if got := r.hintFor(attempt); got != want {
			t.Errorf("%s: got the hint %q for a gap without a status, want %q", state, got, want)
		}
	}
}

func TestMissingRightsAreOneLack(t *testing.T) {
	refused := func(right string) *collectors.Gap {
		g := collectors.Gapf(collectors.Forbidden, `HTTP 403 Forbidden: User "system:serviceaccount:ops:viewer" cannot %s`, right).With("grant " + right)
		g.Right = right
		return g
	}
	r := Report{Findings: []Finding{unknown("a", refused("list nodes")), unknown("b", refused("list leases.coordination.k8s.io"))}}
	if ls := r.Lacks(); len(ls) != 2 {
		t.Errorf("of two rights each is told with how to get it; got %+v", ls)
	}
	r.Findings = append(r.Findings, unknown("c", refused("get /metrics")), unknown("d", collectors.Gapf(collectors.Malformed, "a page of HTML")))
	ls := r.Lacks()
	if len(ls) != 2 || len(ls[0].Findings) != 3 {
		t.Fatalf("got %+v", ls)
	}
	if want := "system:serviceaccount:ops:viewer may not list nodes, list leases.coordination.k8s.io and get /metrics"; ls[0].Detail != want {
		t.Errorf("got %q, want %q", ls[0].Detail, want)
	}
	if want := "--name ktriage-ops-viewer --for serviceaccount:ops/viewer |"; !strings.Contains(ls[0].Remedy, want) {
		t.Errorf("%q does not say %q", ls[0].Remedy, want)
	}
}

// An API server behind a firewall had one for each thing that it was to be asked.
func TestNoAnswerIsOneLack(t *testing.T) {
	var r Report
	for n := range 30 {
		r.Findings = append(r.Findings, unknown(checks.ID(fmt.Sprint("c-", n)), collectors.Gapf(collectors.Unreachable, "kube:/api/v1/%d at 10.0.0.1:6443: no connection within 3s", n)))
	}
	why := "no connection to https://10.0.0.1:6443 comes about from here"
	r.Findings = append(r.Findings, unknown("apiserver-unreachable", collectors.Gapf(collectors.Unreachable, "%s", why).With("ask from the cluster's network")),
		unknown("etcd-no-leader", collectors.Gapf(collectors.Unreachable, "kube:/api/v1/pods: no route to host").With("name them: --etcd-endpoints")))
	ls := r.Lacks()
	if len(ls) != 1 || len(ls[0].Findings) != 32 || ls[0].Detail != why || ls[0].Remedy == "" {
		t.Errorf("got %d lacks, the first: %+v", len(ls), ls[0])
	}
}

func TestWhatWasNotAskedInTimeIsOneLack(t *testing.T) {
	r := &Report{}
	for _, g := range []*collectors.Gap{
		collectors.Gapf(collectors.Canceled, "kube:/livez: the run's time was over"),
		collectors.Gapf(collectors.Timeout, "kube:/readyz: no answer"),
		collectors.Gapf(collectors.Canceled, "kube:/api/v1/pods at 10.0.0.1:6443: the run's time was over"),
		collectors.Gapf(collectors.Timeout, "kube:/version: no answer"),
	} {
		r.Findings = append(r.Findings, Finding{Status: checks.Unknown, Gap: g})
	}
	var got []string
	for _, l := range r.Lacks() {
		got = append(got, l.Detail)
	}
	want := []string{
		"the run was stopped or timed out before the requests finished", "kube:/readyz: no answer", "kube:/version: no answer",
	}
	if len(got) != 3 || got[0] != want[0] || got[1] != want[1] || got[2] != want[2] {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAKubeletsRejectionIsNotBlamedOnTheUser(t *testing.T) {
	for message, want := range map[string]string{
		"Unauthorized": "kubeconfig",
		"the server has asked for the client to provide credentials ( pods/log web-0)": "kubelet",
	} {
		r := Report{Findings: []Finding{unknown("a", &collectors.Gap{Reason: collectors.Unauthorized, Message: message, Remedy: "renew the kubeconfig"})}}
		if got := r.Lacks()[0].Remedy; !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want a hint about the %s", message, got, want)
		}
	}
}

func TestAnAnonymousUserIsToldToLogIn(t *testing.T) {
	for _, user := range []string{"system:anonymous", "system:unauthenticated"} {
		for _, hasMessage := range []bool{true, false} {
			var r Report
			for _, right := range []string{"list nodes", "list pods", "get /metrics"} {
				g := collectors.Gapf(collectors.Forbidden, "User %q cannot %s", user, right).With("grant " + right)
				if g.Right = right; hasMessage {
					g.Message = g.Detail
				}
				r.Findings = append(r.Findings, unknown("a", g))
			}
			if got := r.Lacks(); len(got) != 1 || !strings.HasPrefix(got[0].Detail, "not logged in") || !strings.HasPrefix(got[0].Remedy, "log in") {
				t.Errorf("%s: got %+v, want one hint to log in", user, got)
			}
		}
	}
}
