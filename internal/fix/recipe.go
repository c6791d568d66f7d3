package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/session"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (x *Fixer) runRecipe(ctx context.Context, request *edit.Recipe) error {
	if len(x.hosts) > 0 {
		return x.runRecipeOverSSH(ctx, request)
	}
	if x.Peer == "" {
		return x.runRecipeHere(ctx, request)
	}
	// If the connection ends, the recipe stops as it does after Ctrl-C.
	ctx, x.nearEnd = remoteedit.Serve(ctx, &x.Console)
	err := x.runRecipeHere(ctx, request)
	if err == nil {
		x.nearEnd.Verified()
	}
	return err
}

func (x *Fixer) runRecipeHere(ctx context.Context, request *edit.Recipe) error {
	if len(x.Source.From) > 0 {
		return x.PreviewRecipe(ctx, request)
	}
	x.appliesRecipe = true
	if err := x.selectForRecipe(ctx, request.ID); err != nil {
		return err
	}
	s, p, costs, err := x.planWithConsent(ctx, request)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := x.ShowPlan(p); err != nil {
		return err
	}
	if len(costs) > 0 {
		screen := x.ScreenOf(x.Env)
		screen.Row("Caution", costs...)
		fmt.Fprint(x.Stdout, screen)
	}
	switch {
	case len(p.Steps) == 0 && x.isStep():
		return txn.ErrNoChange
	case len(p.Steps) == 0 || x.DryRun:
		return nil
	case x.Yes && p.Options.MaxStall == 0 && session.TouchesLeader(p):
		return usererr.Hint(usererr.Usagef("--yes with a plan that touches the leader (%s) requires --max-stall", p.State.Leader),
			"such as --max-stall 10s, the default leader election renew deadline")
	case !x.Yes && !x.operator().Confirm(ctx):
		return txn.ErrNotConfirmed
	}
	// The guard of such a plan passes if it cannot read the switch.
	if !p.NeedsKubernetes() && !p.Options.WithoutKubernetes && p.Recipe != edit.SaveSnapshot {
		if err := (admission{Fixer: x}).decide(ctx, x.api.CheckHaltPermission(ctx)); err != nil {
			return err
		}
	}
	return x.carryOut(ctx, s, p, false)
}

// planWithConsent assumes the consent that a guard needs, if the question of the plan can ask for it. It returns what that costs.
func (x *Fixer) planWithConsent(ctx context.Context, request *edit.Recipe) (_ *session.Session, _ *remediate.Plan, costs []string, _ error) {
	mayAsk, granted := x.IsOnTerminal && !x.Yes && !x.isStep(), *request
	for {
		s, p, err := x.PlanRecipe(ctx, &granted)
		consent, isNeeded := errors.AsType[*remediate.NeedsConsent](err)
		if !isNeeded || !mayAsk {
			return s, p, costs, err
		}
		consent.Grant(&granted.Options)
		costs = append(costs, consent.Cost)
	}
}

// selectForRecipe goes by this node if the recipe changes its files, or if the kubeconfig does not identify a cluster.
func (x *Fixer) selectForRecipe(ctx context.Context, id edit.RecipeID) error {
	if id == edit.ReplaceMember { // the node's API server may serve a database of its own
		x.Wanted = x.Wanted.WithoutUID()
		return x.selectNode(ctx, x.Peer != "")
	}
	isKnown, err := x.SelectCluster(ctx)
	if err == nil && !isKnown && !x.Wanted.IsZero() {
		return x.selectNode(ctx, false)
	}
	if endpoints := strings.Join(x.Source.Etcd.Endpoints, ","); x.Cluster == "" && endpoints != "" {
		x.Cluster = "the etcd at " + command.WithoutCredentials(endpoints)
	}
	return err
}

