//go:build kubeadm

package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

var record = flag.String("record", "", "save each capture and its expectation in this `directory`")

var patience = flag.Duration("patience", 4*time.Minute, "how long to repeat a healthy run that finds the host overloaded")

var resume = flag.Bool("resume", false, "leave the cluster of a failed test running, and use one that was left; select one cluster with -run")

// A view is a way to run doctor.
type view struct {
	name   string
	onNode bool
	flags  []string
}

var (
	node        = view{"node", true, nil}
	hostOnly    = view{"host", true, []string{"--node"}}
	workstation = view{"workstation", false, nil}
)

func (v view) machine(lab *kubeadm.Lab) kubeadm.Machine {
	if v.onNode {
		return lab.Nodes[0]
	}
	return lab.Workstation
}

// long skips a test in the short form.
func long(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("run with make test-long")
	}
}

// runLong runs a subtest only in the long form.
func runLong(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		long(t)
		test(t)
	})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// up creates a cluster for one test, beside the default lab's directory. A failed test leaves its logs there.
func up(t testing.TB, o kubeadm.Options) *kubeadm.Lab {
	t.Helper()
	return upIn(t, kubeadm.DefaultDir()+"-test", o)
}

func upIn(t testing.TB, dir string, o kubeadm.Options) *kubeadm.Lab {
	t.Helper()
	if o.Ktriage = os.Getenv("KTRIAGE_BIN"); o.Ktriage == "" {
		t.Fatal("KTRIAGE_BIN does not name the ktriage to test")
	}
	t.Cleanup(func() {
		if *resume && t.Failed() {
			t.Logf("the cluster stays in %s", dir)
			return
		}
		ctx := context.WithoutCancel(t.Context())
		if lab, err := kubeadm.Open(dir); err == nil && t.Failed() {
			logs := filepath.Join(dir+"-logs", t.Name())
			t.Logf("saving logs in %s", logs)
			if err := lab.SaveLogs(ctx, logs); err != nil {
				t.Log(err)
			}
			captures, _ := filepath.Glob(lab.Shared("watch-*/*.tar.gz"))
			for _, file := range append(captures, lab.Shared(reportLog)) {
				name := strings.ReplaceAll(strings.TrimPrefix(file, lab.Shared("")+"/"), "/", "-")
				if err := os.Rename(file, filepath.Join(logs, name)); err != nil {
					t.Log(err)
				}
			}
		}
		must(t, kubeadm.Down(ctx, dir))
	})
	if lab, err := kubeadm.Open(dir); err == nil && *resume {
		return lab
	}
	must(t, kubeadm.Down(t.Context(), dir)) // left by a run that was killed
	lab, err := kubeadm.Up(t.Context(), dir, o, t.Output())
	must(t, err)
	return lab
}

// eachView runs a subtest for each view, all at once: doctor spends its time waiting for the window to pass.
func eachView(t *testing.T, views []view, test func(*testing.T, view)) {
	var wg sync.WaitGroup
	for _, v := range views {
		wg.Go(func() { t.Run(v.name, func(t *testing.T) { test(t, v) }) })
	}
	wg.Wait()
}

func doctor(t *testing.T, lab *kubeadm.Lab, v view) matrix.Report {
	t.Helper()
	flags := slices.Clone(v.flags)
	if *record != "" {
		flags = append(flags, "--record=/shared/"+v.name+".tar.gz")
		must(t, os.RemoveAll(lab.Shared(v.name+".tar.gz")))
	}
	report, err := v.machine(lab).Doctor(t.Context(), flags...)
	must(t, err)
	keep(t, lab, report.String())
	return report
}

// reportLog is the file that a failed test's reports are saved in, beside the logs.
const reportLog = "reports.log"

func keep(t *testing.T, lab *kubeadm.Lab, report string) {
	t.Helper()
	f, err := os.OpenFile(lab.Shared(reportLog), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	must(t, err)
	_, err = fmt.Fprintf(f, "%s %s\n%s\n", time.Now().UTC().Format(time.TimeOnly), t.Name(), report)
	must(t, errors.Join(err, f.Close()))
}

// save keeps the view's latest capture if -record is set.
func save(t *testing.T, lab *kubeadm.Lab, v view, name string, want matrix.Expectation) {
	t.Helper()
	if *record == "" {
		return
	}
	capture, err := os.ReadFile(lab.Shared(v.name + ".tar.gz"))
	must(t, err)
	must(t, os.MkdirAll(*record, 0o755))
	base := filepath.Join(*record, strings.TrimSuffix(name+"-"+v.name, "-node"))
	must(t, os.WriteFile(base+".tar.gz", capture, 0o644))
	must(t, want.Save(base+".json"))
}

// runCommands pastes each read-only command of the report where an operator would: on each node that it names,
// on the first if it names none, or where ktriage ran.
func runCommands(t *testing.T, lab *kubeadm.Lab, v view, report matrix.Report) {
	t.Helper()
	for _, remedy := range report.ReadOnlyRemedies() {
		names := []string{lab.Workstation.Name}
		if remedy.OnNode() && len(remedy.Nodes) > 0 {
			names = remedy.Nodes
		} else if remedy.OnNode() || v.onNode {
			names = []string{lab.Nodes[0].Name}
		}
		for _, name := range names {
			m, err := lab.Machine(name)
			must(t, err)
			t.Logf("%s$ %s", m.Name, remedy.Command)
			if err := remedy.Try(t.Context(), m.Command); err != nil {
				t.Error(err)
			}
		}
	}
}
