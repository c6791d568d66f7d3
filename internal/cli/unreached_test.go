package cli

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

const loginPage = "<html><body>Sign in, SESSION</body></html>"

func startTLS(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

// impostor gives every request the same response.
func impostor(t *testing.T, code int, media, body string) *httptest.Server {
	return startTLS(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", media)
		w.WriteHeader(code)
		io.WriteString(w, body)
	})
}

func TestARunThatReachedNothingIsUnknown(t *testing.T) {
	for _, tt := range []struct {
		name   string
		server *httptest.Server
		want   string
	}{
		{"a login page", impostor(t, 200, "text/html", loginPage), "an HTML page and status 200"},
		{"an HTML refusal", impostor(t, 403, "text/html", loginPage), "an HTML page and status 403"},
		{"the 404 of another server", impostor(t, 404, "text/plain", "404 page not found\n"), "plain text and status 404"},
		{"an empty object", impostor(t, 200, "application/json", "{}"), "JSON that is not the Kubernetes API's"},
		{"an expired token", rejectingServer(t), "401"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var posted atomic.Value
			receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				var message struct{ Access string }
				_ = json.NewDecoder(r.Body).Decode(&message) // the test fails without the field
				posted.Store(message.Access)
			}))
			defer receiver.Close()
			home, kubeconfig := t.TempDir(), writeKubeconfig(t, tt.server.URL, "token: expired")
			words := strings.NewReplacer("HOME", home, "RECEIVER", receiver.URL,
				"LIVE", "--window 1s --max-qps 500 --kubeconfig "+kubeconfig, "KUBECONFIG", kubeconfig)
			for _, c := range []struct {
				line     string
				explains bool
			}{
				{"doctor LIVE --fail-on critical --record HOME/c.tar.gz", true},
				{"doctor LIVE --fail-on never --all-contexts", true},
				{"doctor HOME/c.tar.gz --fail-on never", true},
				{"doctor HOME/c.tar.gz --fail-on critical --baseline HOME/c.tar.gz", true},
				{"doctor HOME/c.tar.gz --fail-on critical --upgrade-to 1.35", false},
				{"diff HOME/c.tar.gz HOME/c.tar.gz --fail-on never", false},
				{"report --from HOME/c.tar.gz --fail-on never --dir HOME/reports --webhook RECEIVER", false},
				{"fix --kubeconfig KUBECONFIG --problem abcdef --yes", true},
			} {
				code, stdout, stderr := runPiped(t.Context(), home, strings.Fields("ktriage "+words.Replace(c.line))...)
				output := strings.Join(strings.Fields(stdout+stderr), " ")
				misleads := strings.Contains(output, "ktriage permissions") || strings.Contains(output, "SESSION") || strings.Contains(output, "No problems found")
				if code != ExitUnknown || misleads || (c.explains && !strings.Contains(output, tt.want)) {
					t.Errorf("%s: got exit code %d and\n%s%s\nwant 3 and %q", c.line, code, stdout, stderr, tt.want)
				}
			}
			if got := posted.Load(); got != "lost" {
				t.Errorf("the webhook got access %q, want lost", got)
			}
			if records, _ := os.ReadDir(filepath.Join(home, "ktriage", "healthy")); len(records) > 0 {
				t.Errorf("the run was stored as healthy: %v", records)
			}
		})
	}
}

func TestDoctorLeavesAloneAServerThatAsksForThat(t *testing.T) {
	var requests atomic.Int64
	server := startTLS(t, func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "3600")
		http.Error(w, "Too many requests, please try again later.", http.StatusTooManyRequests)
	})
	code, stdout, stderr := runPiped(t.Context(), t.TempDir(),
		"ktriage", "doctor", "--window", "1s", "--fail-on", "critical", "--kubeconfig", writeKubeconfig(t, server.URL, "token: x"))
	const most = 20 // those in flight when the first refusals arrive, and the health checks
	if got := requests.Load(); code != ExitCritical || got > most || !strings.Contains(stdout, "Retry-After") {
		t.Errorf("got exit code %d after %d requests, want 2 after at most %d:\n%s%s", code, got, most, stdout, stderr)
	}
}
