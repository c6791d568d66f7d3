package reports

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/lab/trial"
)

// fakeLab runs the scripts in a directory, with a kubectl that does nothing.
type fakeLab struct{ processLab }

func (*fakeLab) health(context.Context) error { return nil }

func (l *fakeLab) onNode(ctx context.Context, args ...string) *exec.Cmd {
	cmd, work := l.onWorkstation(ctx, args...), l.workDir()
	cmd.Env = append(cmd.Env, "WORK="+work, "BASH_ENV="+work+"/tools.sh", "PATH="+work+":"+os.Getenv("PATH"))
	return cmd
}

// fakeGrader has a cluster that is fit for the faults that name none.
func fakeGrader(t *testing.T, server string) *Grader {
	l := &fakeLab{processLab{dir: t.TempDir()}}
	for name, content := range map[string]string{
		"tools.sh": string(tools), "kubectl": "#!/bin/sh\n", "ktriage": "#!/bin/sh\necho the report; touch $3; exit 1\n",
		"admin.conf": `{"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
			"clusters": [{"name": "c", "cluster": {"insecure-skip-tls-verify": true, "server": "` + server + `"}}]}`,
	} {
		if err := trial.WriteFile(filepath.Join(l.workDir(), name), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	site := &trial.Site{Dir: filepath.Join(t.TempDir(), "lab"), Log: io.Discard}
	return &Grader{Dir: t.TempDir(), Build: trial.Build{ID: "binary"}, Site: site, lab: l, fit: Fault{}.setup()}
}

// try gives a fault to the grader, and returns whether it saved a result.
func try(ctx context.Context, g *Grader, store *trial.Store[Result], f Fault) (saved bool, err error) {
	save := func(build trial.Build, r Result) error {
		saved = true
		return store.Save(f.Identity(), build.ID, r)
	}
	err = g.Try(ctx, trial.Trial[Fault, Result]{Fault: f, Save: save})
	return saved, err
}

func emptyStore(t *testing.T) *trial.Store[Result] {
	store, err := trial.Open[Result](t.TempDir(), trial.EachBuild)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

func TestReadFaults(t *testing.T) {
	faults, err := ReadFaults("testdata/faults")
	if err != nil || len(faults) != 4 || faults[1].setup() != faults[2].setup() {
		t.Fatalf("want four faults, with those on GKE together; got %v, %v", faults, err)
	}
	const valid = "title: t\nkind: healthy\ncluster: eks\nrun: a\ncheck: b\n"
	for text, want := range map[string]string{
		valid + "nodes: 3":                                 "unknown field",
		valid + "undo: if":                                 "undo: exit status 2",
		valid + "flags: [qps=5]":                           "must have the form",
		strings.Replace(valid, "eks", "kind", 1):           "cluster must be",
		strings.Replace(valid, "healthy", "controller", 1): "needs an answer",
	} {
		dir := t.TempDir()
		if err := trial.WriteFile(filepath.Join(dir, "f.yaml"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadFaults(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestTry(t *testing.T) {
	g := fakeGrader(t, "https://127.0.0.1:1")
	store := emptyStore(t)
	busy := Fault{ID: "busy", Kind: Healthy, Run: "background load touch busy", Check: "test -e busy", Undo: "rm busy"}
	broken := Fault{ID: "broken", Kind: "pending", Run: "false; true", Check: "true"}
	for _, f := range []Fault{busy, broken} {
		if _, err := try(t.Context(), g, store, f); err != nil || g.fit != f.setup() {
			t.Fatalf("%s: error %v, and the cluster is fit for %q", f.ID, err, g.fit)
		}
	}
	saved, _ := filepath.Glob(filepath.Join(g.Dir, "reader/*"))
	if text, _ := os.ReadFile(filepath.Join(g.Dir, "reader", busy.neutralName()+".txt")); string(text) != "the report\n" || len(saved) != 1 {
		t.Errorf("the reader gets %q in %v", text, saved)
	}
	edited := busy
	edited.digest = "other"
	table := Table(store, g.Build, []Fault{busy, broken, edited})
	for _, want := range []string{"| alarm | " + busy.neutralName() + " | 1 |", "| not reproduced |", "| not tried |"} {
		if !strings.Contains(table, want) {
			t.Errorf("no %q in\n%s", want, table)
		}
	}
}

func TestInterruptStopsBackgroundAndSavesNothing(t *testing.T) {
	g := fakeGrader(t, "https://127.0.0.1:1")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	f := Fault{ID: "f", Run: `background load bash -c 'trap "touch stopped" TERM; sleep 60'; sleep 60`}
	if saved, err := try(ctx, g, emptyStore(t), f); err == nil || saved {
		t.Errorf("error %v, saved %t", err, saved)
	}
	if err := g.await(t.Context(), 10*time.Second, "the process to stop", "test -e stopped"); err != nil {
		t.Error(err)
	}
}

func TestProxyDelaysRequests(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	l := fakeGrader(t, server.URL).lab
	if err := writeKubeconfig(t.Context(), l, true); err != nil {
		t.Fatal(err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(l.workDir(), "config"))
	if err != nil {
		t.Fatal(err)
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	response, err := client.Get(config.Host)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if took := time.Since(start); took < 2*proxyDelay {
		t.Errorf("a handshake and a request took only %s", took)
	}
}
