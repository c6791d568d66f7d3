package compat

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// The reports of ad59c553 track three incidents. Since then, the failing webhooks were deleted.
var tracking = release{commit: "ad59c553"}

const failingWebhook, pendingPod, missingLevels = "9ba3ce17", "27e7236a", "3db50d01"

// wantContinued requires the stored incidents with their IDs and beginnings, and the acceptance of the Pending pod.
func wantContinued(t *testing.T, stored, next *report.Report) {
	t.Helper()
	got := map[string]report.IncidentState{}
	for _, was := range stored.Tracking.Incidents {
		for _, x := range next.Tracking.Incidents {
			if x.ID == was.ID && x.Since.Equal(was.Since) {
				got[x.ID] = x.State
			}
		}
	}
	delete(got, failingWebhook) // the simulated API server cannot show that admission works again
	want := map[string]report.IncidentState{pendingPod: report.IncidentAccepted, missingLevels: report.IncidentOpen}
	if !next.StartedAt.After(stored.StartedAt) || !maps.Equal(got, want) || len(next.Accepted) != 1 {
		t.Errorf("got the incidents %v and %d accepted problems, want %v and 1 in a later run", got, len(next.Accepted), want)
	}
}

func after(r *report.Report) machine {
	return machine{ahead: time.Until(r.StartedAt.Add(15 * time.Minute))}
}

// The webhook had refused the announcement of the stored run.
func TestIncidentsInAReportDirectory(t *testing.T) {
	dir := tracking.reportDirectory(t)
	stored := decode[*report.Report](t, read(t, dir+"/latest.json"))
	messages := make(chan []byte, 1)
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		messages <- body
	}))
	defer webhook.Close()
	after(stored).ktriage(t, 0, "report", "--window", "1s", "--dir", dir, "--webhook", webhook.URL,
		"--config", tracking.file("ktriage.yaml"), "--kubeconfig", tracking.serveObjects(t).kubeconfig(t))
	wantContinued(t, stored, decode[*report.Report](t, read(t, dir+"/latest.json")))
	close(messages)
	type entry struct{ Incident, New string }
	message := string(<-messages)
	announced := map[string]string{}
	for _, p := range decode[struct{ Problems []entry }](t, message).Problems {
		announced[p.Incident] = p.New
	}
	if announced[missingLevels] != "new" || !strings.Contains(message, failingWebhook) || strings.Contains(message, pendingPod) {
		t.Errorf("want the two incidents that were not delivered, and not the accepted one:\n%s", message)
	}
}

func TestIncidentsInAConfigMap(t *testing.T) {
	const at = "/api/v1/namespaces/ktriage/configmaps/report"
	store := tracking.serveObjects(t)
	store.put(at, read(t, tracking.file("configmap.json")))
	kept := func() *report.Report {
		r, err := deliver.Kept(decode[*corev1.ConfigMap](t, store.get(at)))
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	stored := kept()
	after(stored).ktriage(t, 0, "report", "--window", "1s", "--to-configmap", "ktriage/report", "--kubeconfig", store.kubeconfig(t))
	wantContinued(t, stored, kept())
}
