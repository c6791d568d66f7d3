package live

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors"
)

func TestAnUnverifiedComponentGetsOnlyTheMetricsToken(t *testing.T) {
	for _, tt := range []struct {
		name     string
		status   int // of the TokenRequest
		want     []string
		requests int64
		words    []string // of the gap of /metrics
	}{
		{"the token is requested once", http.StatusCreated, []string{"/metrics Bearer weak", "/metrics Bearer weak", "/healthz ", "/configz "}, 1, nil},
		{"there is no fallback if it is forbidden", http.StatusForbidden, []string{"/metrics ", "/metrics ", "/healthz ", "/configz "}, 2,
			[]string{"no token was sent", "ktriage permissions --metrics-service-account ops/reader"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ca := newAuthority(t, "cluster")
			var requests atomic.Int64
			api := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				if r.Method != http.MethodPost || r.URL.Path != "/api/v1/namespaces/ops/serviceaccounts/reader/token" || !strings.Contains(string(body), `"expirationSeconds":600`) {
					t.Errorf("unexpected request: %s %s %s", r.Method, r.URL, body)
				}
				requests.Add(1)
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(tt.status)
				if tt.status == http.StatusCreated {
					io.WriteString(w, `{"status":{"token":"weak"}}`)
				}
			})
			var mu sync.Mutex
			var got []string
			scheduler := newServer(t, newAuthority(t, "self").issue(t, "localhost").pair(t), func(w http.ResponseWriter, r *http.Request) {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, r.URL.Path+" "+r.Header.Get("Authorization"))
				if r.URL.Path == "/metrics" && r.Header.Get("Authorization") == "" {
					http.Error(w, `forbidden: User "system:anonymous" cannot get path "/metrics"`, http.StatusForbidden)
				}
			})
			s := newSource(t, Config{
				Kubeconfig: kubeconfigFor(api.URL, ca), NodeName: "cp-1",
				MetricsAccount: types.NamespacedName{Namespace: "ops", Name: "reader"}, ForwardToken: true,
			})
			for _, path := range []string{"/metrics", "/metrics", "/healthz", "/configz"} {
				way := fmt.Sprintf("pod+https://cp-1@kube-system/kube-scheduler-cp-1:%s%s", scheduler.port(), path)
				if _, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: way}); path == "/metrics" && tt.words != nil {
					wantGap(t, gap, collectors.Unauthorized, tt.words...)
				} else if gap != nil {
					t.Errorf("%s: %v", path, gap)
				}
			}
			if d := cmp.Diff(tt.want, got); d != "" || requests.Load() != tt.requests {
				t.Errorf("got %d TokenRequests, want %d; the scheduler received:\n%s", requests.Load(), tt.requests, d)
			}
		})
	}
}

func TestATokenUserTriesTheDefaultAccountOnce(t *testing.T) {
	for status, wantSent := range map[int]string{http.StatusCreated: "Bearer weak", http.StatusForbidden: ""} {
		ca := newAuthority(t, "cluster")
		var requests atomic.Int64
		api := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(w http.ResponseWriter, r *http.Request) {
			if requests.Add(1); r.URL.Path != "/api/v1/namespaces/kube-public/serviceaccounts/ktriage-metrics/token" {
				t.Errorf("unexpected request: %s %s", r.Method, r.URL)
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			io.WriteString(w, `{"kind":"Status","status":{"token":"weak"}}`)
		})
		scheduler := newServer(t, newAuthority(t, "self").issue(t, "localhost").pair(t), func(_ http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Authorization"); got != wantSent {
				t.Errorf("after HTTP %d, the scheduler got %q, want %q", status, got, wantSent)
			}
		})
		s := newSource(t, Config{Kubeconfig: kubeconfigFor(api.URL, ca), NodeName: "cp-1"})
		for range 2 {
			fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "pod+https://cp-1@kube-system/kube-scheduler-cp-1:" + scheduler.port() + "/metrics"})
		}
		if got := requests.Load(); got != 1 {
			t.Errorf("after HTTP %d, got %d requests for a token, want 1", status, got)
		}
	}
}
