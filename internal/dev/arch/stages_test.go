package arch

import (
	"strings"
	"testing"
)

// stages lists the directories of each stage, in the order of the data. A directory covers those below it, unless it ends
// in "/.". The longest match wins.
var stages = []struct {
	name string
	dirs []string
}{
	{"vocabulary and parsers", []string{
		"internal/atomicfile", "internal/kube", "internal/parse", "internal/model", "internal/ui",
		"collectors/.", "collectors/metrics", "collectors/objects", "collectors/redact", // the types of facts, and the readers of replies
		"checks/.", "checks/condition", "checks/effect", // the types of checks, findings and remedies
	}},
	{"facts", []string{"collectors"}},
	{"actions", []string{"internal/edit"}},
	{"analyses", []string{"internal/analysis"}},
	// On a node, the source runs analyses itself, so that keys and whole files stay there.
	{"sources", []string{
		"internal/live", "collectors/live", "collectors/capture", "collectors/evidence", "collectors/journal", "collectors/rounds",
	}},
	{"check", []string{"checks"}},
	{"judge", []string{"internal/judge"}},
	{"advise", []string{"internal/advise", "remediate/."}}, // the planner asks a recipe what it would do
	{"report", []string{"internal/report"}},
	{"configure", []string{"internal/config"}},
	{"remediate", []string{"remediate"}},
	{"run", []string{"internal/run"}},
	{"fix", []string{"internal/fix"}},
	{"command line", []string{"internal/cli", "cmd"}},
	{"development", []string{"internal/dev", "internal/integration"}},
}

// stageOf returns the index of a package's stage, or -1 if it has none.
func stageOf(importPath string) int {
	stage, longest := -1, 0
	for i, s := range stages {
		for _, dir := range s.dirs {
			if len(dir) > longest && under(importPath+"/.", []string{dir}) {
				stage, longest = i, len(dir)
			}
		}
	}
	return stage
}

func TestStagesImportOnlyEarlierStages(t *testing.T) {
	for _, p := range list(t, "./...") {
		own := stageOf(p.ImportPath)
		if own < 0 {
			t.Errorf("%s belongs to no stage", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			if other := stageOf(imported); strings.HasPrefix(imported, module+"/") && other > own {
				t.Errorf("%s (%s) imports %s, of the later stage %s", p.ImportPath, stages[own].name, imported, stages[other].name)
			}
		}
	}
}
