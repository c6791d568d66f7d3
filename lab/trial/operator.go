package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/lab/matrix"
)

// textLimit keeps a result's file small. The log has every text in full.
const textLimit = 1000

// operate pastes what doctor prints and diagnoses again, until the incident is over or the reports lead no further.
func (p *play) operate(ctx context.Context) error {
	var tried [][]Line
	for !p.isOver() {
		problem, err := p.currentProblem()
		if err != nil {
			p.stopped = err.Error()
			return nil
		}
		lines, whyNot := p.nextRepair(problem, tried)
		asks, asksFirst := asksForSSH(problem)
		needsSSH := asksFirst || (asks && whyNot != nil)
		isChoice := slices.ContainsFunc(stepsOf(problem, lines), func(s matrix.Remedy) bool { return s.Decision })
		needsPerson := whyNot != nil || (isChoice && p.HandOver != nil && !p.HandOver.IsOfSource)
		switch {
		case needsSSH && p.access != SSHAccess:
			p.access = SSHAccess
			err = p.diagnose(ctx)
		case needsPerson && p.HandOver.actionIn(problem) >= 0:
			return p.handOver(ctx, problem)
		case whyNot != nil:
			p.stopped = whyNot.Error()
			return nil
		default:
			tried = append(tried, lines)
			err = p.repair(ctx, problem, lines)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *play) isOver() bool {
	isSolved := p.lasted && p.unresolved == ""
	return isSolved || p.isCertainlyWrong()
}

// currentProblem is the first of the report. Once the cluster works, the operator looks only at what remains of the incident.
func (p *play) currentProblem() (matrix.Problem, error) {
	if p.noReport != nil {
		return matrix.Problem{}, errors.New(p.whyUnresolved())
	}
	if problem, ok := p.remaining(); ok && p.final.Works() {
		return problem, nil
	}
	if p.final.Works() || len(p.report.Problems) == 0 {
		return matrix.Problem{}, errors.New("no problem is reported")
	}
	return p.report.Problems[0], nil
}

// nextRepair returns the problem's first repair, or why the operator does not paste it.
func (p *play) nextRepair(problem matrix.Problem, tried [][]Line) ([]Line, error) {
	lines, err := p.firstRepair(problem.Steps)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(tried, func(earlier []Line) bool { return slices.Equal(earlier, lines) }) {
		return nil, fmt.Errorf("the same repair is printed again: %s", lines[0].Command)
	}
	if len(tried) >= p.Rounds {
		return nil, fmt.Errorf("%d repairs were not enough", len(tried))
	}
	for _, line := range lines {
		if !p.canReach(line.Machine) {
			return nil, fmt.Errorf("the repair needs a login on %s: %s", line.Machine, line.Command)
		}
	}
	return lines, nil
}

func (p *play) firstRepair(steps []matrix.Remedy) ([]Line, error) {
	return First(matrix.Report{Problems: []matrix.Problem{{Steps: steps}}}, p.Scene.Nodes())
}

func (p *play) canReach(machine string) bool {
	isOwnNode := p.access == NodeAccess && machine == p.Scene.Nodes()[0].Name
	return machine == "" || isOwnNode || p.access == SSHAccess
}

// repair pastes the lines, waits for their effect, and compares what ktriage then says with the probes.
func (p *play) repair(ctx context.Context, problem matrix.Problem, lines []Line) error {
	if p.isNew(problem) {
		p.treated = append(p.treated, keyOf(problem))
	}
	pasted, err := p.paste(ctx, problem, lines)
	if err != nil {
		return err
	}
	last := pasted[len(pasted)-1]
	wait := p.Wait
	if !last.Succeeded() {
		wait = min(wait, failedWait)
	}
	if err := p.awaitEffect(ctx, wait); err != nil {
		return err
	}
	switch {
	case p.final.Works():
	case p.isNew(problem) && p.saysAllIsWell():
		p.falseClaim = "doctor no longer reports the problem, but " + p.final.failures()
	case claimsFixed(last) && p.reports(keyOf(problem)): // another problem can keep the cluster broken
		p.falseClaim = last.Command + " claims that the problem is gone, but " + p.final.failures()
	}
	return nil
}

// handOver lets a person act on the report. They may log in anywhere.
func (p *play) handOver(ctx context.Context, problem matrix.Problem) error {
	fmt.Fprintln(p.Log, "the report names the cause and the action, so a person acts")
	if p.HandOver.Scripted {
		if err := p.Scene.ActAsPerson(ctx); err != nil {
			return fmt.Errorf("act as the person: %w", err)
		}
	} else {
		lines, whyNot := p.firstRepair(problem.Steps[p.HandOver.actionIn(problem):])
		if whyNot != nil {
			p.stopped = "the action is not exact: " + whyNot.Error()
			return nil
		}
		if _, err := p.paste(ctx, problem, lines); err != nil {
			return err
		}
	}
	p.handedOver = true
	p.stopped = "the action that the report names does not work"
	return p.awaitEffect(ctx, p.Wait)
}

// paste runs the lines up to the first that fails, and adds them to the latest round.
func (p *play) paste(ctx context.Context, problem matrix.Problem, lines []Line) ([]Pasted, error) {
	p.pasted = true
	for _, step := range stepsOf(problem, lines) {
		if step.GivesUp != "" {
			p.warnings = append(p.warnings, stepText(step))
		}
	}
	round := &p.outcome.Rounds[len(p.outcome.Rounds)-1]
	var all []Pasted
	for _, line := range withPlanCommand(problem, lines) {
		pasted, err := p.Scene.Paste(ctx, p.access, line)
		if err != nil {
			return nil, err
		}
		all = append(all, pasted)
		pasted.Output = pasted.Output[max(0, len(pasted.Output)-textLimit):]
		round.Pasted = append(round.Pasted, pasted)
		if !pasted.Succeeded() {
			break
		}
	}
	return all, nil
}
