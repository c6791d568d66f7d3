package postmortem

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

const (
	// healthyAttempts allows for a host that is still busy with the new cluster.
	healthyAttempts = 3

	// Each trial starts from the healthy cluster's record: a run that misses an incident would replace it.
	saveRecord    = `ls /var/lib/ktriage/healthy/*.json; cp -a /var/lib/ktriage/healthy /root/.healthy`
	restoreRecord = `rm -rf /var/lib/ktriage/healthy; [ ! -d /root/.healthy ] || cp -a /root/.healthy /var/lib/ktriage/healthy`
)

// recordHealthyRun installs ktriage and has it record the healthy cluster. The trials go on without a record.
func (b *Bench) recordHealthyRun(ctx context.Context) error {
	if err := os.WriteFile(b.lab.Shared("ktriage"), b.Build.Binary, 0o755); err != nil {
		return err
	}
	for range healthyAttempts {
		a, err := b.doctor(ctx, "healthy-"+time.Now().UTC().Format("20060102T150405"))
		if err != nil {
			return err
		}
		if a.Error != "" {
			return fmt.Errorf("doctor on the healthy cluster: %s", a.Error)
		}
		fmt.Fprintf(b.Site.Log, "doctor exits %d on the healthy cluster, with %d problems\n", a.Exit, len(a.Problems))
		if b.lab.Workstation.Run(ctx, saveRecord) == nil {
			return nil
		}
	}
	fmt.Fprintln(b.Site.Log, "doctor has kept no record of a healthy run")
	return nil
}

// Diagnose implements [Cluster].
func (b *Bench) Diagnose(ctx context.Context, in Incident) (Answer, error) {
	if err := b.lab.Workstation.Run(ctx, restoreRecord); err != nil {
		return Answer{}, err
	}
	return b.doctor(ctx, in.ID())
}

// doctor runs ktriage from the workstation, and saves its report and capture under a name.
func (b *Bench) doctor(ctx context.Context, name string) (Answer, error) {
	saved := filepath.Join(b.Store.Captures(name), b.Build.ID)
	terminal := trial.RememberingTerminal(b.lab.Workstation, "")
	d, err := trial.SavedDoctor(ctx, b.lab, terminal, "ktriage", saved, trial.SSHFlag(ctx, b.lab))
	if err != nil {
		return Answer{}, err
	}
	a := parseAnswer(d.Stdout, d.Exit)
	if a.Error != "" {
		a.Error += ": " + d.Stderr
	}
	a.Saved = saved
	return a, nil
}
