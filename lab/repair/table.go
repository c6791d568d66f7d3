package repair

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/matrix"
)

// A Table has the latest result of each case, by name.
type Table map[string]Result

// Load reads a table. A missing file is an empty one.
func Load(file string) (Table, error) {
	t := Table{}
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &t)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	return t, nil
}

// Save writes what Load reads.
func (t Table) Save(file string) error {
	data, err := json.MarshalIndent(t, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(data, '\n'), 0o644)
}

const introduction = `# Printed repairs, executed

` + "`make repairs`" + ` injects each lab fault, runs ` + "`doctor`" + `, and pastes the repair steps of the first problem into a shell, unchanged. It
answers yes when asked. The lab then [measures the cluster itself](../../lab/README.md#repairs) and runs the printed verify step.
A step needs a decision unless it is reversible and confined to what is already broken; such a step is listed, and not run.

`

const notes = `
"Made worse" means that something healthy before the repair is broken after it, or that data is lost. The process lab has no kubelet
and no systemd, so it executes only kubectl, ktriage and etcdctl. Rows marked "capture" come from replaying a capture of the fault,
whose report had no repair that the lab can run. The clusters run Kubernetes 1.34; the kubeadm ones have
manifests with quoted and split flags, comments and sidecars, beside backup copies. ktriage was developed against these faults, so the
figures guard against regressions and do not predict results on new incidents.
`

// Markdown is the page for these cases.
func (t Table) Markdown(cases []Case) string {
	var results []Result
	var missing []string
	builds := map[string]bool{}
	all, confirmed := map[Outcome]int{}, map[Outcome]int{}
	for _, c := range cases {
		r, ok := t[c.Name]
		if !ok {
			missing = append(missing, "`"+c.Name+"`")
			continue
		}
		results, builds[r.Build] = append(results, r), true
		all[r.Outcome]++
		if r.Confidence == "confirmed" {
			confirmed[r.Outcome]++
		}
	}
	var b strings.Builder
	b.WriteString(introduction)
	fmt.Fprintf(&b, "Of %d faults, %d are repaired by their printed steps and %d need a decision. Failed: %d. Made worse: %d.\n\n",
		len(results), all[Repaired], all[Decision], all[Failed], all[MadeWorse])
	if len(missing) > 0 {
		fmt.Fprintf(&b, "The run is partial. Not run, and not counted: %s.\n\n", strings.Join(missing, ", "))
	}
	b.WriteString("| outcome | confirmed causes | all faults |\n|---|---|---|\n")
	outcomes := []Outcome{MadeWorse, Failed, Repaired, Decision, NoRepair, Unmeasured, NotExecutable}
	for _, o := range outcomes {
		fmt.Fprintf(&b, "| %s | %d | %d |\n", o, confirmed[o], all[o])
	}
	b.WriteString(notes)
	if len(builds) > 1 {
		fmt.Fprintf(&b, "\nThe rows are from %d builds of ktriage.\n", len(builds))
	}
	for _, o := range outcomes {
		if all[o] == 0 {
			continue
		}
		fmt.Fprintf(&b, "\n## %s%s\n\n", strings.ToUpper(string(o[:1])), o[1:])
		b.WriteString("| fault | source | first problem | confidence | repair | verify step |\n|---|---|---|---|---|---|\n")
		for _, r := range results {
			if r.Outcome == o {
				b.WriteString(r.row())
			}
		}
	}
	return b.String()
}

func (r Result) row() string {
	source, first := "lab", r.Check
	if r.Replayed {
		source = "capture"
	}
	if r.Grade != matrix.Exact {
		first += " (" + string(r.Grade) + ")"
	}
	var repair []string
	for _, command := range r.Commands {
		repair = append(repair, "`"+cell(command)+"`")
	}
	repair = slices.DeleteFunc(append(repair, cell(r.Detail)), func(s string) bool { return s == "" })
	return fmt.Sprintf("| %s | %s | %s | %s | %s | %s |\n", r.Name, source, first, r.Confidence, strings.Join(repair, "; "), r.Verification)
}

// cell shortens text to one short line of a table.
func cell(text string) string {
	const most = 130
	short := []rune(strings.Join(strings.Fields(text), " "))
	if len(short) > most {
		short = append(short[:most], '…')
	}
	return strings.NewReplacer("|", `\|`, "`", "'").Replace(string(short))
}
