package cli

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/session"
)

// A stoppingWriter ends watch and serve once they have reported their first run.
type stoppingWriter struct {
	mu   sync.Mutex
	text strings.Builder
	stop func()
}

var firstRunNote = regexp.MustCompile(`^ktriage: (watching |\w+: \d+ problem)`)

func (w *stoppingWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if firstRunNote.Match(b) {
		w.stop()
	}
	return w.text.Write(b)
}

func runPiped(ctx context.Context, home string, args ...string) (code int, stdout, stderr string) {
	ctx, stop := context.WithTimeout(ctx, 2*time.Minute)
	defer stop()
	var out strings.Builder
	notes := stoppingWriter{stop: stop}
	env := map[string]string{"HOME": home, "XDG_STATE_HOME": home, "KTRIAGE_STATE_DIR": home}
	code = execute(ctx, Invocation{
		Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &notes, Now: time.Now,
		Getenv: func(name string) string { return env[name] },
	})
	return code, out.String(), notes.text.String()
}

// rejectingServer takes the token "expired" for invalid, and every other client for anonymous.
func rejectingServer(t *testing.T) *httptest.Server {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Header.Get("Authorization") == "Bearer expired":
			http.Error(w, `{"kind":"Status","message":"Unauthorized"}`, http.StatusUnauthorized)
		case r.URL.Path == "/readyz" || r.URL.Path == "/livez":
			fmt.Fprint(w, "[+]ping ok\n")
		default:
			http.Error(w, `{"kind":"Status","message":"forbidden: User \"system:anonymous\" cannot get path"}`, http.StatusForbidden)
		}
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

