package remoteedit

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A relay shows what a node says, and asks its questions.
type relay struct {
	console      console.Console
	operator     txn.Operator
	host         string
	startTestPod PodStarter
	// confirmation, if set, is sent in the place of yes.
	confirmation string
	// awaitOthers is set for the last of the hosts that run together. It reports whether all others have succeeded.
	awaitOthers func() bool

	preview txn.Shown
	// These are what the node has said about its edit.
	isVerified, wasDown, isWorker, needsNoTurn bool
	// latestPod is how the start of its latest test pod has ended, if the near end has made that.
	latestPod canary.Outcome
}

// run returns at the end of the node's output. When the operator is gone, it makes the node restore.
func (r *relay) run(ctx context.Context, stdin io.WriteCloser, stdout io.Reader) error {
	lines := bufio.NewScanner(stdout)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		if err := r.handle(ctx, lines.Text(), stdin); err != nil {
			stdin.Close()
		}
	}
	return lines.Err()
}

func (r *relay) handle(ctx context.Context, line string, stdin io.Writer) (err error) {
	printable := func(line string) string { return r.console.Rename(term.Clean(line)) + "\n" }
	switch {
	case line == question && r.operator.Confirm(ctx):
		_, err = fmt.Fprintln(stdin, cmp.Or(r.confirmation, yes))
	case line == question:
		err = txn.ErrNotConfirmed
	case strings.HasPrefix(line, decision):
		answer := "no"
		if r.operator.Decide(ctx, "on "+r.host+": "+term.Clean(line[len(decision):])) {
			answer = yes
		}
		_, err = fmt.Fprintln(stdin, answer)
	case strings.HasPrefix(line, testPod):
		err = r.answerPodRequest(ctx, line[len(testPod):], stdin)
	case line == lastToSucceed:
		answer := "no"
		if r.awaitOthers != nil && r.awaitOthers() {
			answer = yes
		}
		_, err = fmt.Fprintln(stdin, answer)
	case line == worker:
		r.isWorker = true
	case line == verified:
		r.isVerified = true
	case line == outage:
		r.wasDown = true
	case line == needsNoTurn:
		r.preview.MayRunTogether, r.needsNoTurn = true, true
	case strings.HasPrefix(line, diffLine):
		r.preview.Diff += printable(line[len(diffLine):])
	case strings.HasPrefix(line, previewLine):
		r.preview.Text += printable(line[len(previewLine):])
	case strings.HasPrefix(line, testObjects):
		err = json.Unmarshal([]byte(line[len(testObjects):]), &r.preview.TestObjects)
	case strings.HasPrefix(line, binding):
		r.preview.Host = r.host
		if err = json.Unmarshal([]byte(line[len(binding):]), &r.preview.Binding); err == nil {
			err = r.operator.Show(r.preview)
		}
		r.preview = txn.Shown{}
	case strings.HasPrefix(line, note):
		r.console.Note("%s: %s", r.host, strings.TrimPrefix(line[len(note):], "ktriage: "))
	case strings.HasPrefix(line, passing):
		r.console.Passing("%s: %s", r.host, strings.TrimPrefix(line[len(passing):], "ktriage: "))
	default:
		_, err = io.WriteString(r.console.Stdout, printable(strings.TrimPrefix(line, output)))
	}
	return err
}