func (x *Fixer) openSession(ctx context.Context) (*session.Session, error) {
	env := *x.Env
	if x.Brief && x.PassingTo != nil { // the plan's diagnosis has said how the cluster is reached
		env.Stderr = x.PassingTo
	}
	s, err := NewSession(ctx, &env, x.Source, x.StateDirectory)
	if err != nil {
		return nil, SourceError{err}
	}
	s.Verbose = x.Verbose
	s.Brief = x.Brief
	s.Note = x.Note
	s.Progress = x.Passing
	if x.isDialogue() {
		s.Brief, s.Progress, s.OnStep = true, x.ProgressNote, x.showStep
	}
	return s, nil
}

// isDialogue reports whether a person runs a recipe by its name. It then looks like the plan of a problem. Logs, dry runs and
// reviews of a plan get every detail.
func (x *Fixer) isDialogue() bool {
	return x.IsOnTerminal && x.appliesRecipe && !x.Verbose && !x.DryRun && !x.isStep()
}

func (x *Fixer) showStep(p *remediate.Plan, number int) {
	x.EraseProgress()
	screen := x.ScreenOf(x.Env)
	screen.Hang(fixview.Counter(number, len(p.Steps)), layout.Plain, layout.Capitalize(p.Steps[number-1].Describe()))
	fmt.Fprint(x.Stdout, screen)
}

func findRecipe(request *edit.Recipe) (*remediate.Recipe, error) {
	r, found := remediate.Find(request.ID)
	if !found {
		return nil, usererr.Usagef("there is no recipe %q", request.ID)
	}
	if err := remediate.CheckOptions(request.Options); err != nil {
		return nil, usererr.Usage(err)
	}
	return r, nil
}

// PlanRecipe makes a recipe's plan, and returns the session for the caller to close.
// The error is a [session.NoRoute] if the recipe may work by another route.
func (x *Fixer) PlanRecipe(ctx context.Context, request *edit.Recipe) (*session.Session, *remediate.Plan, error) {
	r, err := findRecipe(request)
	if err != nil {
		return nil, nil, err
	}
	namesFile, onlySaves := request.Options.File != "", request.ID == edit.SaveSnapshot
	if namesFile && !onlySaves && x.Source.Etcd.ViaExec {
		err := usererr.Usagef("--file cannot be used with --etcd-via exec: etcd's image may be unable to copy the snapshot out")
		return nil, nil, usererr.Hint(err, "--ssh brings the snapshot to this machine")
	}
	s, err := x.openSession(ctx)
	if err != nil {
		return nil, nil, err
	}
	s.Cluster = x.Wanted
	p, err := s.Plan(ctx, r, request.Options)
	if err == nil {
		return s, p, nil
	}
	s.Close()
	return nil, nil, WithHint(err)
}

// PreviewRecipe shows the plan that a recipe would have had when a capture was taken.
func (x *Fixer) PreviewRecipe(ctx context.Context, request *edit.Recipe) error {
	r, err := findRecipe(request)
	if err != nil {
		return err
	}
	if r.Kube {
		return usererr.Usagef("%s needs objects that a capture does not hold; use --dry-run on the cluster", r.ID)
	}
	source := x.Source
	source.Window = 10 * time.Second
	source.Timeout = time.Minute
	o, err := x.Open(ctx, source)
	if err != nil {
		return SourceError{err}
	}
	defer o.Close()
	p, err := session.Preview(ctx, o.Source, o.Meta.StartedAt, r, request.Options)
	if _, isMissing := errors.AsType[*collectors.Gap](err); isMissing {
		return usererr.Hint(err, "the capture lacks what the plan needs; use --dry-run on the cluster")
	} else if err != nil {
		return WithHint(err)
	}
	fmt.Fprint(x.Stdout, planview.Text(x.ScreenOf(x.Env), command.Connection{}, p, x.Verbose))
	x.Note("preview from %s. Nothing was changed. Safety checks that need the live cluster did not run.", o.Name)
	return nil
}

