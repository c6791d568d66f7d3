package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// A throttlingAPI is an API server with one counter of trouble, one ConfigMap and Events, and a webhook receiver.
type throttlingAPI struct {
	url     string
	started time.Time

	mu        sync.Mutex
	rejected  int
	blind     bool // it serves no metrics
	failReads int  // of the ConfigMap
	locksOut  bool
	configMap []byte
	answer    http.HandlerFunc // if set, of requests for ConfigMaps
	events    int
	messages  []deliver.Payload
}

func newThrottlingAPI(t *testing.T) *throttlingAPI {
	api := &throttlingAPI{started: time.Now().Add(-30 * 24 * time.Hour)}
	s := httptest.NewServer(api)
	t.Cleanup(s.Close)
	api.url = s.URL
	return api
}

func (api *throttlingAPI) locked(f func()) {
	api.mu.Lock()
	defer api.mu.Unlock()
	f()
}

func (api *throttlingAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Audit-Id", "1")
	if api.answer != nil && strings.Contains(r.URL.Path, "/ops/configmaps") {
		api.answer(w, r)
		return
	}
	api.mu.Lock()
	defer api.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	const configMap = "/api/v1/namespaces/ops/configmaps/report"
	switch call := r.Method + " " + r.URL.Path; {
	case api.locksOut && call != "POST /hook":
		w.WriteHeader(http.StatusUnauthorized)
	case call == "GET /version":
		fmt.Fprint(w, `{"major": "1", "minor": "34", "gitVersion": "v1.34.1"}`)
	case call == "GET /metrics" && !api.blind:
		fmt.Fprintf(w, `process_start_time_seconds %d
apiserver_request_total{code="200",verb="GET",resource="pods"} 1000
apiserver_current_inflight_requests{request_kind="readOnly"} 1
apiserver_flowcontrol_current_limit_seats{priority_level="workload-low"} 100
apiserver_flowcontrol_dispatched_requests_total{priority_level="workload-low",flow_schema="service-accounts"} 1000
apiserver_flowcontrol_rejected_requests_total{priority_level="workload-low",flow_schema="service-accounts",reason="queue-full"} %d
`, api.started.Unix(), api.rejected)
	case call == "GET "+configMap && api.failReads > 0:
		api.failReads--
		http.Error(w, "starting", http.StatusServiceUnavailable)
	case call == "GET "+configMap && api.configMap != nil:
		w.Write(api.configMap)
	case call == "PUT "+configMap, call == "POST /api/v1/namespaces/ops/configmaps" && api.configMap == nil:
		api.configMap = []byte(strings.Replace(string(body), `"metadata":{`, `"metadata":{"resourceVersion":"1",`, 1))
	case call == "POST /api/v1/namespaces/kube-system/events":
		api.events++
	case call == "POST /hook":
		var p deliver.Payload
		if json.Unmarshal(body, &p) == nil && (len(p.Episodes) > 0 || p.Access != "") {
			api.messages = append(api.messages, p)
		}
	default:
		http.NotFound(w, r)
	}
}

func (api *throttlingAPI) flags(more ...string) []string {
	return slices.Concat([]string{"--server", api.url, "--only", "apf-requests-rejected", "--window", "1s"}, more)
}

func TestAnEpisodeBetweenReportsIsSentOnce(t *testing.T) {
	const fresh, episode = "not continuing from a previous run", "1 episode between runs"
	type step struct {
		change func(*throttlingAPI)
		says   string // one of the two, or neither
	}
	quiet := func(api *throttlingAPI) { api.blind = false }
	burst := func(api *throttlingAPI) { api.rejected += 500 }
	blind := func(api *throttlingAPI) { api.blind = true }
	for name, steps := range map[string][]step{
		"and not again after a blind run": {{quiet, fresh}, {burst, episode}, {quiet, ""}, {blind, ""}, {quiet, ""}},
		"during a blind run":              {{quiet, fresh}, {func(api *throttlingAPI) { blind(api); burst(api) }, ""}, {quiet, episode}, {quiet, ""}},
		"the ConfigMap is unavailable when a run starts": {
			{quiet, fresh}, {func(api *throttlingAPI) { burst(api); api.failReads = 1 }, fresh}, {quiet, episode}, {quiet, ""}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api, getenv := newThrottlingAPI(t), homeIn(t.TempDir())
			for i, s := range steps {
				api.locked(func() { s.change(api) })
				var out, errs strings.Builder
				code := execute(t.Context(), Invocation{
					Args:  append([]string{"ktriage", "report"}, api.flags("--to-configmap", "ops/report", "--events", "--webhook", api.url+"/hook")...),
					Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: getenv, Now: time.Now,
				})
				if code != ExitOK || strings.Contains(out.String(), episode) != (s.says == episode) ||
					strings.Contains(errs.String(), fresh) != (s.says == fresh) {
					t.Errorf("run %d exits %d, want it to say %q:\n%s", i+1, code, s.says, &errs)
				}
			}
			api.locked(func() {
				if api.events != 1 || len(api.messages) != 1 || !strings.Contains(api.messages[0].Text, "APF rejecting") {
					t.Errorf("got %d Events and the messages %+v", api.events, api.messages)
				}
			})
		})
	}
}

