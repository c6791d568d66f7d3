package remoteedit

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestWhatSeveralHostsPrintIsShownOnce(t *testing.T) {
	const standby = "it is not verified:\n  - it is a standby\n"
	seen := outputs{}
	got := seen.label("cp-1", standby) + seen.label("cp-2", standby+"LOST: a pod\n") + seen.label("cp-3", standby)
	const want = "cp-1: it is not verified:\n  - it is a standby\n" +
		"cp-2: it is not verified:\n  - it is a standby\ncp-2: LOST: a pod\n" +
		"cp-3: the same as on cp-1\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestTheLastHostOfAPlanHasNoSuccessor(t *testing.T) {
	hosts := []string{"cp-1", "cp-2"}
	for i, want := range []bool{true, false} {
		args := Command{Brief: true}.argsFor(hosts[i:])
		if got := slices.Contains(args, "--"+SuccessorFlag); got != want {
			t.Errorf("%s gets %q", hosts[i], args)
		}
	}
}

func TestANodeGetsAnAnswerToEachOfItsQuestions(t *testing.T) {
	answers, stdin := io.Pipe()
	stdout, out := io.Pipe()
	defer stdin.Close()
	ctx, nearEnd := Serve(t.Context(), &console.Console{Stdin: answers, Stdout: out})
	var got []bool
	go func() {
		defer out.Close()
		got = []bool{nearEnd.Decide(ctx, "first?"), nearEnd.Decide(ctx, "second?"), nearEnd.Confirm(ctx)}
	}()
	var asked strings.Builder
	terminal := console.Console{Stdin: strings.NewReader("no\nyes\nyes\n"), Stdout: io.Discard, Stderr: &asked}
	r := relay{console: terminal, operator: txn.Terminal{Console: &terminal}, host: "cp-1"}
	if err := r.run(t.Context(), stdin, stdout); err != nil {
		t.Fatal(err)
	}
	if want := []bool{false, true, true}; !slices.Equal(got, want) || !strings.Contains(asked.String(), "On cp-1: second?") {
		t.Errorf("got %v after %q, want %v", got, asked.String(), want)
	}
}