// ShowPlan shows a recipe's plan. It is bound to what each step does, and to which member or object.
func (x *Fixer) ShowPlan(p *remediate.Plan) error {
	var preview txn.Shown
	switch {
	case x.Brief:
		preview.Diff, preview.Text = planview.Brief(x.Connection, p)
	case x.isDialogue() && len(p.Steps) > 0:
		preview.Text = planview.Compact(x.ScreenOf(x.Env), x.Connection, p)
	default:
		preview.Text = planview.Text(x.ScreenOf(x.Env), x.Connection, p, x.Verbose)
	}
	repeats := map[string]int{} // for example, each batch of Events is a step
	for _, step := range p.Steps {
		subject := step.Action.Subject()
		repeats[subject]++
		preview.Binding.Add(fmt.Sprint(subject, " #", repeats[subject]), "", nil, nil)
	}
	return x.operator().Show(preview)
}

// ApplyPlanFile applies a recipe's saved plan, or continues it.
func (x *Fixer) ApplyPlanFile(ctx context.Context, path string, resume bool) error {
	file, err := os.Open(path)
	if err != nil {
		return usererr.Usage(usererr.Hint(err, "make one with: "+x.Name+" plan RECIPE -o plan.json"))
	}
	p, err := remediate.Read(file)
	file.Close()
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	s, err := x.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	if len(p.Steps) > 0 && !x.DryRun {
		return x.carryOut(ctx, s, p, resume)
	}
	if len(p.Steps) == 0 {
		return x.ShowPlan(p)
	}
	obstacle := s.Rehearse(ctx, p, resume)
	if errors.As(obstacle, new(*session.NoRoute)) { // the plan is shown on the route that works
		return obstacle
	}
	return cmp.Or(x.ShowPlan(p), WithHint(obstacle))
}

func (x *Fixer) carryOut(ctx context.Context, s *session.Session, p *remediate.Plan, resume bool) error {
	if x.step.OnRecipePlan != nil {
		if err := x.step.OnRecipePlan(s.PlanFile(p)); err != nil {
			return err
		}
	}
	if err := s.Apply(ctx, p, resume); err != nil {
		if !resume {
			return WithHint(err)
		}
		next := s.Replan(ctx, p, err)
		if next == nil {
			return WithHint(err)
		}
		x.Note("etcd has changed since this plan was made, so a new plan compacts and defragments again")
		if err := x.ShowPlan(next); err != nil {
			return err
		}
		return x.carryOut(ctx, s, next, false)
	}
	if !x.Brief {
		x.EraseProgress()
		fmt.Fprint(x.Stdout, planview.Done(x.ScreenOf(x.Env), s.Result, s.Changed))
	}
	return nil
}

// runRecipeOverSSH has the host of --ssh plan and apply etcd-member-replace. The journal stays on that node.
func (x *Fixer) runRecipeOverSSH(ctx context.Context, request *edit.Recipe) error {
	if request.ID != edit.ReplaceMember || len(x.hosts) != 1 {
		return usererr.Usagef("--ssh must name exactly one host, that of the member, as in --ssh=cp-2")
	}
	operator := &planWatcher{Operator: x.operator()}
	remote := remoteedit.Command{
		Name:     "fix " + string(request.ID),
		Args:     slices.Concat(x.selectHosts(ctx), request.Args()[2:], x.commonFlags()),
		Hint:     "ktriage doctor --ssh=" + x.hosts[0] + " shows whether the replacement is unfinished, and how to continue it",
		Operator: operator,
		Brief:    x.Brief,
	}
	remote.Admit = admission{Fixer: x}.CheckHalt
	if x.Verbose {
		remote.Args = append(remote.Args, "--verbose")
	}
	err := remoteedit.Run(ctx, x.Console, x.hosts, remote, x.DryRun, remoteedit.Stop)
	if err == nil && operator.isEmpty && x.isStep() {
		return txn.ErrNoChange
	}
	return err
}

// A planWatcher notes whether the plan that a node has made is empty.
type planWatcher struct {
	txn.Operator
	isEmpty bool
}

func (w *planWatcher) Show(preview txn.Shown) error {
	w.isEmpty = len(preview.Binding) == 0
	return w.Operator.Show(preview)
}
