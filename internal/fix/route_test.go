package fix

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/session"
)

// refuseLogins replaces ssh with a program that fails, and returns a function that lists the destinations of its runs.
func refuseLogins(t *testing.T) (attempts func() []string) {
	dir := t.TempDir()
	log := filepath.Join(dir, "log")
	script := "#!/bin/sh\nuntil [ $1 = -- ]; do shift; done\necho $2 >>'" + log + "'\necho 'ops@cp-1: Permission denied (publickey).' >&2\nexit 255\n"
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	return func() []string {
		lines, _ := os.ReadFile(log)
		return strings.Fields(string(lines))
	}
}

func TestTheRouteToEtcdIsChosenOnceForAllSteps(t *testing.T) {
	ssh, exec := command.Route{SSH: true}, command.Route{Exec: true}
	const askSSH, askExec = "(--ssh)?", "(--etcd-via exec)?"
	for _, tt := range []struct {
		name          string
		usable        []command.Route
		allowed       command.Route
		answers       string // none means that there is no terminal
		wantQuestions []string
		wantLogins    int
		wantError     []string // none means that exec is taken
	}{
		{name: "ssh is offered first", usable: []command.Route{ssh, exec}, answers: "n\ny\n", wantQuestions: []string{askSSH, askExec}},
		{name: "an allowed route needs no question", usable: []command.Route{ssh, exec}, allowed: exec, answers: "y\n"},
		{
			name: "a failed login leads to the next route", usable: []command.Route{ssh, exec}, allowed: command.OverSSH("ops@cp-1"),
			answers: "y\n", wantQuestions: []string{askExec}, wantLogins: 1,
		},
		{
			name: "a script gets the failure and the other command", usable: []command.Route{ssh, exec}, allowed: command.OverSSH("ops@cp-1"),
			wantLogins: 1, wantError: []string{"Permission denied", "run --etcd-via exec"},
		},
		{
			name: "a declined route is not offered again", usable: []command.Route{ssh, exec}, answers: "n\nn\ny\ny\n",
			wantQuestions: []string{askSSH, askExec}, wantError: []string{"run --ssh", "run --etcd-via exec"},
		},
		{name: "exec is not taken for work that it cannot do", usable: []command.Route{ssh}, allowed: exec, wantError: []string{"run --ssh"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			logins := refuseLogins(t)
			var stderr strings.Builder
			env := &run.Env{Console: console.Console{Stdin: strings.NewReader(tt.answers), Stderr: &stderr, Getenv: func(string) string { return "" }}}
			routes := RouteChooser{Env: env, MayAsk: tt.answers != "", Allowed: func() command.Route { return tt.allowed }}
			for range 2 { // a preview, and the step itself
				var source run.Options
				_, _, err := routes.Open(t.Context(), &source, &session.NoRoute{Routes: tt.usable}, func(route command.Route) string {
					return "run " + strings.Join(route.Flags(), " ")
				})
				if wantsExec := tt.wantError == nil; source.Etcd.ViaExec != wantsExec || (err == nil) != wantsExec {
					t.Fatalf("got exec: %t and the error %v, want exec: %t", source.Etcd.ViaExec, err, wantsExec)
				}
				for _, want := range tt.wantError {
					if got := err.Error() + "\n" + usererr.HintOf(err); !strings.Contains(got, want) {
						t.Errorf("the error lacks %q:\n%s", want, got)
					}
				}
			}
			questions := strings.Split(stderr.String(), " [y/N]")
			if len(questions)-1 != len(tt.wantQuestions) {
				t.Fatalf("want the questions %q, got:\n%s", tt.wantQuestions, &stderr)
			}
			for i, want := range tt.wantQuestions {
				if !strings.HasSuffix(questions[i], want) {
					t.Errorf("question %d is %q, want %q", i+1, questions[i], want)
				}
			}
			if got := len(logins()); got != tt.wantLogins {
				t.Errorf("got %d logins, want %d", got, tt.wantLogins)
			}
		})
	}
}

func TestARelayedStepTriesOnlyTheAllowedNodes(t *testing.T) {
	for name, tt := range map[string]struct {
		allowed command.Route
		want    []string
	}{
		"the plan's node comes first": {command.OverSSH("cp-3", "cp-1"), []string{"cp-1", "cp-3"}},
		"it is not tried twice":       {command.OverSSH("cp-1"), []string{"cp-1"}},
		"another node replaces it":    {command.OverSSH("cp-2"), []string{"cp-2"}},
		"no login is allowed":         {command.Route{Exec: true}, nil},
	} {
		logins := refuseLogins(t)
		env := &run.Env{Console: console.Console{Stderr: new(strings.Builder), Getenv: func(string) string { return "" }}}
		routes := RouteChooser{Env: env, Allowed: func() command.Route { return tt.allowed }}
		if _, err := routes.OpenRelay(t.Context(), new(run.Options), command.OverSSH("cp-1")); err == nil || !slices.Equal(logins(), tt.want) {
			t.Errorf("%s: got the logins %q and the error %v, want %q and an error", name, logins(), err, tt.want)
		}
	}
}