func TestServeLeavesNoGap(t *testing.T) {
	for configMap, storage := range map[string][]string{"": {"--dir", t.TempDir()}, "ops/report": nil} {
		api := newThrottlingAPI(t)
		_, lines, end := servedWithState(t, configMap, api.flags(append(storage, "--interval", "1100ms")...)...)
		for runs := 0; runs < 2 && lines.Scan(); {
			if strings.Contains(lines.Text(), "0 problems") {
				runs++
			} else if runs > 0 {
				t.Errorf("%s: the second run says %s", storage, lines.Text())
			}
		}
		end()
		api.locked(func() { api.rejected += 500 })
		url, lines, end := servedWithState(t, configMap, api.flags(storage...)...)
		if !lines.Scan() || !strings.Contains(lines.Text(), "1 episode between runs") {
			t.Errorf("%s: after a restart it says %s", storage, lines.Text())
		}
		if _, body := fetched(t, url+"metrics"); !strings.Contains(body, `ktriage_problem_last_seen_timestamp_seconds{check="apf-requests-rejected"`) {
			t.Errorf("%s: the metrics lack the episode:\n%s", storage, body)
		}
		end()
	}
}

func homeIn(dir string) func(string) string {
	return func(name string) string { return map[string]string{"HOME": dir}[name] }
}

func stateIn(configMap string) func(string) string {
	return func(name string) string { return map[string]string{"KTRIAGE_STATE_CONFIGMAP": configMap}[name] }
}

func doctorWithState(t *testing.T, configMap string, args ...string) (code int, stdout, stderr string) {
	var out, errs strings.Builder
	code = execute(t.Context(), Invocation{Args: append([]string{"ktriage", "doctor", "-o", "json"}, args...),
		Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: stateIn(configMap), Now: time.Now})
	return code, out.String(), errs.String()
}

func TestDoctorContinuesFromTheStateConfigMap(t *testing.T) {
	t.Parallel()
	api, kubeconfig := newThrottlingAPI(t), filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(kubeconfig, fmt.Appendf(nil, `{"current-context": "a", "clusters": [{"name": "c", "cluster": {"server": %q}}],
		"contexts": [{"name": "a", "context": {"cluster": "c", "namespace": "ops"}}]}`, api.url), 0o600); err != nil {
		t.Fatal(err)
	}
	flags := append(api.flags()[2:], "--kubeconfig", kubeconfig)
	doctorWithState(t, "", flags...)
	doctorWithState(t, "report", append(flags, "--from", "demo")...)
	doctorWithState(t, "report", append(flags, "--all-contexts")...)
	const fresh = "no report is stored yet"
	if code, out, errs := doctorWithState(t, "report", flags...); code != ExitOK || !strings.Contains(out, fresh) || !strings.Contains(errs, fresh) {
		t.Errorf("the first run exits %d: %s", code, errs)
	}
	api.locked(func() { api.rejected += 500 })
	if code, out, errs := doctorWithState(t, "ops/report", flags...); code != ExitOK || !strings.Contains(out, "APF rejected 500 requests") || errs != "" {
		t.Errorf("the second run exits %d: %s\n%s", code, errs, out)
	}
	for _, bad := range []string{"/a", "a/", "a/b/c", "Not a name"} {
		if code, _, errs := doctorWithState(t, bad, flags...); code != ExitUsage || !strings.Contains(errs, "KTRIAGE_STATE_CONFIGMAP") {
			t.Errorf("%q exits %d: %s", bad, code, errs)
		}
	}
}

