package remoteedit

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A farEnd plays a node, on which an edit takes a minute.
type farEnd struct {
	isDown bool
	exit   int
}

func (f farEnd) session(edits *atomic.Int32) session {
	return func(talk sshnode.Dialogue) (sshnode.Exit, *collectors.Gap) {
		answers, stdin := io.Pipe()
		stdout, out := io.Pipe()
		exit := sshnode.Exit{}
		go func() {
			defer out.Close()
			if f.isDown {
				fmt.Fprintln(out, needsNoTurn)
			}
			fmt.Fprintln(out, binding+"{}")
			fmt.Fprintln(out, question)
			answer, _ := bufio.NewReader(answers).ReadString('\n')
			if answer == yesTogether+"\n" {
				fmt.Fprintln(out, output+"told that it runs together")
			} else if answer != yes+"\n" {
				exit.Code = exitRefused
				return
			}
			edits.Add(1)
			time.Sleep(time.Minute)
			fmt.Fprintln(out, verified)
			exit.Code = f.exit
		}()
		if err := talk(stdin, stdout); err != nil {
			return exit, collectors.Gapf(collectors.Malformed, "%v", err)
		}
		return exit, nil
	}
}

// A consenter confirms the latest preview, as the operator of a plan's step does.
type consenter struct {
	latest    string
	declined  string
	confirmed []string
}

func (c *consenter) Show(preview txn.Shown) error {
	c.latest = preview.Host
	return nil
}

func (c *consenter) Confirm(context.Context) bool {
	c.confirmed = append(c.confirmed, c.latest)
	return c.latest != c.declined
}

func (*consenter) Decide(context.Context, string) bool { return false }

func TestNodesAreEditedTogetherOnlyIfAllAreDown(t *testing.T) {
	down, failing := farEnd{isDown: true}, farEnd{isDown: true, exit: 5}
	hosts := []string{"cp-1", "cp-2", "cp-3"}
	for name, test := range map[string]struct {
		nodes           []farEnd
		mayRunTogether  bool
		minutes, edited int
		failure         string
	}{
		"all are down":        {[]farEnd{down, down, down}, true, 1, 3, ""},
		"one works":           {[]farEnd{down, down, {}}, true, 3, 3, ""},
		"another kind":        {[]farEnd{down, down, down}, false, 3, 3, ""},
		"one fails, together": {[]farEnd{failing, down, down}, true, 1, 3, "failed on cp-1 (exit code 5); done: cp-2, cp-3"},
		"one fails, in turn":  {[]farEnd{down, failing, {}}, true, 2, 2, "failed on cp-2 (exit code 5); done: cp-1; not tried: cp-3"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				operator := &consenter{}
				var edits atomic.Int32
				var printed strings.Builder
				r := &rollout{
					Command: Command{Brief: true, MayRunTogether: test.mayRunTogether, Operator: operator}, hosts: hosts,
					console: console.Console{Stdin: strings.NewReader(""), Stdout: &printed, Stderr: io.Discard},
				}
				for _, node := range test.nodes {
					r.sessions = append(r.sessions, node.session(&edits))
				}
				began := time.Now()
				err := r.run(t.Context(), Stop)
				if got := int(time.Since(began).Minutes()); got != test.minutes {
					t.Errorf("it took %d minutes, want %d", got, test.minutes)
				}
				if got := slices.Sorted(slices.Values(operator.confirmed)); !slices.Equal(got, hosts[:test.edited]) {
					t.Errorf("the confirmed previews are those of %q, want %q", got, hosts[:test.edited])
				}
				if got, want := strings.Contains(printed.String(), "runs together"), test.minutes == 1; got != want {
					t.Errorf("the nodes were told that they run together: %t, want %t", got, want)
				}
				if got := int(edits.Load()); got != test.edited {
					t.Errorf("%d nodes were edited, want %d", got, test.edited)
				}
				failure, hasFailed := errors.AsType[*txn.Failure](err)
				if (hasFailed && failure.Error() != test.failure) || (!hasFailed && (err != nil || test.failure != "")) {
					t.Errorf("got error %v, want the failure %q", err, test.failure)
				}
			})
		})
	}
}

func TestNoNodeIsEditedTogetherIfOneIsDeclined(t *testing.T) {
	var edits atomic.Int32
	down := farEnd{isDown: true}.session(&edits)
	r := &rollout{
		Command: Command{MayRunTogether: true, Operator: &consenter{declined: "cp-2"}},
		console: console.Console{Stdout: io.Discard, Stderr: io.Discard},
		hosts:   []string{"cp-1", "cp-2", "cp-3"}, sessions: []session{down, down, down},
	}
	if err := r.run(t.Context(), Stop); !errors.Is(err, txn.ErrNotConfirmed) || edits.Load() != 0 {
		t.Errorf("got %v and %d edits, want a refusal and none", err, edits.Load())
	}
}

func TestThePreviewSaysThatNodesAreEditedTogether(t *testing.T) {
	previewing := func(lines ...string) session {
		return func(talk sshnode.Dialogue) (sshnode.Exit, *collectors.Gap) {
			if err := talk(unheard{io.Discard}, strings.NewReader(strings.Join(append(lines, binding+"{}"), "\n"))); err != nil {
				t.Error(err)
			}
			return sshnode.Exit{}, nil
		}
	}
	for want, second := range map[bool]session{true: previewing(needsNoTurn), false: previewing()} {
		var printed strings.Builder
		r := &rollout{
			Command: Command{Brief: true, MayRunTogether: true, Operator: &consenter{}}, readOnly: true,
			console: console.Console{Stdout: &printed, Stderr: io.Discard},
			hosts:   []string{"cp-1", "cp-2"}, sessions: []session{previewing(needsNoTurn), second},
		}
		if err := r.run(t.Context(), Stop); err != nil || strings.Contains(printed.String(), togetherNote) != want {
			t.Errorf("got %v and %q, want the note: %t", err, &printed, want)
		}
	}
}

func TestOnlyTheLastNodeStoresAnEditThatAllHaveKept(t *testing.T) {
	for firstExit, want := range map[int][]bool{0: {false, true}, 5: {false, false}} {
		synctest.Test(t, func(t *testing.T) {
			got := make([]bool, 2)
			r := &rollout{
				Command: Command{MayRunTogether: true, Operator: &consenter{}}, hosts: []string{"cp-1", "cp-2"},
				console: console.Console{Stdout: io.Discard, Stderr: io.Discard},
			}
			for i := range r.hosts {
				r.sessions = append(r.sessions, serving(func(ctx context.Context, near *NearEnd) int {
					if near.Show(txn.Shown{MayRunTogether: true}) != nil || !near.Confirm(ctx) {
						return exitRefused
					}
					if got[i] = near.IsLastToSucceed(ctx); i > 0 {
						return 0
					}
					time.Sleep(time.Minute) // the first node is the slowest
					return firstExit
				}))
			}
			if err := r.run(t.Context(), Stop); (err != nil) != (firstExit != 0) || !slices.Equal(got, want) {
				t.Errorf("after the exit code %d: got %v and %v, want %v", firstExit, got, err, want)
			}
		})
	}
}
