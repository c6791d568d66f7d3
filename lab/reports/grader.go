package reports

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"

	"github.com/ktriage/ktriage/lab/trial"
)

//go:embed tools.sh
var tools []byte

const (
	scriptLimit = 5 * time.Minute
	effectLimit = 90 * time.Second
	// healthLimit is about what a new cluster costs.
	healthLimit = 90 * time.Second
)

// A Grader is the [trial.Grader] of both labs. It has one cluster at a time.
type Grader struct {
	List  []Fault
	Build trial.Build
	// Dir holds the reports for the reader, and the captures.
	Dir string
	// Self is the lab's own program, which the tools run as a helper.
	Self string
	// Site has the kubeadm lab. Its lock also protects the process lab.
	Site *trial.Site

	lab lab
	// fit is the setup for which the lab is healthy. It is empty from an injection until the lab has recovered.
	fit string
	// unavailable has the setups whose cluster did not start.
	unavailable []string
}

// Faults implements [trial.Grader].
func (g *Grader) Faults(context.Context) ([]Fault, error) { return g.List, g.Site.Lock() }

// Try implements [trial.Grader].
func (g *Grader) Try(ctx context.Context, t trial.Trial[Fault, Result]) error {
	f := t.Fault
	if slices.Contains(g.unavailable, f.setup()) {
		return errors.New("its cluster did not start for an earlier fault")
	}
	fmt.Fprintf(g.Site.Log, "=== %s on %s\n", f.ID, f.Cluster)
	if err := g.ready(ctx, f); err != nil {
		g.unavailable = append(g.unavailable, f.setup())
		return err
	}
	g.fit = ""
	start := time.Now()
	result, report, err := g.observe(ctx, f)
	// On the process lab, background processes would outlive the cluster.
	stopErr := g.script(context.WithoutCancel(ctx), "+e", "stop_all")
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	if err := g.saveReport(result, report); err != nil {
		return err
	}
	if err := t.Save(g.Build, result); err != nil {
		return err
	}
	fmt.Fprintf(g.Site.Log, "--- %s: %s after %d s %s\n", f.ID, result.Outcome, trial.SecondsSince(start), result.Detail)
	if f.Replace {
		return nil
	}
	if err := errors.Join(stopErr, g.undo(ctx, f)); err != nil {
		fmt.Fprintf(g.Site.Log, "the cluster will be replaced: %v\n", err)
		return nil
	}
	g.fit = f.setup()
	return nil
}

// Close implements [trial.Grader].
func (g *Grader) Close(ctx context.Context) error { return errors.Join(g.down(ctx), g.Site.Close(ctx)) }

// ready provides a healthy cluster for f.
func (g *Grader) ready(ctx context.Context, f Fault) error {
	if g.fit == f.setup() {
		return nil
	}
	if err := g.down(ctx); err != nil {
		return err
	}
	g.lab = &processLab{dir: cluster.DefaultDir() + "-reports", self: g.Self}
	if f.Cluster == onKubeadm {
		g.lab = &kubeadmLab{site: g.Site, self: g.Self}
	}
	if err := g.lab.start(ctx, f, g.Site.Log); err != nil {
		return err
	}
	work := g.lab.workDir()
	return errors.Join(
		trial.WriteFile(filepath.Join(work, "tools.sh"), tools, 0o644),
		trial.WriteFile(filepath.Join(work, "ktriage"), g.Build.Binary, 0o755),
		cluster.Until(ctx, 2*healthLimit, "a healthy cluster", g.lab.health))
}

func (g *Grader) down(ctx context.Context) error {
	if g.lab == nil {
		return nil
	}
	err := g.lab.down(ctx)
	g.lab = nil
	g.fit = ""
	return err
}

// observe injects a fault, and runs doctor between two checks of its effect.
func (g *Grader) observe(ctx context.Context, f Fault) (result Result, report []byte, err error) {
	result = Result{Report: f.neutralName(), Answer: f.Answer, Outcome: NotReproduced}
	if noEffect := g.inject(ctx, f); noEffect != nil {
		result.Detail = noEffect.Error()
		return result, nil, nil
	}
	if !g.Build.IsRehearsal() {
		if report, err = g.doctor(ctx, f, &result); err != nil {
			return result, nil, err
		}
	}
	if noEffect := g.await(ctx, effectLimit/3, "the effect to show again", f.Check); noEffect != nil {
		result.Detail = noEffect.Error()
		return result, nil, nil
	}
	result.Outcome = Reproduced
	return result, report, nil
}

// saveReport replaces or removes the report and the capture of a result.
func (g *Grader) saveReport(result Result, report []byte) error {
	text := filepath.Join(g.Dir, "reader", result.Report+".txt")
	capture := filepath.Join(g.Dir, "captures", result.Report+".tar.gz")
	if !result.hasReport() {
		return errors.Join(os.RemoveAll(text), os.RemoveAll(capture))
	}
	return errors.Join(trial.WriteFile(text, report, 0o644), trial.CopyCapture(g.capture(), capture))
}

// inject returns when the effect shows and the fault is old enough.
func (g *Grader) inject(ctx context.Context, f Fault) error {
	if err := g.script(ctx, "-e", f.Run); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if err := trial.Sleep(ctx, time.Duration(f.Wait)*time.Second); err != nil {
		return err
	}
	return g.await(ctx, effectLimit, "the effect", f.Check)
}

func (g *Grader) undo(ctx context.Context, f Fault) error {
	if err := g.script(ctx, "+e", f.Undo); err != nil { // the cluster's health decides
		fmt.Fprintf(g.Site.Log, "undo: %v\n", err)
	}
	if err := g.script(ctx, "-e", "delete_created"); err != nil {
		return err
	}
	if err := cluster.Until(ctx, healthLimit, "a healthy cluster", g.lab.health); err != nil {
		return err
	}
	return g.script(ctx, "-e", "delete_events")
}

func (g *Grader) await(ctx context.Context, limit time.Duration, what, script string) error {
	return cluster.Until(ctx, limit, what, func(ctx context.Context) error {
		err := g.script(ctx, "-e", script)
		if err != nil && ctx.Err() == nil {
			time.Sleep(2 * time.Second) // the check must not be a load of its own
		}
		return err
	})
}

func (g *Grader) script(ctx context.Context, option, script string) error {
	cmd := g.lab.onNode(ctx, "timeout", "--kill-after=10", fmt.Sprint(scriptLimit.Seconds()), "bash", option, "-c", script)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out[max(0, len(out)-2000):])))
	}
	return nil
}