func TestAnUnusableStateConfigMapIsOneNote(t *testing.T) {
	t.Parallel()
	const grant = "permissions --to-configmap ops/report"
	for name, tc := range map[string]struct {
		answer http.HandlerFunc
		remedy string
	}{
		"forbidden": {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }, grant},
		"read-only": {func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(map[string]int{"GET": http.StatusNotFound, "POST": http.StatusForbidden}[r.Method])
		}, grant},
		"foreign": {func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet {
				t.Errorf("%s of a foreign ConfigMap", r.Method)
			}
			fmt.Fprint(w, `{"metadata": {"name": "report"}}`)
		}, "name another"},
		"no answer": {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, "check the connection"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := newThrottlingAPI(t)
			api.answer = tc.answer
			code, out, errs := doctorWithState(t, "ops/report", api.flags()...)
			if code != ExitOK || !json.Valid([]byte(out)) || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, tc.remedy) {
				t.Errorf("exits %d: %s", code, errs)
			}
		})
	}
}

func TestAReportIsDeliveredWhetherOrNotItsCaptureCanBeWritten(t *testing.T) {
	for capture, isWritable := range map[string]bool{"run.tar.gz": true, "missing/run.tar.gz": false} {
		api, file := newThrottlingAPI(t), filepath.Join(t.TempDir(), capture)
		var out, errs strings.Builder
		code := execute(t.Context(), Invocation{
			Args:  append([]string{"ktriage", "report"}, api.flags("--to-configmap", "ops/report", "--record", file)...),
			Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" }, Now: time.Now,
		})
		_, err := os.Stat(file)
		if code != ExitOK || api.configMap == nil || (err == nil) != isWritable || strings.Contains(errs.String(), "write capture") == isWritable {
			t.Errorf("%s: exit code %d, and the capture has the error %v:\n%s", capture, code, err, &errs)
		}
	}
}

func TestALockOutIsAnnouncedOnceWithOnlyAConfigMap(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	for name, tc := range map[string]struct {
		home func() string
		want []deliver.Access // of each run; the third and the fourth are locked out
	}{
		"from a machine with a state directory": {func() string { return home }, []deliver.Access{"", "", "lost", "", "restored", ""}},
		"from a new pod each time":              {t.TempDir, []deliver.Access{"", "", "lost", "lost again", "resumed", ""}},
	} {
		api, known := newThrottlingAPI(t), map[string]bool{}
		morning := time.Until(time.Now().Truncate(24 * time.Hour).Add(30 * time.Hour))
		for i, want := range tc.want {
			api.locked(func() { api.locksOut, api.messages = i == 2 || i == 3, nil })
			var errs strings.Builder
			execute(t.Context(), Invocation{
				Args:  append([]string{"ktriage", "report"}, api.flags("--only", "nodes", "--to-configmap", "ops/report", "--webhook", api.url+"/hook")...),
				Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: &errs, Getenv: homeIn(tc.home()),
				Now: func() time.Time { return time.Now().Add(morning + time.Duration(i)*15*time.Minute) },
			})
			api.locked(func() {
				var got deliver.Access
				for _, m := range api.messages {
					if got += m.Access; known[m.Key] {
						got += " again"
					}
					known[m.Key] = true
				}
				if got != want {
					t.Errorf("%s: run %d announces %q, want %q:\n%s", name, i+1, got, want, &errs)
				}
			})
		}
	}
}

func TestAConfigMapKeepsTheReportOfItsOwnCluster(t *testing.T) {
	t.Parallel()
	api := newThrottlingAPI(t)
	own, other := api.flags(), []string{"--server", api.url, "--from", "demo"}
	for i, args := range [][]string{own, other, own, other} {
		execute(t.Context(), Invocation{
			Args:  append([]string{"ktriage", "report", "--to-configmap", "ops/report", "--events"}, args...),
			Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard, Getenv: homeIn(t.TempDir()), Now: time.Now,
		})
		api.locked(func() {
			if !strings.Contains(string(api.configMap), `"status":"ok"`) || api.events != min(i, 1) {
				t.Errorf("run %d: got %d Events, want %d and the status ok", i+1, api.events, min(i, 1))
			}
		})
	}
}