// clusterCommands have their exit codes without a kubeconfig, after a failed login, with an unreachable server, and behind a login page.
var clusterCommands = []struct {
	line      string
	codes     [4]int
	diagnoses bool // an unreachable server is its result
	prints    bool // it may have output in spite of the error
	warns     bool // the failure is a warning whatever the exit code; otherwise only with exit code 0
}{
	{line: "doctor --window 1s", codes: [4]int{3, 3, 2, 3}, diagnoses: true},
	{line: "doctor --window 1s -o json", codes: [4]int{3, 3, 2, 3}, diagnoses: true, prints: true},
	{line: "capture --window 1s -o DIR/c.tar.gz", codes: [4]int{3, 3, 0, 3}, diagnoses: true, warns: true},
	{line: "report --window 1s --dir DIR", codes: [4]int{3, 3, 2, 3}, diagnoses: true, prints: true, warns: true},
	{line: "watch --window 1s --dir DIR", codes: [4]int{3, 3, 2, 3}, diagnoses: true, warns: true},
	{line: "serve --window 1s --listen 127.0.0.1:0", diagnoses: true},
	{line: "accept --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "fix", codes: [4]int{3, 3, 2, 3}, diagnoses: true},
	{line: "vitals --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "top --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "load --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "pending", codes: [4]int{3, 3, 3, 3}},
	{line: "pending -o json", codes: [4]int{3, 3, 3, 3}, prints: true},
	{line: "pending shop/web", codes: [4]int{3, 3, 3, 3}},
	{line: "certs", codes: [4]int{3, 0, 3, 3}, prints: true},
	{line: "permissions --check", codes: [4]int{3, 3, 3, 3}},
	{line: "etcd status", codes: [4]int{3, 3, 3, 3}},
	{line: "etcd top --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "etcd perf --window 1s", codes: [4]int{3, 3, 3, 3}},
	{line: "etcd perf --window 1s --load s", codes: [4]int{3, 3, 3, 3}},
	{line: "etcd defrag", codes: [4]int{4, 4, 4, 4}},
	{line: "etcd compact", codes: [4]int{4, 4, 4, 4}},
	{line: "etcd snapshot DIR/etcd.db", codes: [4]int{4, 4, 4, 4}},
	{line: "plan etcd-defrag", codes: [4]int{4, 4, 4, 4}},
	{line: "fix events-prune", codes: [4]int{4, 4, 4, 4}},
	{line: "apply DIR/plan.json", codes: [4]int{4, 4, 4, 4}},
	{line: "fix object node/a --set spec.unschedulable=false", codes: [4]int{4, 4, 4, 4}},
	{line: "fix revert", codes: [4]int{4, 4, 4, 4}},
	{line: "fix nodes a b --remove spec.unschedulable", codes: [4]int{4, 4, 4, 4}},
	{line: "fix restart-workload deployment/web", codes: [4]int{4, 4, 4, 4}},
	{line: "fix evict web-1", codes: [4]int{4, 4, 4, 4}},
	{line: "fix prune jobs --prefix a", codes: [4]int{4, 4, 4, 4}},
	{line: "fix helm-history", codes: [4]int{4, 4, 4, 4}},
	{line: "fix retry-workloads", codes: [4]int{4, 4, 4, 4}},
	{line: "fix kubelet-certificate", codes: [4]int{4, 4, 4, 4}},
	{line: "fix ca-bundle guard -n shop", codes: [4]int{4, 4, 4, 4}},
	{line: "fix finalizers example.com/cleanup -n shop", codes: [4]int{4, 4, 4, 4}},
	{line: "fix rbac-defaults", codes: [4]int{4, 4, 4, 4}},
	{line: "fix throttle app --verbs list --resource pods", codes: [4]int{4, 4, 4, 4}},
}

func TestEveryCommandFailsAlike(t *testing.T) {
	tier.Need(t, tier.Slow)
	missing := filepath.Join(t.TempDir(), "config")
	t.Setenv("KUBECONFIG", missing)
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	up, down := rejectingServer(t), rejectingServer(t)
	down.Close()
	proxy := impostor(t, http.StatusOK, "text/html", loginPage)
	asWarning := strings.NewReplacer("Error: ", "Warning: ", "\n       ", "\n         ")
	cannotLogIn := "Error: cannot log in to the API server at " + up.URL + "\n       "
	for _, failure := range []struct {
		kind               access.Kind
		server, user, want string
	}{
		{access.Unreachable, down.URL, "token: x", "Error: cannot reach the API server at " + down.URL + "\n       connection refused\nHint: check the address"},
		{access.NotAPIServer, proxy.URL, "token: x", "Error: cannot reach the API server at " + proxy.URL + "\n       something at " + proxy.Listener.Addr().String() +
			" answered with an HTML page and status 200, probably a proxy's login page\nHint: log in to the proxy again"},
		{access.NoKubeconfig, "", "", "Error: no kubeconfig found in " + missing + "\nHint: pass --kubeconfig FILE, or try the demo: ktriage doctor --from demo\n"},
		{access.LoginFailed, up.URL, "token: expired", cannotLogIn + "it rejects the kubeconfig's credentials (401 Unauthorized)\nHint: log in again"},
		{access.LoginFailed, up.URL, "token: x", cannotLogIn + "it treats this client as system:anonymous\nHint: log in again"},
		{access.LoginFailed, up.URL, `exec: {apiVersion: client.authentication.k8s.io/v1, command: "false", interactiveMode: Never}`,
			cannotLogIn + "the credential plugin failed: executable false failed with exit code 1\nHint: check the credential plugin"},
	} {
		var running sync.WaitGroup
		for _, command := range clusterCommands {
			dir := t.TempDir()
			writeFreshPlan(t, dir)
			args := strings.Fields("ktriage " + strings.ReplaceAll(command.line, "DIR", dir))
			if failure.server != "" {
				args = append(args, "--kubeconfig", writeKubeconfig(t, failure.server, failure.user))
			}
			running.Go(func() {
				code, stdout, stderr := runPiped(t.Context(), dir, args...)
				want, label, wantErrors := failure.want, "Error:", 1
				if command.warns || command.codes[failure.kind] == 0 {
					want, label, wantErrors = asWarning.Replace(want), "Warning:", 0
				}
				isRight := strings.Count(stderr, label) == 1 && strings.Count(stderr, "Error:") == wantErrors &&
					strings.Contains(stderr, want) && (command.prints || stdout == "")
				if command.diagnoses && failure.kind == access.Unreachable {
					isRight = !strings.Contains(stderr, "Error:") && !strings.Contains(stderr, "Warning:") &&
						strings.Contains(strings.ToLower(stdout+stderr), "critical")
				}
				lacksDocument := slices.Contains(args, "json") && !json.Valid([]byte(stdout))
				if !isRight || lacksDocument || code != command.codes[failure.kind] || strings.ContainsAny(stderr, "\r\x1b") {
					t.Errorf("%s: got exit code %d and\n%.300s%s\nwant %d and\n%s", command.line, code, stdout, stderr, command.codes[failure.kind], want)
				}
			})
		}
		running.Wait()
	}
}

// writeFreshPlan copies a stored plan with the current time, so that apply gets as far as the cluster.
func writeFreshPlan(t *testing.T, dir string) {
	var plan remediate.Plan
	stored, err := os.ReadFile("../dev/compat/testdata/3e43b2d5/plan.json")
	if err := errors.Join(err, json.Unmarshal(stored, &plan)); err != nil {
		t.Fatal(err)
	}
	plan.Created, plan.Digest = time.Now().UTC(), ""
	unsealed, _ := json.Marshal(&plan) // the next call reports an error
	plan.Digest = fmt.Sprintf("%x", sha256.Sum256(unsealed))
	if err := session.SavePlan(filepath.Join(dir, "plan.json"), &plan); err != nil {
		t.Fatal(err)
	}
}

func writeKubeconfig(t *testing.T, server, user string) string {
	const format = `{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}],
 clusters: [{name: a, cluster: {server: %q, insecure-skip-tls-verify: true}}], users: [{name: a, user: {%s}}]}`
	file := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(file, fmt.Appendf([]byte("---\n"), format, server, user), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEveryCommandIsTestedForFailure(t *testing.T) {
	// These start from local files, and work without the API server.
	covered := []string{
		"config view", "etcd restore-runbook", "fix manifest", "fix kubeconfig", "fix kubelet-config", "fix undo",
		"fix component-config", "fix service", "fix admin-certificate", "fix etcd-restore",
		"fix cni", "fix credentials", "fix unit",
	}
	for _, command := range clusterCommands {
		covered = append(covered, command.line)
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		runsIt := func(line string) bool { return strings.HasPrefix("ktriage "+line, cmd.CommandPath()) }
		// All recipes share their code for the connection.
		if cmd.Flags().Lookup("kubeconfig") != nil && !isRecipe(cmd) && !slices.ContainsFunc(covered, runsIt) {
			t.Errorf("clusterCommands lacks %s", cmd.CommandPath())
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(Commands())
}

func TestTheFarEndOfSSHWritesErrorsAsNotes(t *testing.T) {
	_, _, got := runPiped(t.Context(), t.TempDir(), "ktriage", "capture", "--ssh-peer")
	if want := "ktriage: no file to write to\nktriage: hint: ktriage capture -o FILE.tar.gz\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
