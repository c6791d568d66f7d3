package session

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"

	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// RunRestore runs the blocks of a runbook on this node, and stops at the first that fails. Each block can be repeated,
// so a second call continues the restore. It goes on if the terminal is lost, since the control plane may be down by then.
func RunRestore(ctx context.Context, blocks []restore.Block, discardsWrites bool, out io.Writer) error {
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	discard := restore.DiscardVariable + "="
	if discardsWrites {
		discard += "yes"
	}
	for i, block := range blocks {
		if ctx.Err() != nil {
			return usererr.Hint(fmt.Errorf("interrupted before step %d of %d", i+1, len(blocks)), restoreHint(i, ""))
		}
		fmt.Fprintf(out, "[%d/%d] %s\n", i+1, len(blocks), block.Title)
		bash := exec.Command("bash", "-c", block.Script)
		bash.Env = append(os.Environ(), discard)
		output, err := bash.CombinedOutput()
		if err != nil {
			return usererr.Hint(fmt.Errorf("step %d of %d failed (%w):\n%s", i+1, len(blocks), err, output), restoreHint(i, string(output)))
		}
	}
	return nil
}

// restoreHint says how to go on from the block with an index.
func restoreHint(block int, output string) string {
	hint := "in place of pasting a block, repeat this command, which continues the restore"
	if strings.Contains(output, restore.HasNewerWrites) {
		hint += "; to give up the newer writes, add --discard-local-writes"
	} else if strings.Contains(output, restore.CannotCompare) {
		hint += "; to give up a damaged database, add " + edit.DiscardDamagedFlag + ", or --discard-local-writes to give up any data"
	}
	if block > 0 {
		hint += "\nthe control plane may be stopped until then; ktriage doctor shows how far the restore has got"
	}
	return hint
}
