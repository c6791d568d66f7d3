package fileedit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// oomKilled is the runtime's reason for a container that has reached its memory limit.
const oomKilled = "OOMKilled"

// lastError returns why a container ended or fails, in its own words if it has any.
func (n *Node) lastError(ctx context.Context, c cri.Container) string {
	var status cri.Status
	_ = n.runtime(func(conn cri.Conn) (err error) { // the container may be gone
		status, err = conn.Status(ctx, c.ID)
		return err
	})
	var log []byte
	if f, err := os.Open(n.root.Path(status.Log)); err == nil {
		_, _ = f.Seek(-128<<10, io.SeekEnd) // fails for a shorter log
		log, _ = io.ReadAll(f)
		f.Close()
	}
	logged := errorIn(lastwords.Read(status.Log, log))
	switch {
	case !c.Exited, logged != "" && status.Reason != oomKilled:
		return logged
	case status.Reason == "":
		return ""
	}
	return fmt.Sprintf("%s, exit code %d%s", status.Reason, status.Exit, prefixed(": ", redact.Quote(status.Message)))
}

func (n *Node) kubeletLog(ctx context.Context) lastwords.Tail { return n.unitLog(ctx, kubeletUnit) }

func (n *Node) unitLog(ctx context.Context, unit string) lastwords.Tail {
	if n.unitJournal == nil {
		return lastwords.Tail{}
	}
	return lastwords.Read("", n.unitJournal(ctx, unit))
}

func unitJournal(ctx context.Context, unit string) []byte {
	cmd := exec.CommandContext(ctx, "journalctl", "--unit="+unit, "--lines=60", "--output=cat", "--no-pager")
	log, _ := cmd.Output()
	return log
}

func errorIn(tail lastwords.Tail) string {
	_, why := tail.Why()
	return cmp.Or(tail.Died(), why, tail.About(""))
}

var flagError = lazyregexp.New(
	`(?:unknown flag: |flag provided but not defined: |invalid argument .* for ")--?([\w-]+)`)

// rejectedFlagIn returns the flag that an error rejects, or "". isUnknown says that the program has no such flag.
func rejectedFlagIn(lastError string) (flag string, isUnknown bool) {
	match := flagError().FindStringSubmatch(lastError)
	if match == nil {
		return "", false
	}
	return match[1], !strings.HasPrefix(match[0], "invalid argument")
}

// noteRejectedFlag returns the flag on which a reader exited before the edit, and remembers one that does not exist.
func (e *Edit) noteRejectedFlag(lastError string) string {
	flag, isUnknown := rejectedFlagIn(lastError)
	if isUnknown {
		e.unknownFlag = flag
	}
	return flag
}
