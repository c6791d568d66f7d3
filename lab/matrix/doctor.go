package matrix

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/netns"
)

// Report is what is read of ktriage's JSON.
type Report struct {
	WindowSeconds float64  `json:"windowSeconds"`
	Remembered    bool     `json:"remembered"`
	Budgets       []Budget `json:"budgets"`
	Windows       []struct {
		Target     string  `json:"target"`
		Seconds    float64 `json:"seconds"`
		Prometheus bool    `json:"prometheus"`
	} `json:"windows"`

	Cluster struct {
		Distribution string `json:"distribution"`
		Evidence     string `json:"evidence"`
		Means        string `json:"means"`
		Version      string `json:"version"`
	} `json:"cluster"`

	Status   string    `json:"status"`
	Problems []Problem `json:"problems"`
	Ended    []Problem `json:"ended"`
	LookBack struct {
		Note string `json:"note"`
	} `json:"lookBack"`
	Findings []Finding `json:"findings"`
	// Seconds is how long the run on the cluster took, also of a recording.
	Seconds float64 `json:"durationSeconds"`

	// Exit and Stderr are those of the program.
	Exit   int           `json:"-"`
	Stderr string        `json:"-"`
	Took   time.Duration `json:"-"`
	// Recorded says that it is of a recording, not of a cluster.
	Recorded bool `json:"-"`
	// History is that of the lab.
	History []cluster.Outage `json:"-"`
}

// Problem is one cause with what follows from it.
type Problem struct {
	Finding
	ID         string    `json:"id,omitempty"`
	State      string    `json:"state"`
	Dormant    bool      `json:"dormant"`
	Periods    []Period  `json:"periods"`
	LastSeen   time.Time `json:"lastSeen"`
	Also       []Finding `json:"also"`
	Confidence string    `json:"confidence"`
	Symptoms   []Finding `json:"symptoms"`
	Remedies   []Remedy  `json:"remedies"`
	Steps      []Remedy  `json:"steps"`
	Plans      []Plan    `json:"plans,omitempty"`
}

// A Plan is a command that applies some of a problem's steps, given by their indexes.
type Plan struct {
	Steps   []int  `json:"steps"`
	Command string `json:"command"`
}

// Finding is one check's verdict on one target.
type Finding struct {
	Check   string                     `json:"check"`
	Target  string                     `json:"target"`
	Status  string                     `json:"status"`
	Summary string                     `json:"summary"`
	Origins []struct{ Summary string } `json:"origins"`
	Gap     *Gap                       `json:"gap"`
	// Evidence is what the verdict rests on.
	Evidence []struct {
		Field string `json:"field"`
		Value string `json:"value"`
	} `json:"evidence"`
}

// String is the finding with the line of a log that it rests on: a lab is gone
// when its failure is read.
func (f Finding) String() string {
	s := f.Check + " of " + f.Target + ": " + f.Summary
	for _, e := range f.Evidence {
		if e.Field == "line" {
			s += "\n\t" + e.Value
		}
	}
	return s
}

// Gap is why a thing is unknown.
type Gap struct {
	Reason string `json:"reason"`
	Detail string `json:"detail"`
	Remedy string `json:"remedy"`
}

// How ktriage doctor exits when it has nothing to complain about, and when there
// is something that it could not judge.
const (
	ExitOK       = 0
	exitCritical = 2
	exitUnknown  = 3
)

// doctorTimeout is far above what a run may take.
const doctorTimeout = 2 * time.Minute

// Doctor runs ktriage doctor with the lab administrator's kubeconfig.
func Doctor(ctx context.Context, ktriage string, lab *cluster.Lab, flags ...string) (Report, error) {
	return run(ctx, ktriage, lab.Options.Kubeconfig(), "", flags...)
}

// DoctorOnNode runs ktriage doctor --node on the first control-plane node: in
// its network, and with its files.
func DoctorOnNode(ctx context.Context, ktriage string, lab *cluster.Lab, flags ...string) (Report, error) {
	flags = append([]string{"--node", "--host-root", lab.Options.NodeDir(0)}, flags...)
	return run(ctx, ktriage, os.DevNull, lab.Options.Netns(0), flags...)
}

// Replay runs ktriage doctor on a capture.
func Replay(ctx context.Context, ktriage, capture string) (Report, error) {
	r, err := run(ctx, ktriage, os.DevNull, "", "--from", capture)
	r.Recorded = true
	return r, err
}

