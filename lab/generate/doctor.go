package generate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// doctorLimit is far above what a run may take.
const doctorLimit = 3 * time.Minute

// A subject is a build on a lab.
type subject struct {
	Build
	// probes is set if it has doctor --probe, and recalls if it has --last-healthy.
	probes, recalls bool
	// usual has the problems of the healthy cluster, and recent those of the last trial.
	usual, recent map[string]bool
}

func (s *subject) program() string { return "/shared/" + s.ID + "/ktriage" }

// healthyRun is the run on a new cluster, before any change.
const healthyRun Mode = "healthy"

var probeFlag = regexp.MustCompile(`(?m)^\s+--probe\s`)

// installBuilds copies the builds to the lab, and notes what they say of the healthy cluster.
func (b *Bench) installBuilds(ctx context.Context) error {
	b.subjects = nil
	for _, build := range b.Run.Builds {
		s := &subject{Build: build, usual: map[string]bool{}}
		if err := errors.Join(os.MkdirAll(b.lab.Shared(s.ID), 0o755), os.WriteFile(b.lab.Shared(s.ID+"/ktriage"), s.binary, 0o755)); err != nil {
			return err
		}
		if b.Run.ThroughFix || b.Run.Repairs {
			b.subjects = append(b.subjects, s)
			continue
		}
		help, err := b.lab.Nodes[0].Output(ctx, s.program()+" doctor --help")
		if err != nil {
			return err
		}
		s.probes, s.recalls = probeFlag.MatchString(help), strings.Contains(help, "--last-healthy")
		a, err := b.doctor(ctx, s, Change{Label: Label{ID: "healthy/" + filepath.Base(b.Dir)}}, healthyRun, time.Now())
		if err != nil {
			return err
		}
		if a.Error != "" {
			return fmt.Errorf("%s on the healthy cluster: %s", s.Name, a.Error)
		}
		for _, p := range a.Problems {
			s.usual[p.key()] = true
		}
		fmt.Fprintf(b.Log, "%s exits %d on the healthy cluster: %.200q\n", s.Name, a.Exit, a.Headline())
		b.subjects = append(b.subjects, s)
	}
	return nil
}

// doctor runs a build on the first node that was changed, or on the workstation, and saves its report and capture.
func (b *Bench) doctor(ctx context.Context, s *subject, c Change, mode Mode, changed time.Time) (Answer, error) {
	node, err := b.lab.Machine(append(slices.Clone(c.Nodes), b.lab.Nodes[0].Name)[0])
	if err != nil {
		return Answer{}, err
	}
	if mode == Remote {
		node = b.lab.Workstation
	}
	capture := s.ID + "/new-" + string(mode) + ".tar.gz"
	args := []string{"timeout", "--kill-after=10", fmt.Sprint(doctorLimit.Seconds()), s.program(), "doctor", "-o", "json", "--record", "/shared/" + capture}
	kept := func(m Mode) string { return s.ID + "/" + string(m) + ".tar.gz" }
	switch mode {
	case Probing:
		args = append(args, "--probe")
	case Recalling:
		args = append(args, "--from", "/shared/"+kept(Plain), "--baseline", "/shared/"+kept(healthyRun))
	}
	var stdout, stderr bytes.Buffer
	cmd := node.Command(ctx, append(args, b.DoctorFlags...)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	after := time.Since(changed)
	if err := cmd.Run(); cmd.ProcessState == nil {
		return Answer{}, fmt.Errorf("run %s on %s: %w", s.Name, node.Name, err)
	}
	a := ParseAnswer(stdout.Bytes(), cmd.ProcessState.ExitCode())
	if a.Error != "" {
		a.Error += ": " + stderr.String()
	}
	a.After, a.Saved = int(after.Seconds()), filepath.Join(b.Run.dir(b.Run.Dir), fileName(c.ID), s.ID+"-"+string(mode))
	if err := errors.Join(os.MkdirAll(filepath.Dir(a.Saved), 0o755), os.WriteFile(a.Saved+".json", stdout.Bytes(), 0o644)); err != nil {
		return a, err
	}
	err = copyFile(b.lab.Shared(capture), a.Saved+".tar.gz")
	if errors.Is(err, fs.ErrNotExist) { // a run that gives up records nothing
		return a, os.RemoveAll(b.lab.Shared(kept(mode)))
	}
	return a, errors.Join(err, os.Rename(b.lab.Shared(capture), b.lab.Shared(kept(mode))))
}

// markNew marks the problems that the cluster did not have before the trial, and remembers the trial's for the next.
func (s *subject) markNew(answers map[Mode]Answer) {
	now := map[string]bool{}
	for _, a := range answers {
		for i, p := range a.Problems {
			a.Problems[i].New, now[p.key()] = !s.usual[p.key()] && !s.recent[p.key()], true
		}
	}
	s.recent = now
}

// Headline is the first problem, or why there is none.
func (a Answer) Headline() string {
	switch {
	case a.Error != "":
		return a.Error
	case len(a.Problems) == 0:
		return fmt.Sprintf("no problem, exit code %d", a.Exit)
	}
	return a.Problems[0].Target + ": " + a.Problems[0].Summary
}

var notInFileName = regexp.MustCompile(`[^\w.-]+`)

func fileName(id string) string { return notInFileName.ReplaceAllString(id, "_") }

func copyFile(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o644)
}

// record saves the capture of the plain run for the golden files. If its first problem names the change, it also saves
// the expectation that this stays so.
func (t Trial) record(dir string, s Series) error {
	name, a := fileName(t.ID), t.Answers[Plain]
	if s.Layout != kubeadm.Stacked {
		name = s.Layout.String() + "-" + name
	}
	if s.Chronic {
		name = "chronic-and-" + name
	}
	name = filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(dir, 0o755), copyFile(a.Saved+".tar.gz", name+".tar.gz")); err != nil {
		return err
	}
	if !t.Grade(a).First {
		return nil
	}
	first := faults.Problem{Check: regexp.QuoteMeta(a.Problems[0].Check), Target: regexp.QuoteMeta(a.Problems[0].Target)}
	var words []string
	for _, word := range t.Names[0] {
		words = append(words, regexp.QuoteMeta(word))
	}
	switch pattern := "(?i)" + strings.Join(words, "|"); {
	case t.Names[:1].In(a.Problems[0].Summary):
		first.Says = pattern
	case slices.ContainsFunc(a.Problems[0].Origins, t.Names[:1].In):
		first.Origin = pattern
	}
	e := matrix.Expectation{First: []faults.Problem{first}, Doc: t.Doc}
	for _, p := range a.Problems[1:] {
		if !slices.Contains(e.Also, p.Check) {
			e.Also = append(e.Also, p.Check)
		}
	}
	return e.Save(name + ".json")
}
