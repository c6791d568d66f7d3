package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// ErrCarriedOut says that a plan's journal has all its steps.
var ErrCarriedOut = errors.New("the plan was carried out already")

// newRun prepares the read-only part of a run, from where the plan's journal stands.
func (s *Session) newRun(p *remediate.Plan, journal string, records []remediate.Record, resume bool) (*remediate.Run, error) {
	recipe, ok := remediate.Find(p.Recipe)
	if !ok {
		return nil, fmt.Errorf("there is no recipe %q", p.Recipe)
	}
	s.awaitsSlowMember = recipe.RelievesSlowMember()
	s.resumeRecovery(p)
	run := &remediate.Run{
		Plan: p, Clock: countdown{writer.Clock{}, s.passing}, Who: Identity(s.Version), Say: s.say, Warn: s.Note, Unnumbered: s.Brief,
		State: func(ctx context.Context) (remediate.State, error) { return s.state(ctx, recipe) },
		Look: func(ctx context.Context, since time.Time, cs []*checks.Check) []checks.Finding {
			return s.evaluate(ctx, recipe, since, cs)
		},
	}
	standing := remediate.Stands(records)
	switch started := len(standing.Open) > 0; {
	case standing.Ended:
		return nil, fmt.Errorf("%w (see %s): make a new one", ErrCarriedOut, journal)
	case started && !resume:
		return nil, &remediate.Refusal{Err: fmt.Errorf("the plan was started before (see %s)", journal), Hint: "add --resume to continue it"}
	case started:
		run.Resume = &standing
	case resume:
		s.Note("the plan has not been started yet")
	}
	return run, nil
}

// Rehearse reports whether the plan's next step would start now. It changes nothing.
func (s *Session) Rehearse(ctx context.Context, p *remediate.Plan, resume bool) error {
	records, journal, err := writer.PeekJournal(s.journalDir(), p.Digest)
	if err != nil {
		return err
	}
	run, err := s.newRun(p, journal, records, resume)
	if err != nil {
		return err
	}
	switch step, err := run.Rehearse(ctx); {
	case err != nil:
		return s.withRoutes(p, s.worded(err))
	case s.Brief:
	case step == 0:
		s.Note("dry run: no step is left, and nothing was changed")
	default:
		s.Note("dry run: step %d of %d would start now, and nothing was changed", step, len(p.Steps))
	}
	return nil
}

// Apply runs a plan. If the cluster may have been changed, the error holds a
// remediate.Halt that says so.
func (s *Session) Apply(ctx context.Context, p *remediate.Plan, resume bool) error {
	file, err := writer.OpenJournal(s.journalDir(), p.Digest)
	if err != nil {
		return err
	}
	defer file.Close()
	records := file.Records
	run, err := s.newRun(p, file.Name(), records, resume)
	if err != nil {
		return err
	}
	run.Journal = remediate.NewJournal(file, func(r remediate.Record) {
		records = append(records, r)
		if r.Event == remediate.Began && r.Step > 0 && s.OnStep != nil {
			s.OnStep(p, r.Step)
		}
		s.progress(r)
	})
	// This finds out how etcd is reached. The state is checked again under the lock.
	if s.source == nil {
		if err := run.Admit(ctx); err != nil {
			return s.withRoutes(p, err)
		}
	}
	kube := s.kubeWriter(p)
	conf := writer.Config{State: p.State, Kube: kube, Agent: "ktriage/" + s.Version, TLS: s.source.EtcdTLS}
	conf.Subject, conf.HostRoot = p.Subject, s.HostRoot
	conf.Node = memberNode{root: s.HostRoot, note: s.Note}
	conf.Login, conf.Dial = s.source.EtcdLogin, s.source.EtcdDial()
	if s.ViaExec {
		conf.Exec = s.source.EtcdExec
	}
	act := writer.New(conf)
	holder := fmt.Sprintf("%s@%s pid %d, plan %.12s", run.Who.User, run.Who.Host, run.Who.PID, p.Digest)
	lock, err := act.LockFor(ctx, p, s.StateDir, holder)
	if err != nil {
		return err
	}
	defer lock.Release()
	if err := s.prepareFiles(p); err != nil {
		return err
	}
	if !s.Brief {
		s.passing("plan saved as %s", s.PlanFile(p))
		s.passing("journal %s; locked by %s", file.Name(), lock.Kinds())
	}

	run.Do, run.Lock = act, lock
	err = run.Apply(ctx)
	if !s.ViaExec { // its durations include starting etcdctl several times
		s.rememberDefragRate(p.State.ClusterID, records)
	}
	s.Changed, s.Result = remediate.Account(p, records), remediate.Result(p, records)
	if unfit := s.addToSeries(ctx, p, err == nil); unfit != nil {
		err = errors.Join(err, unfit)
	}
	if err == nil && p.Recipe == edit.SaveSnapshot {
		atomicfile.WriteFile(s.lastSnapshotNote(p.State), []byte(p.Options.File)) // without it, a later plan suggests another snapshot
	}
	s.leaveEvent(ctx, kube, p, s.Changed, err)
	if h := new(remediate.Halt); errors.As(err, &h) && (h.Touched || h.Unsure) {
		s.Note("%s", s.describeState(ctx, p.Recipe))
		hint := "fix the cause, then make a new plan or continue with: ktriage apply --resume " + command.Quote(s.PlanFile(p))
		if s.HostRoot != "" {
			hint += " --host-root " + command.Quote(s.HostRoot)
		}
		if denied, ok := errors.AsType[*remediate.Denied](err); ok && denied.Finding.Gap != nil && denied.Finding.Gap.Remedy != "" {
			hint = denied.Finding.Gap.Remedy + "\n" + hint
		}
		if unknown, ok := errors.AsType[*safety.Unknown](err); ok { // a resumed run would stop there again
			hint = unknown.Access
		}
		return &remediate.Refusal{Err: s.worded(err), Hint: hint}
	}
	return s.worded(err)
}

// Replan returns the plan that takes over from a resumed one which has stopped with err, or nil. A plan compacts only
// up to its own revision, so it cannot free the space of objects that were deleted after it was made.
func (s *Session) Replan(ctx context.Context, p *remediate.Plan, err error) *remediate.Plan {
	if !p.StoppedForRoom(err) {
		return nil
	}
	o := p.Options
	o.NoSnapshot, o.DeleteEvents = true, false // those steps are done
	next, err := s.Plan(ctx, &remediate.NoSpace, o)
	if err != nil {
		s.Note("no new plan can be made: %v", err)
		return nil
	}
	if !next.Continues(p) {
		return nil
	}
	next.TakeOverCleanup(p)
	return next
}

// kubeWriter returns nil without an API server; the run then has no Lease and leaves no Event.
func (s *Session) kubeWriter(p *remediate.Plan) *writer.Kube {
	conf, err := s.Kube.ToRESTConfig()
	if err != nil || !p.State.Kubernetes {
		return nil
	}
	kube, _ := writer.NewKube(conf, "ktriage/"+s.Version)
	return kube
}

// prepareFiles creates the plan's output directories and saves the plan for --resume.
func (s *Session) prepareFiles(p *remediate.Plan) error {
	for _, dir := range []string{filepath.Dir(p.Options.File), p.Options.SaveTo} {
		if err := os.MkdirAll(cmp.Or(dir, "."), 0o700); err != nil {
			return err
		}
	}
	if err := SavePlan(s.PlanFile(p), p); err != nil {
		return fmt.Errorf("save plan: %w", err)
	}
	return nil
}
