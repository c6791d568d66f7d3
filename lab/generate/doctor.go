package generate

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

// A subject is a build on a lab.
type subject struct {
	trial.Build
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
	for _, build := range b.Plan.Builds {
		s := &subject{Build: build, usual: map[string]bool{}}
		if err := trial.WriteFile(b.lab.Shared(s.ID+"/ktriage"), s.Binary, 0o755); err != nil {
			return err
		}
		if b.Plan.ThroughFix || b.Plan.Repairs {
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
	kept := func(m Mode) string { return s.ID + "/" + string(m) + ".tar.gz" }
	var flags []string
	switch mode {
	case Probing:
		flags = []string{"--probe"}
	case Recalling:
		flags = []string{"--from", "/shared/" + kept(Plain), "--baseline", "/shared/" + kept(healthyRun)}
	}
	after := trial.SecondsSince(changed)
	saved := b.savedAs(c, s, mode)
	d, err := trial.SavedDoctor(ctx, b.lab, node.Command, s.program(), saved, append(flags, b.DoctorFlags...)...)
	if err != nil {
		return Answer{}, err
	}
	a := ParseAnswer(d.Stdout, d.Exit)
	if a.Error != "" {
		a.Error += ": " + d.Stderr
	}
	a.After = after
	a.Saved = saved
	return a, trial.CopyCapture(saved+".tar.gz", b.lab.Shared(kept(mode)))
}

// savedAs is the path of a run's report and capture, without their extensions.
func (b *Bench) savedAs(c Change, s *subject, mode Mode) string {
	return filepath.Join(b.Plan.store.Captures(c.ID), s.ID+"-"+string(mode))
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

// record saves the capture of the plain run for the golden files. If its first problem names the change, it also saves
// the expectation that this stays so.
func (t Trial) record(dir string, s Series) error {
	name, a := trial.FileName(t.ID), t.Answers[Plain]
	if s.Layout != kubeadm.Stacked {
		name = s.Layout.String() + "-" + name
	}
	if s.Chronic {
		name = "chronic-and-" + name
	}
	name = filepath.Join(dir, name)
	if err := trial.CopyFile(a.Saved+".tar.gz", name+".tar.gz", 0o644); err != nil {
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
