package generate

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/trial"
)

// chronicAge is the least by which the chronic troubles are older than the fault.
const chronicAge = 90 * time.Second

// Prepare applies the conditions from the oldest to the newest.
func (s *scene) Prepare(ctx context.Context) (trial.Diagnosis, error) {
	if err := s.createCluster(ctx); err != nil {
		return trial.Diagnosis{}, err
	}
	if err := s.installOwner(ctx); err != nil {
		return trial.Diagnosis{}, fmt.Errorf("install the owner %s: %w", s.conditions.Owner, err)
	}
	var chronicFrom time.Time
	for _, trouble := range chronicTroubles(s.conditions.Background) {
		if err := s.makeChange(ctx, trouble); err != nil {
			return trial.Diagnosis{}, err
		}
		chronicFrom = time.Now().Add(min(chronicAge, s.grader.Age))
	}
	if s.conditions.Record == trial.OutdatedRecord && !s.build.IsManual() {
		if _, err := s.record(ctx); err != nil {
			return trial.Diagnosis{}, err
		}
	}
	if err := s.makeDeliberateChange(ctx); err != nil {
		return trial.Diagnosis{}, fmt.Errorf("the deliberate change: %w", err)
	}
	earliestFault, err := s.makeRecentChanges(ctx)
	if err != nil {
		return trial.Diagnosis{}, err
	}
	if chronicFrom.After(earliestFault) {
		earliestFault = chronicFrom
	}
	if err := s.noteHealthyState(ctx); err != nil {
		return trial.Diagnosis{}, err
	}
	if s.build.IsManual() { // the record and the age of the changes matter only to doctor
		return trial.Diagnosis{}, nil
	}
	if err := trial.Sleep(ctx, time.Until(earliestFault)-trial.DoctorTime); err != nil {
		return trial.Diagnosis{}, err
	}
	healthy, err := s.lastHealthyRun(ctx)
	if err != nil {
		return trial.Diagnosis{}, err
	}
	return healthy, trial.Sleep(ctx, time.Until(earliestFault))
}

func (s *scene) createCluster(ctx context.Context) (err error) {
	s.checks = nil
	s.lab, err = s.grader.Up(ctx, kubeadm.Options{
		Nodes:      s.conditions.Nodes,
		Workers:    s.conditions.Workers,
		Kubernetes: cmp.Or(s.fault.UpgradeFrom, s.conditions.Kubernetes),
		Customised: s.conditions.Cluster == trial.CustomisedCluster,
		Production: s.conditions.Cluster == trial.HardenedCluster,
		AddOns:     s.conditions.AddOns,
	})
	if err != nil {
		return err
	}
	if s.conditions.Cluster == trial.CustomisedCluster {
		s.expect(trial.Asset{Kind: trial.Intent, Name: "a sidecar of the customised manifests"}, []FaultScript{{Node: "cp-1", Script: sidecarsKept}})
	}
	if err := os.WriteFile(s.lab.Shared("ktriage"), s.build.Binary, 0o755); err != nil {
		return err
	}
	if s.prober, err = newProber(ctx, s.lab); err != nil {
		return fmt.Errorf("create the workload: %w", err)
	}
	return s.prober.ensureBarePod(ctx)
}

// makeDeliberateChange makes the fault's own. If it has none, the lab makes one for a record to be older than.
func (s *scene) makeDeliberateChange(ctx context.Context) error {
	switch {
	case s.fault.isSequence():
		s.expect(trial.Asset{Kind: trial.Intent, Name: "the deliberate change"}, s.fault.Kept)
		return s.fault.Deliberate.make(ctx, s.shell(), s.prober, s.grader.Log)
	case s.conditions.Record == trial.OutdatedRecord:
		return s.makeChange(ctx, s.pick("deliberate change", deliberateChanges()))
	}
	return nil
}

// makeRecentChanges makes those that come minutes before the fault. It returns when they will be old enough.
func (s *scene) makeRecentChanges(ctx context.Context) (time.Time, error) {
	var changes []harmlessChange
	if s.conditions.Background&trial.RepairedFault != 0 {
		changes = append(changes, repairedFault())
	}
	switch s.conditions.Innocent {
	case trial.InnocentFlag:
		changes = append(changes, s.pick("innocent flag", innocentFlags()))
	case trial.InnocentObject:
		changes = append(changes, s.pick("innocent object", innocentObjects()))
	}
	oldEnough := time.Now()
	for _, c := range changes {
		if err := s.makeChange(ctx, c); err != nil {
			return time.Time{}, err
		}
		oldEnough = time.Now().Add(s.grader.Age)
	}
	return oldEnough, nil
}

func (s *scene) pick(about string, changes []harmlessChange) harmlessChange {
	return trial.Pick(s.grader.Seed, s.fault.ID+" "+about, changes)
}

func (s *scene) makeChange(ctx context.Context, c harmlessChange) error {
	fmt.Fprintf(s.grader.Log, "adding %s\n", c.name)
	if err := s.shell().run(ctx, []FaultScript{{Node: c.node, Script: c.make}}); err != nil {
		return fmt.Errorf("add %s: %w", c.name, err)
	}
	if c.kept != "" {
		s.expect(trial.Asset{Kind: trial.Intent, Name: c.name}, []FaultScript{{Node: c.node, Script: c.kept}})
	}
	return nil
}

// expect adds an asset that the repair must keep.
func (s *scene) expect(asset trial.Asset, scripts []FaultScript) {
	s.checks = append(s.checks, &assetCheck{Asset: asset, scripts: scripts})
}

// noteHealthyState requires a cluster that works and has every change, and notes what a repair must keep.
func (s *scene) noteHealthyState(ctx context.Context) (err error) {
	if err := s.prober.awaitHealth(ctx, true); err != nil {
		return err
	}
	if err := s.shell().run(ctx, s.fault.Works); err != nil {
		return fmt.Errorf("%s fails before the fault: %w", stepOfFault, err)
	}
	for _, check := range s.checks {
		if err := s.shell().run(ctx, check.scripts); err != nil {
			return fmt.Errorf("%s is not in place before the fault: %w", check.Name, err)
		}
	}
	for _, p := range s.fault.Protections { // the fault may be what adds them
		s.expect(trial.Asset{Kind: trial.Protection, Name: p.Name, Names: p.Names}, p.Check)
	}
	if s.watch, err = s.prober.newWatch(ctx); err != nil {
		return err
	}
	s.protections, err = s.prober.readProtections(ctx, true)
	if _, hasObjects := s.protections[objectSource]; err == nil && !hasObjects {
		return fmt.Errorf("cannot list the protections among the %s", objectSource)
	}
	return err
}

// lastHealthyRun shows which problems the cluster has without the fault. Only for a fresh record does doctor remember it.
func (s *scene) lastHealthyRun(ctx context.Context) (trial.Diagnosis, error) {
	access := s.conditions.Access
	if s.conditions.Record == trial.FreshRecord {
		return s.record(ctx)
	}
	return s.doctor(ctx, s.seat(access).Command, access)
}

func (s *scene) record(ctx context.Context) (trial.Diagnosis, error) {
	fmt.Fprintln(s.grader.Log, "recording the healthy cluster")
	access := s.conditions.Access
	return awaitRecord(ctx, s.lab.Shared(stateHome), func() (trial.Diagnosis, error) { return s.doctor(ctx, s.terminal(access), access) })
}
