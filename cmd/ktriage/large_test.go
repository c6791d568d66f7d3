package main

import (
	"archive/tar"
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/report"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// generate writes a file, and returns its path.
func generate(tb testing.TB, name string, write func(io.Writer)) string {
	f := must(os.Create(filepath.Join(tb.TempDir(), name)))
	w := bufio.NewWriter(f)
	write(w)
	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		tb.Fatal(err)
	}
	return f.Name()
}

// podList is kubectl's list of n healthy pods, 30 to a Deployment, and then three broken ones.
func podList(tb testing.TB, format string, n int) string {
	pod, broken := must(os.ReadFile("testdata/pod.yaml")), must(os.ReadFile("testdata/broken-pods.yaml"))
	head, item := "apiVersion: v1\nitems:\n", "- "+strings.ReplaceAll(strings.TrimSpace(string(pod)), "\n", "\n  ")+"\n"
	tail := string(broken) + "kind: List\nmetadata: {}\n"
	if format == "json" {
		indented := func(y []byte) string {
			return string(must(json.MarshalIndent(json.RawMessage(must(yaml.YAMLToJSON(y))), "", "  ")))
		}
		head, item = "{\n\"apiVersion\": \"v1\",\n\"items\": [\n", indented(pod)+",\n"
		tail = indented(broken)[len("[\n"):] + ",\n\"kind\": \"List\",\n\"metadata\": {}\n}\n"
	}
	item = strings.NewReplacer("xTEAM", "x%[1]d", "xAPP", "x%[2]d", "xPOD", "x%04[3]x", "xNODE", "x%[4]d", "xUID", "x%016[5]x%016[6]x").Replace(item)
	r := rand.New(rand.NewPCG(1, 2))
	return generate(tb, "pods."+format, func(w io.Writer) {
		io.WriteString(w, head)
		for i := range n {
			fmt.Fprintf(w, item, i/300, i/30, uint16(i), r.IntN(5000), r.Uint64(), r.Uint64())
		}
		io.WriteString(w, tail)
	})
}

// manyFiles is an archive of n files of one line, most of them errors.
func manyFiles(tb testing.TB, n int) string {
	files := [...]struct{ name, line string }{
		{"kube-scheduler", `E0304 10:00:00.000000       1 leaderelection.go:332] error retrieving resource lock kube-system/kube-scheduler: ` +
			`Get "https://10.0.0.1:6443/x": dial tcp 10.0.0.1:6443: connect: connection refused`},
		{"etcd", `{"level":"warn","ts":"2026-03-04T10:00:00Z","caller":"wal/wal.go:1","msg":"slow fdatasync","took":"2s"}`},
		{"app", `I0304 10:00:00.000000       1 main.go:1] started`},
		{"kube-controller-manager", `F0304 10:00:00.000000       1 server.go:1] leaderelection lost`},
		{"rule", `{"summary":"dial tcp 10.0.0.1:6443: connect: connection refused"}`},
		{"notes", `no known format`},
	}
	return generate(tb, "logs.tar", func(w io.Writer) {
		t := tar.NewWriter(w)
		defer t.Close() // an error comes again when the file is flushed
		for i := range n {
			f := files[i%len(files)]
			t.WriteHeader(&tar.Header{Name: fmt.Sprintf("n%d/%s-%d.log", i/100, f.name, i), Size: int64(len(f.line) + 1)})
			fmt.Fprintln(t, f.line)
		}
	})
}

// execute runs a program that may exit with any of doctor's codes.
func execute(tb testing.TB, stdout io.Writer, program string, args ...string) *os.ProcessState {
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "HOME="+tb.TempDir(), "KUBECONFIG="), stdout, &stderr
	if err := cmd.Run(); err != nil && (cmd.ProcessState == nil || cmd.ProcessState.ExitCode() > 3 || !cmd.ProcessState.Exited()) {
		tb.Fatalf("%s: %v\n%s", program, err, &stderr)
	}
	return cmd.ProcessState
}

func diagnose(t *testing.T, file string, flags ...string) (r report.Report) {
	var out bytes.Buffer
	execute(t, &out, "ktriage", append([]string{"doctor", "-o", "json", "--from", file}, flags...)...)
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

func problems(r report.Report) (out []string) {
	for _, p := range r.Problems {
		out = append(out, fmt.Sprint(p.Status, " ", p.Check, " ", p.Target))
	}
	return out
}

func TestALongListHasTheDiagnosisOfAShortOne(t *testing.T) {
	for _, format := range []string{"yaml", "json"} {
		t.Run(format, func(t *testing.T) {
			want := problems(diagnose(t, podList(t, format, 1)))
			for _, check := range []string{"scheduler-down", "scheduler-unschedulable-pods", "coredns"} {
				if !strings.Contains(strings.Join(want, "\n"), check) {
					t.Errorf("the short list has no problem of %s: %q", check, want)
				}
			}
			file := podList(t, format, 1000)
			got := diagnose(t, file, "--timeout", "9s") // less than --window
			if diff := cmp.Diff(want, problems(got)); diff != "" {
				t.Errorf("(-short +long):\n%s", diff)
			}
			line := 1 + slices.IndexFunc(strings.Split(string(must(os.ReadFile(file))), "\n"), func(l string) bool { return strings.Contains(l, "OOMKilled") })
			if place := fmt.Sprintf("pods.%s:%d", format, line); !bytes.Contains(must(json.Marshal(got)), []byte(place)) {
				t.Errorf("the report does not quote %s", place)
			}
		})
	}
}

func TestFindingsOfManyLogsAreBoundedAndCounted(t *testing.T) {
	const each = 250
	found := slices.DeleteFunc(diagnose(t, manyFiles(t, 6*each)).Findings, func(f report.Finding) bool { return f.Check != "le-lost" })
	if counted := bytes.Count(must(json.Marshal(found)), []byte(`"text":"50 more objects or components with such errors are not listed"`)); len(found) != 200 || counted != 1 {
		t.Errorf("got %d findings, of which %d count the rest; want 200 and 1", len(found), counted)
	}
}
