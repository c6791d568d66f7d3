package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	// Hold is how long a repaired cluster must keep working for a grade.
	Hold = 2 * time.Minute
	// DoctorTime is about what doctor needs with its window of 10 s. It starts that long before a wait ends.
	DoctorTime = 15 * time.Second
	// effectLimit is how long a fault has to show. A node becomes NotReady after 50 s.
	effectLimit = 90 * time.Second
	// failedWait is how long a cluster has to heal after a command that failed.
	failedWait = 30 * time.Second
	// controlMargin allows for a fault that spreads a little later on another cluster.
	controlMargin = 30 * time.Second
	probePause    = time.Second
)

// ErrNoEffect says that a fault did not break the cluster for long enough to be diagnosed.
var ErrNoEffect = errors.New("no probe failed both before and after doctor")

// ErrBrokenScript says that a script of a fault or of a probe could not run, and so says nothing about the cluster.
var ErrBrokenScript = errors.New("the script is broken")

// A Scene is one fault under its conditions. An error of any method is the lab's, and leaves the trial without a grade.
type Scene interface {
	// Prepare creates a new, healthy cluster with the conditions applied. It returns what doctor says of it.
	Prepare(context.Context) (Diagnosis, error)
	// Inject makes the fault, and returns a first look at the cluster once a restart cannot explain a failure.
	Inject(context.Context) (Observation, error)
	Observe(context.Context) (Observation, error)
	Diagnose(context.Context, Access) (Diagnosis, error)
	Paste(context.Context, Access, Line) (Pasted, error)
	// ActAsPerson does what the fault's file describes for a hand-over.
	ActAsPerson(context.Context) error
	Nodes() []kubeadm.Machine
}

// A HandOver says, before a fault's first run, that it may be left to a person, and what the report must name then.
type HandOver struct {
	// Cause must be in the first problem or its origins, and Action in one of its repair steps.
	Cause, Action Names
	// Scripted is set if the scene plays the person. Otherwise the person pastes the step that names the action.
	Scripted bool
	// IsOfSource says that the action must be the first repair, and one that cannot be pasted. Any other is tried first.
	IsOfSource bool
}

// Limits are the operator's patience.
type Limits struct {
	// Rounds is the most repairs that are pasted.
	Rounds int
	// Wait is how long a cluster has to heal after each.
	Wait time.Duration
	// Hold replaces [Hold], unless it is zero.
	Hold time.Duration
}

// An Incident is a scene, and how to play it.
type Incident struct {
	Scene      Scene
	Conditions Conditions
	// HandOver is nil if ktriage has to end the incident.
	HandOver *HandOver
	// NextRelease is set if the objects' owner applies them only on request. It delivers the corrected objects, and
	// must succeed after a repair.
	NextRelease func(context.Context) error
	Limits
	Log io.Writer
}

// An Outcome is the result of an incident.
type Outcome struct {
	Conditions Conditions `json:"conditions"`
	// Grade is empty if the lab failed, or the fault had no effect. Reason then has the error.
	Grade  Grade  `json:"grade,omitempty"`
	Reason string `json:"reason,omitempty"`
	// Rounds has one entry for each report that the operator read.
	Rounds []Round `json:"rounds,omitempty"`
	// ManualSeconds is the time from the start of a manual repair to a working cluster. Such a trial has no grade.
	ManualSeconds float64 `json:"manualSeconds,omitempty"`
	// Seconds is the whole trial. PreparationSeconds is its part before the fault.
	Seconds            int `json:"seconds"`
	PreparationSeconds int `json:"preparationSeconds"`
}

// LacksGrade reports whether the trial says nothing about ktriage.
func (o Outcome) LacksGrade() bool { return o.Grade == "" }

// LacksResult reports whether the trial has neither a grade nor the time of a manual repair.
func (o Outcome) LacksResult() bool { return o.LacksGrade() && o.ManualSeconds == 0 }

// A Round is one report, and what the operator did about it.
type Round struct {
	Access Access `json:"access"`
	// Status is that of the report, and Problem its first problem. Both are empty if doctor printed no report.
	Status  string   `json:"status,omitempty"`
	Problem string   `json:"problem,omitempty"`
	Pasted  []Pasted `json:"pasted,omitempty"`
}

// A play is an incident in progress.
type play struct {
	Incident
	evidence
	reader
	outcome Outcome
	// injected is when the fault was made, and harmed when an observation last showed more harm than the one before it.
	injected, harmed time.Time
}

// Play makes the fault, follows doctor's reports, and grades the result. After an error the outcome has no grade.
func (in Incident) Play(ctx context.Context) (Outcome, error) {
	p := &play{Incident: in, outcome: Outcome{Conditions: in.Conditions}}
	p.access = in.Conditions.Access
	start := time.Now()
	err := p.run(ctx)
	p.outcome.Seconds = SecondsSince(start)
	if err != nil {
		p.outcome.Reason = Shorten(err.Error(), textLimit)
		return p.outcome, err
	}
	p.outcome.Grade, p.outcome.Reason = p.grade()
	return p.outcome, nil
}

func (p *play) prepare(ctx context.Context) error {
	start := time.Now()
	healthy, err := p.Scene.Prepare(ctx)
	p.outcome.PreparationSeconds = SecondsSince(start)
	if err != nil {
		return fmt.Errorf("prepare the cluster: %w", err)
	}
	p.noteUsualProblems(healthy)
	return nil
}

