// Package compat tests that the interface of the newest release still exists, and that
// the files which any release wrote still open. Everything in testdata/COMMIT was produced or
// accepted by that commit and must never be regenerated.
package compat

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/cli"
)

// A release describes the fixtures of a released commit.
type release struct {
	commit    string
	run       string // the name of the run in reports.zip
	stoppedAt int    // the step after whose action the journal ends, or 0 if the plan was finished
	server    string // the API server of its record of a healthy run
	oneNode   bool   // it ran on a kubeadm node, not on three etcd members and an API server
}

var releases = []release{
	{commit: "8ed5b38", run: "20261130T180902.932Z"},                                                    // etcd-defrag
	{commit: "8816147b", run: "20261225T054959.765Z", stoppedAt: 4},                                     // etcd-member-replace
	{commit: "8e99a37a", run: "20261226T190654.298Z"},                                                   // webhook-open
	{commit: "05691949", run: "20261229T061244.588Z", server: "https://127.0.0.1:26443"},                // webhook-open
	{commit: "3e43b2d5", run: "20270101T033106.355Z", server: "https://10.88.0.11:6443", oneNode: true}, // webhook-open
	{commit: "d2ceb72e", run: "20270102T210449.217Z"},
	{commit: "ad59c553", run: "20270105T062149.509Z"},
	{commit: "0af444ad", run: "20270109T030100.400Z"},
}

// newest is the only release with fixtures of its interface, which includes that of the earlier ones.
var newest = releases[len(releases)-1]

// onClusters has the releases that wrote their fixtures on a real cluster. The others ran on a simulated node or API server,
// and so have no recipe's plan and no capture of ktriage watch. The tests of fileedit and objectedit undo the edits of d2ceb72e.
var onClusters = releases[:5]

func (r release) file(name string) string { return "testdata/" + r.commit + "/" + name }

func eachRelease(t *testing.T, test func(*testing.T, release)) { eachOf(t, releases, test) }

func eachOf(t *testing.T, some []release, test func(*testing.T, release)) {
	for _, r := range some {
		t.Run(r.commit, func(t *testing.T) { test(t, r) })
	}
}

// ktriage runs the program, requires the exit code and returns standard output.
func ktriage(t *testing.T, want int, args ...string) string {
	t.Helper()
	return machine{}.ktriage(t, want, args...)
}

// A machine is the environment and the clock of a run.
type machine struct {
	variables map[string]string
	ahead     time.Duration
}

func (m machine) ktriage(t *testing.T, want int, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	got := cli.Main(cli.Invocation{
		Args: append([]string{"ktriage"}, args...), Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr,
		Getenv: func(name string) string { return m.variables[name] }, Now: func() time.Time { return time.Now().Add(m.ahead) },
	})
	if got != want {
		t.Fatalf("ktriage %q: got exit code %d, want %d\n%s%s", args, got, want, &stdout, &stderr)
	}
	return stdout.String()
}

// kubeconfig writes one for a cluster, and returns its path.
func kubeconfig(t *testing.T, cluster map[string]any) string {
	t.Helper()
	const context = "kubernetes-admin@kubernetes" // it identifies the record of a cluster that does not answer
	file := t.TempDir() + "/kubeconfig"
	text := "current-context: " + context + "\ncontexts: [{name: " + context + ", context: {cluster: compat, user: admin}}]\n" +
		"users: [{name: admin, user: {token: compat}}]\nclusters: [{name: compat, cluster: " + encode(t, cluster) + "}]\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func read(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// decode parses JSON or YAML.
func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

// leaves flattens a document into its scalar values, by path.
func leaves(t *testing.T, text string) map[string]any {
	t.Helper()
	out := map[string]any{}
	var walk func(string, any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for k, x := range v {
				walk(path+"/"+k, x)
			}
		case []any:
			for i, x := range v {
				walk(fmt.Sprintf("%s/%d", path, i), x)
			}
		default:
			out[path] = v
		}
	}
	walk("", decode[any](t, text))
	return out
}

// wantWhole requires every value of the old document to be in the new one.
func wantWhole(t *testing.T, old, now string) {
	t.Helper()
	got := leaves(t, now)
	for path, want := range leaves(t, old) {
		if got[path] != want {
			t.Fatalf("%s: got %v, want %v", path, got[path], want)
		}
	}
}
