package generate

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

//go:embed method.md
var method string

const missesCaption = "For these changes, the last run of the trial did not name the change first, reported the wrong functions or exited 0:"

// Markdown is the page of one series, with the results of each build.
func Markdown(all []*Results) string {
	var s strings.Builder
	s.WriteString("# Generated faults\n\nThis page grades ktriage on random changes to a kubeadm cluster. `make generated` writes it.\n")
	for _, r := range all {
		title := "Results"
		if len(all) > 1 {
			title += " of " + trial.Cell(r.Name)
		}
		s.WriteString("\n## " + title + "\n")
		r.write(&s)
	}
	return s.String() + "\n" + method
}

func (r *Results) write(s *strings.Builder) {
	breaking := r.where(func(t Trial) bool { return t.Breaking() })
	harmless := r.where(func(t Trial) bool { return !t.Breaking() && !t.Transient })
	shape := map[bool]string{true: "one node", false: fmt.Sprint(r.Nodes, " nodes")}[r.Nodes == 1]
	if r.Layout != kubeadm.Stacked {
		shape += " with the layout `" + r.Layout.String() + "`"
	}
	if r.Chronic {
		shape += " with chronic trouble"
	}
	fmt.Fprintf(s, "\nThe run used seed %d and %s. Of %d changes, %d were breaking, %d harmless and %d transient.\n",
		r.Seed, shape, len(r.Trials), len(breaking), len(harmless), len(r.Trials)-len(breaking)-len(harmless))
	if len(breaking) > 0 {
		fmt.Fprintf(s, "The median breaking trial took %d s, with its recovery.\n", medianSeconds(breaking))
		r.writeGrades(s, breaking)
	}
	var rows []string
	for _, t := range breaking {
		mode := Probing
		if _, ok := t.Answers[mode]; !ok {
			mode = Plain
		}
		a := t.Answers[mode]
		if g := t.Grade(a); !g.First || g.ExitZero || !g.Function && len(a.Functions) > 0 && len(t.Broken) > 0 {
			rows = append(rows, trial.Row(trial.Cell(t.Doc), joinFunctions(t.Broken), joinFunctions(a.failing())))
		}
	}
	trial.WriteTable(s, missesCaption, rows, "change", "broken functions", "reported as failing or impaired")
	rows = nil
	for _, t := range harmless {
		for _, p := range t.Answers[Idle].Problems {
			if p.New {
				rows = append(rows, trial.Row(trial.Cell(t.Doc), trial.Cell(p.Target+": "+p.Summary)))
			}
		}
	}
	trial.WriteTable(s, "New problems after harmless changes. They are not graded: each may be a real risk, a restart or a false alarm.", rows, "change", "problem")
}

func (r *Results) writeGrades(s *strings.Builder, breaking []Trial) {
	grades := []string{"function right", "named first", "in top three", `wrong "confirmed"`, "exit 0"}
	var rows []string
	for _, mode := range []Mode{Idle, Plain, Remote, Probing, Recalling} {
		if cells := scores(breaking, mode); cells != nil {
			rows = append(rows, trial.Row(append([]string{mode.command()}, cells...)...))
		}
	}
	trial.WriteTable(s, "", rows, append([]string{"run"}, grades...)...)
	rows = nil
	for _, kind := range Kinds() {
		tried := r.where(func(t Trial) bool { return t.Kind == kind })
		broke := r.where(func(t Trial) bool { return t.Kind == kind && t.Breaking() })
		if len(tried) == 0 {
			continue
		}
		cells := scores(broke, Plain)
		if cells == nil {
			cells = make([]string, len(grades))
		}
		count := fmt.Sprintf("%d of %d", len(broke), len(tried))
		rows = append(rows, trial.Row(append([]string{string(kind), count}, cells...)...))
	}
	trial.WriteTable(s, "By kind of change, for `doctor`:", rows, append([]string{"kind", "breaking"}, grades...)...)
}

func (m Mode) command() string {
	return map[Mode]string{Idle: "`doctor`, idle", Plain: "`doctor`", Remote: "`doctor`, only a kubeconfig", Probing: "`doctor --probe`", Recalling: "`doctor`, with a healthy run"}[m]
}

// scores has a cell for each grade, or is nil if no trial has a run of that mode.
func scores(trials []Trial, mode Mode) []string {
	var function, first, topThree, confirmed, exitZero trial.Share
	reportsFunctions := false
	for _, t := range trials {
		a, ok := t.Answers[mode]
		if !ok {
			continue
		}
		g := t.Grade(a)
		reportsFunctions = reportsFunctions || len(a.Functions) > 0
		if len(t.Broken) > 0 {
			function.Add(g.Function)
		}
		first.Add(g.First)
		topThree.Add(g.TopThree)
		confirmed.Add(g.WrongConfirmed)
		exitZero.Add(g.ExitZero)
	}
	if first.Of == 0 {
		return nil
	}
	cells := []string{function.String(), first.String(), topThree.String(), fmt.Sprint(confirmed.Hits), fmt.Sprint(exitZero.Hits)}
	if !reportsFunctions {
		cells[0] = "not reported"
	}
	return cells
}

func (r *Results) where(keep func(Trial) bool) []Trial {
	return slices.DeleteFunc(slices.Clone(r.Trials), func(t Trial) bool { return !keep(t) })
}

func medianSeconds(trials []Trial) int {
	return trial.Median(trials, func(t Trial) int { return t.Seconds })
}

func (a Answer) failing() (out []Function) {
	for f, state := range a.Functions {
		if state == "fails" || state == "impaired" {
			out = append(out, f)
		}
	}
	slices.Sort(out)
	return out
}

func joinFunctions(list []Function) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ", ")
}
