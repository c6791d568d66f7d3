package live

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func samplingSource(t *testing.T, h http.HandlerFunc) *Source {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return newSource(t, Config{Kubeconfig: kubeconfigFor(server.URL, nil), QPS: 1000})
}

func TestSamplingRequestsOnlyTheNamesOfSecrets(t *testing.T) {
	const table = `{"kind":"Table","metadata":{"resourceVersion":"7"},"rows":[{"cells":["token"]}]}`
	s := samplingSource(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Accept") != "application/json;as=Table;g=meta.k8s.io;v=v1" || r.FormValue("includeObject") != "None" {
			t.Errorf("%s with Accept %s would return Secret data", r.URL, r.Header.Get("Accept"))
		}
		if r.FormValue("resourceVersion") != "7" {
			fmt.Fprint(w, table)
			return
		}
		fmt.Fprintf(w, `{"type":"MODIFIED","object":%s}`, table)
		w.(http.Flusher).Flush()
		<-r.Context().Done() // the client must end the watch
	})
	for verb, url := range map[collectors.Verb]string{
		sample.Watch: "kube:/api/v1/secrets", sample.Census: "kube:/api/v1/namespaces/a/secrets", sample.Names: "kube:/api/v1/secrets",
	} {
		_, body, gap := fetch(t, s, collectors.Request{Verb: verb, URL: url, After: 500 * time.Millisecond})
		if gap != nil || !strings.Contains(body, `"token"`) {
			t.Errorf("%s: got %s, %v", verb, body, gap)
		}
	}
	if _, _, gap := fetch(t, s, collectors.Request{Verb: sample.Size, URL: "kube:/api/v1/namespaces/a/secrets/token"}); gap == nil {
		t.Error("a Secret was measured")
	}
}

func TestCensusIsBoundedAndKeepsNoAnnotation(t *testing.T) {
	s := samplingSource(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"kind":"PartialObjectMetadataList","metadata":{"continue":"more"},`+
			`"items":[{"metadata":{"name":"a-1","annotations":{"password":"hunter2"}}}]}`)
	})
	_, body, gap := fetch(t, s, collectors.Request{Verb: sample.Census, URL: "kube:/api/v1/configmaps"})
	if want := `{"families":[{"prefix":"a-","count":20}],"truncated":true}`; body != want {
		t.Errorf("got %s, %v; want %s", body, gap, want)
	}
}

func TestAFailedWatchIsAGap(t *testing.T) {
	for status, want := range map[int]string{http.StatusForbidden: "--verb=list,watch --resource=jobs.batch", http.StatusOK: "ended after"} {
		s := samplingSource(t, func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue("watch") != "" {
				w.Header().Set("Audit-Id", "1")
				w.WriteHeader(status)
				return
			}
			fmt.Fprint(w, `{"kind":"PartialObjectMetadataList","metadata":{"resourceVersion":"7"}}`)
		})
		_, _, gap := fetch(t, s, collectors.Request{Verb: sample.Watch, URL: "kube:/apis/batch/v1/jobs", After: time.Minute})
		if gap == nil || !strings.Contains(gap.Detail+gap.Remedy, want) {
			t.Errorf("status %d: got %+v, want %q", status, gap, want)
		}
	}
}
