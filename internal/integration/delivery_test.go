package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
)

func TestOnlyAForbiddenDeliverySuggestsPermissions(t *testing.T) {
	for status, want := range map[int]bool{http.StatusForbidden: true, http.StatusBadRequest: false} {
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"message": "line 403: rejected"}`, status)
		}))
		t.Cleanup(api.Close)
		for _, to := range []string{"--to-configmap=ops/report", "--openreports"} {
			code, _, stderr := invoke("report", "--from", "demo", "--only", "etcd", "--server", api.URL, to)
			if code != cli.ExitNotDelivered || strings.Contains(stderr, "ktriage permissions") != want {
				t.Errorf("%s, HTTP %d: exit code %d:\n%s", to, status, code, stderr)
			}
		}
	}
}

// announcer returns a function that runs ktriage report, and returns its exit code and the chat message, if it sent one.
func announcer(t *testing.T) func(args ...string) (int, string) {
	messages := make(chan string, 1)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var payload struct{ Text string }
		if err := json.NewDecoder(r.Body).Decode(&payload); err != nil {
			t.Error(err)
		}
		messages <- payload.Text
	}))
	t.Cleanup(hook.Close)
	dir := t.TempDir()
	return func(args ...string) (int, string) {
		code, _, _ := invoke(append([]string{"report", "--dir", dir, "--webhook", hook.URL}, args...)...)
		if len(messages) == 0 {
			return code, ""
		}
		return code, <-messages
	}
}

func TestARunThatCannotCheckTheClusterSaysSoOnce(t *testing.T) {
	t.Parallel()
	var status atomic.Int32
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Audit-Id", "1") // as an API server does
		w.Header().Set("Content-Type", "application/json")
		if status.Load() == http.StatusOK && r.URL.Path == "/api/v1/nodes" {
			fmt.Fprint(w, `{"kind": "NodeList", "apiVersion": "v1", "items": []}`)
			return
		}
		w.WriteHeader(max(int(status.Load()), http.StatusUnauthorized))
	}))
	t.Cleanup(api.Close)
	announce, live := announcer(t), []string{"--server", api.URL, "--only", "nodes", "--window", "1s"}
	for i, run := range []struct {
		status int32
		args   []string
		code   int
		want   string
	}{
		{http.StatusOK, live, cli.ExitOK, "nothing new"},
		{http.StatusUnauthorized, live, cli.ExitUnknown, "the cluster cannot be checked"},
		{http.StatusForbidden, append(live, "--fail-on=never"), cli.ExitUnknown, ""},
		{http.StatusOK, live, cli.ExitOK, "the cluster can be checked again"},
		{http.StatusOK, live, cli.ExitOK, ""},
		{http.StatusOK, []string{"--kubeconfig", "deleted"}, cli.ExitUsage, "the cluster cannot be checked"},
		{http.StatusOK, []string{"--kubeconfig", "deleted"}, cli.ExitUsage, ""},
	} {
		status.Store(run.status)
		code, message := announce(run.args...)
		if code != run.code || !strings.Contains(message, run.want) || (message == "") != (run.want == "") {
			t.Errorf("run %d: got exit code %d and %q, want %d and %q", i, code, message, run.code, run.want)
		}
		if message != "" && !strings.Contains(message, api.Listener.Addr().String()) {
			t.Errorf("run %d does not name the cluster: %s", i, message)
		}
	}
}

func TestWorkThatNewlyFailsIsAnnouncedAndEndsAnAcceptance(t *testing.T) {
	t.Parallel()
	slow, rejecting := recordingsDir+"webhook-slow.tar.gz", recordingsDir+"webhook-too-slow.tar.gz"
	announce := announcer(t)
	announce(slow)
	if _, message := announce(rejecting); !strings.Contains(message, "WORSE") {
		t.Errorf("the webhook has begun to reject pods, and the message is %q", message)
	}
	config := filepath.Join(t.TempDir(), "ktriage.yaml")
	if err := os.WriteFile(config, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	invoke("accept", "shop/guard", "--from", slow, "--config", config, "--reason", "it is slow", "--expires", "never")
	written, _ := os.ReadFile(config)
	for _, entry := range []string{string(written), strings.Replace(string(written), "  work: continues\n", "", 1)} { // as older releases wrote it
		if err := os.WriteFile(config, []byte(entry), 0o600); err != nil {
			t.Fatal(err)
		}
		for capture, want := range map[string]string{slow: "Ignored ValidatingWebhookConfiguration guard: a request", rejecting: "does not apply"} {
			if _, out, _ := invoke("doctor", capture, "--config", config); !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
				t.Errorf("%s with\n%s\nlacks %q:\n%s", capture, entry, want, out)
			}
		}
	}
}

func TestACriticalHeadlineSetsTheExitCode(t *testing.T) {
	t.Parallel()
	for command, capture := range map[string]string{
		"etcd status": "etcd-nospace", "vitals": "etcd-nospace", "top --once": "etcd-nospace",
		"doctor deploy/coredns -n kube-system": "chronic/corefile-without-kubernetes",
	} {
		code, out, _ := invoke(append(strings.Fields(command), "--from", recordingsDir+capture+".tar.gz")...)
		if code != cli.ExitCritical || !strings.HasPrefix(out, "CRITICAL") {
			t.Errorf("%s on %s: exit code %d:\n%s", command, capture, code, out)
		}
	}
	if _, out, _ := invoke("etcd", "status", "--from", "demo"); !strings.HasPrefix(out, "WARNING  etcd on cp-1: slow disk") {
		t.Errorf("etcd status does not name the slow disk:\n%s", out)
	}
}

func TestAllNamespacesOfPendingPodsAreCounted(t *testing.T) {
	t.Parallel()
	var pods strings.Builder
	for i := range 120 {
		pods.WriteString(waitingPods(1, "web", noCPU, time.Hour, fmt.Sprint("team-", i)))
	}
	args, remove := incident{files: []inputFile{{"pods.yaml", pods.String()}}}.write(t)
	defer remove()
	if _, out, _ := invoke("doctor", args[0]); !strings.Contains(out, "120 pods in 120 namespaces") {
		t.Errorf("got:\n%s", out)
	}
}

func TestEtcdIsNotBlamedForTheCertificateOfItsClient(t *testing.T) {
	t.Parallel()
	_, out, _ := invoke("doctor", recordingsDir+"node/node-etcd-cert-expired.tar.gz")
	if words := strings.Join(strings.Fields(out), " "); !strings.Contains(words, "etcd 1 up a connection has an expired certificate") || strings.Contains(words, "has a problem") {
		t.Errorf("got:\n%s", out)
	}
}

func TestADeletedDefaultKubeconfigIsAnnounced(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "deleted"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	announce := announcer(t)
	announce(recordingsDir + "fresh.tar.gz")
	if code, message := announce("--window", "1s"); code != cli.ExitUnknown || !strings.Contains(message, "6443`: the cluster cannot be checked") {
		t.Errorf("got exit code %d and %q", code, message)
	}
	if code, message := announce("--window", "1s"); code != cli.ExitUnknown || message != "" {
		t.Errorf("the next run: got exit code %d and %q", code, message)
	}
}