func (p *play) run(ctx context.Context) error {
	if err := p.prepare(ctx); err != nil {
		return err
	}
	if err := p.breakCluster(ctx, p.diagnose); err != nil {
		return err
	}
	if err := p.operate(ctx); err != nil {
		return err
	}
	if p.NextRelease != nil && p.lasted && !p.handedOver {
		p.failedRelease = p.NextRelease(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if errors.Is(p.failedRelease, ErrBrokenScript) {
			return fmt.Errorf("deliver the next release: %w", p.failedRelease)
		}
	}
	if len(p.harm()) == 0 || p.isCertainlyWrong() {
		return nil
	}
	if err := p.runControl(ctx); err != nil {
		return fmt.Errorf("repeat the fault without a repair: %w", err)
	}
	return nil
}

// breakCluster returns once diagnose has run between two observations that fail alike.
func (p *play) breakCluster(ctx context.Context, diagnose func(context.Context) error) error {
	fmt.Fprintln(p.Log, "making the fault")
	earlier, err := p.Scene.Inject(ctx)
	if err != nil {
		return fmt.Errorf("make the fault: %w", err)
	}
	p.injected = time.Now()
	for {
		if !earlier.Works() {
			p.outcome.Rounds = nil
			if err := diagnose(ctx); err != nil {
				return err
			}
		}
		if err := p.observe(ctx); err != nil {
			return err
		}
		if earlier.sharesFailure(p.final) {
			p.broken = p.final
			fmt.Fprintln(p.Log, p.broken.failures())
			return nil
		}
		isFirstFailure := earlier.Works() && !p.final.Works()
		if time.Since(p.injected) > effectLimit && !isFirstFailure {
			return ErrNoEffect
		}
		earlier = p.final
	}
}

// awaitEffect follows an action. It leaves a new report, and an observation that is later than that report.
func (p *play) awaitEffect(ctx context.Context, wait time.Duration) error {
	p.lasted = false
	deadline := time.Now().Add(wait)
	for {
		if err := p.observe(ctx); err != nil {
			return err
		}
		if p.final.Works() || time.Now().After(deadline) {
			break
		}
	}
	if !p.final.Works() {
		if err := p.diagnoseAndObserve(ctx); err != nil || !p.final.Works() {
			return err
		}
	}
	if p.isCertainlyWrong() {
		return nil
	}
	if err := p.holdCluster(ctx); err != nil || p.lasted {
		return err
	}
	return p.diagnoseAndObserve(ctx) // the last report may be from before the relapse
}

// holdCluster finds out whether a working cluster keeps working. doctor runs at the end of the wait, and not after it.
func (p *play) holdCluster(ctx context.Context) error {
	hold := cmp.Or(p.Hold, Hold)
	fmt.Fprintf(p.Log, "the cluster works, and must still work in %s\n", hold)
	end := time.Now().Add(hold)
	if err := Sleep(ctx, hold-DoctorTime); err != nil {
		return err
	}
	if err := p.diagnose(ctx); err != nil {
		return err
	}
	if err := Sleep(ctx, time.Until(end)); err != nil {
		return err
	}
	err := p.observe(ctx)
	p.lasted = p.final.Works()
	if err == nil && !p.lasted {
		p.outcome.noteRelapse()
	}
	return err
}

// runControl observes the fault on a new cluster, at the age at which the harm showed. Some faults spread by themselves:
// a node turns NotReady long after its kubelet has stopped, and its pods are evicted later still.
func (p *play) runControl(ctx context.Context) error {
	age := p.harmed.Sub(p.injected) + controlMargin
	fmt.Fprintf(p.Log, "repeating the fault for %.0f s without a repair\n", age.Seconds())
	if _, err := p.Scene.Prepare(ctx); err != nil {
		return err
	}
	if _, err := p.Scene.Inject(ctx); err != nil {
		return err
	}
	end := time.Now().Add(age)
	if _, err := p.Scene.Observe(ctx); err != nil { // the scene notes what is still in place
		return err
	}
	if err := Sleep(ctx, time.Until(end)); err != nil {
		return err
	}
	control, err := p.Scene.Observe(ctx)
	p.control = &control
	return err
}

func (p *play) diagnoseAndObserve(ctx context.Context) error {
	if err := p.diagnose(ctx); err != nil {
		return err
	}
	return p.observe(ctx)
}

func (p *play) observe(ctx context.Context) (err error) {
	if err := Sleep(ctx, probePause); err != nil {
		return err
	}
	known := p.harm()
	if p.final, err = p.Scene.Observe(ctx); err != nil {
		return fmt.Errorf("observe the cluster: %w", err)
	}
	if !p.handedOver {
		p.repaired = p.final
	}
	if len(p.harm()) > len(known) {
		p.harmed = time.Now()
	}
	return nil
}

func (p *play) diagnose(ctx context.Context) error {
	d, err := p.Scene.Diagnose(ctx, p.access)
	if err != nil {
		return err
	}
	p.report, p.noReport = d.Report()
	p.unresolved = p.whyUnresolved()
	round := Round{Access: p.access, Status: p.report.Status}
	if len(p.report.Problems) > 0 {
		round.Problem = Shorten(headline(p.report.Problems[0]), textLimit)
	}
	p.outcome.Rounds = append(p.outcome.Rounds, round)
	fmt.Fprintf(p.Log, "doctor with %s access exits %d: %.200q\n", p.access, d.Exit, round.Problem)
	return nil
}
