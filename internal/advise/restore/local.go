package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A Block is one step of a runbook, for bash.
type Block struct {
	Title, Script string
}

// LocalBlocks returns the whole runbook in order. It fails if any block belongs on another node.
func (r *Runbook) LocalBlocks() ([]Block, error) {
	var others []string
	for _, m := range slices.Concat(r.Members, r.LeftOut) {
		if !r.Node.HasURL(m.URLs) {
			others = append(others, m.Label())
		}
	}
	switch {
	case len(others) > 0:
		return nil, fmt.Errorf("the restore has steps for other etcd members: %s", checks.List(others, 5))
	case len(r.Members) != 1 || len(r.LeftOut) > 0:
		return nil, fmt.Errorf("the restore is not that of one member: %s", staticetcd.InitialCluster(r.Members))
	case !r.HasAPIServer:
		return nil, fmt.Errorf("the restore has to stop the API servers, and %s has none", r.Node.Label())
	}
	var blocks []Block
	for i, s := range steps {
		// Every run begins at step 1, so step 2 has to lead on to an interrupted step 3.
		script := strings.Replace(s.script, swapBegunScript, "[ -d \"$staged\"/member ] || exit 0\n", 1)
		script = strings.Replace(script, ` "discard=$discard"`, "", 1) // the consent holds only for this run
		if i == 0 {
			script = forgetConsentScript + script
		}
		if script != "" {
			blocks = append(blocks, Block{Title: s.title, Script: "set -eu\n" + r.script(script, r.Members[0])})
		}
	}
	return blocks, nil
}

// forgetConsentScript keeps a run from discarding writes because an earlier run was allowed to.
const forgetConsentScript = `[ ! -e @RECORD@ ] || sed -i /^discard=/d @RECORD@
`

// IsComplete reports whether this very restore has already started the control plane on this node.
func (r *Runbook) IsComplete() bool {
	return r.Continues && r.Node.Unfinished.Record.Done == unfinished.Started
}
