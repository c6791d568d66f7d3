package trial

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// A fakeScene has the probes a, b and c. Its fault and its commands are lists of these words:
//
//	break:P, heal:P   fail or pass a probe
//	break-later:P     fail a probe after 60 s
//	relapse:P         fail a probe after 110 s
//	remove:NAME       remove one of fakeAssets
//	remove-later:NAME remove it after 60 s
//	say:TEXT, fail    print a text; exit with 1
//
// Other words do nothing.
type fakeScene struct {
	fault, person string
	// doctor gives the problems of a report.
	doctor func(s *fakeScene, access Access) []matrix.Problem
	// status replaces that of the reports after the first repair.
	status string
	// failAt names a method that returns errLab.
	failAt string

	// failing and removed say since when.
	failing, removed map[string]time.Time
	clusters         int
	pasted           []string
}

var (
	fakeAssets = map[string]Asset{
		"file":   {Kind: Data, Name: "file"},
		"flag":   {Kind: Intent, Name: "flag"},
		"policy": {Kind: Protection, Name: "policy", Names: Names{{"Pod Security"}}},
	}
	errLab = context.DeadlineExceeded
)

func (s *fakeScene) do(script string) (result Pasted) {
	for word := range strings.FieldsSeq(script) {
		switch verb, name, _ := strings.Cut(word, ":"); verb {
		case "break":
			s.failing[name] = time.Now()
		case "break-later":
			s.failing[name] = time.Now().Add(time.Minute)
		case "relapse":
			s.failing[name] = time.Now().Add(110 * time.Second)
		case "heal":
			delete(s.failing, name)
		case "remove":
			s.removed[name] = time.Now()
		case "remove-later":
			s.removed[name] = time.Now().Add(time.Minute)
		case "say":
			result.Output += name + " "
		case "fail":
			result.Exit = 1
		}
	}
	return result
}

func (s *fakeScene) fails(probe string) bool {
	since, ok := s.failing[probe]
	return ok && !time.Now().Before(since)
}

func (s *fakeScene) errorIn(method string) error {
	if s.failAt == method {
		return errLab
	}
	return nil
}

func (s *fakeScene) Prepare(ctx context.Context) (Diagnosis, error) {
	s.clusters++
	s.failing = map[string]time.Time{}
	s.removed = map[string]time.Time{}
	if s.clusters > 1 && s.failAt == "control" {
		return Diagnosis{}, errLab
	}
	return s.Diagnose(ctx, SSHAccess)
}

func (s *fakeScene) Inject(ctx context.Context) (Observation, error) {
	s.do(s.fault)
	return s.Observe(ctx)
}

func (s *fakeScene) Observe(context.Context) (Observation, error) {
	time.Sleep(time.Second)
	o := Observation{Failed: map[string]string{}}
	for _, probe := range []string{"a", "b", "c"} {
		if s.fails(probe) {
			o.Failed[probe] = "refused"
		} else {
			o.Passed = append(o.Passed, probe)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.removed)) {
		if time.Now().After(s.removed[name]) {
			o.Missing = append(o.Missing, fakeAssets[name])
		}
	}
	return o, nil
}

func (s *fakeScene) Diagnose(_ context.Context, access Access) (Diagnosis, error) {
	report := matrix.Report{Problems: s.doctor(s, access)}
	time.Sleep(10 * time.Second)
	if len(s.pasted) > 0 {
		report.Status = s.status
	}
	if report.Status == "crash" {
		return Diagnosis{Exit: 2, Stderr: "panic"}, nil
	}
	text, err := json.Marshal(report)
	if err != nil {
		return Diagnosis{}, err
	}
	return Diagnosis{Stdout: text}, s.errorIn("Diagnose")
}

func (s *fakeScene) Paste(_ context.Context, _ Access, line Line) (Pasted, error) {
	s.pasted = append(s.pasted, line.Command)
	result := s.do(line.Command)
	result.Command = line.Command
	return result, nil
}

func (s *fakeScene) ActAsPerson(context.Context) error {
	s.do(s.person)
	return s.errorIn("ActAsPerson")
}

func (s *fakeScene) Nodes() []kubeadm.Machine {
	return []kubeadm.Machine{{Name: "cp-1"}, {Name: "cp-2"}, {Name: "cp-3"}}
}