func run(ctx context.Context, ktriage, kubeconfig, space string, flags ...string) (Report, error) {
	ctx, cancel := context.WithTimeout(ctx, doctorTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, ktriage, append([]string{"doctor", "-o", "json"}, flags...)...)
	cmd.Env = append(withoutEtcd(os.Environ()), "KUBECONFIG="+kubeconfig)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	start := time.Now()
	err := netns.Do(space, cmd.Start)
	if err == nil && space != "" {
		// As all on a lab's nodes: what else this machine does is not to be in its way.
		err = syscall.Setpriority(syscall.PRIO_PROCESS, cmd.Process.Pid, cluster.Priority)
	}
	if err == nil {
		err = cmd.Wait()
	}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return Report{}, fmt.Errorf("run ktriage: %w", err)
	}
	r, err := ParseReport(stdout.Bytes(), stderr.String(), cmd.ProcessState.ExitCode())
	r.Took = time.Since(start)
	return r, err
}

// ParseReport reads the outcome of a ktriage run with -o json.
func ParseReport(stdout []byte, stderr string, exit int) (Report, error) {
	r := Report{Exit: exit, Stderr: stderr}
	decoder := json.NewDecoder(bytes.NewReader(stdout))
	if err := decoder.Decode(&r); err != nil {
		return r, fmt.Errorf("ktriage exits %d and prints no report: %w\n%s", r.Exit, err, r.Stderr)
	}
	if _, err := decoder.Token(); err != io.EOF {
		return r, errors.New("ktriage prints more than one document")
	}
	return r, nil
}

// HealthyEnv is false in the labs: what ktriage says of a fault must not depend on the runs before it.
const HealthyEnv = "KTRIAGE_LAST_HEALTHY"

// withoutEtcd leaves out what a shell may have set for another lab's etcd.
func withoutEtcd(env []string) []string {
	var kept []string
	for _, v := range env {
		if !strings.HasPrefix(v, "ETCDCTL_") {
			kept = append(kept, v)
		}
	}
	return kept
}

// EtcdFlags are those that let ktriage ask etcd itself.
func EtcdFlags(lab *cluster.Lab) []string {
	o := lab.Options
	return []string{
		"--etcd-endpoints", strings.Join(o.EtcdEndpoints(), ","), "--etcd-cacert", o.EtcdCA(),
		"--etcd-cert", o.EtcdClient() + ".crt", "--etcd-key", o.EtcdClient() + ".key",
	}
}

// String is the report as short as its reader wants it when something is wrong.
func (r Report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "status %s, exit code %d\n", r.Status, r.Exit)
	explained := map[string]bool{} // unknowns that a problem accounts for
	for _, p := range r.Problems {
		fmt.Fprintf(&b, "problem %s %s\n", p.Status, p)
		if len(p.Periods) > 0 {
			fmt.Fprintf(&b, "    %s, dormant: %t, %s\n", p.State, p.Dormant, p.Periods)
		}
		for _, s := range p.Symptoms {
			if s.Status == "unknown" {
				explained[s.Check+s.Target] = true
				continue
			}
			fmt.Fprintf(&b, "    symptom %s %s\n", s.Status, s)
		}
	}
	for _, p := range r.Ended {
		fmt.Fprintf(&b, "ended %s %s\n", p.Periods, p)
	}
	for _, f := range r.Findings {
		if f.Status == "ok" || f.Status == "info" || f.Status == "outOfScope" || explained[f.Check+f.Target] {
			continue
		}
		fmt.Fprintf(&b, "finding %s %s", f.Status, f)
		if f.Gap != nil {
			fmt.Fprintf(&b, " (%s: %s; %s)", f.Gap.Reason, f.Gap.Detail, f.Gap.Remedy)
		}
		b.WriteByte('\n')
	}
	return b.String() + r.Stderr
}

// A Budget is a mean latency, or one of its stages.
type Budget struct {
	Work    string   `json:"work"`
	Stage   string   `json:"stage"`
	Seconds float64  `json:"seconds"`
	Parts   []Budget `json:"parts"`
}

// Has reports whether a stage, at any depth, took time.
func (b Budget) Has(stage string) bool {
	return b.Stage == stage && b.Seconds > 0 || slices.ContainsFunc(b.Parts, func(p Budget) bool { return p.Has(stage) })
}
