package host

import (
	"slices"
	"testing"
)

func TestAChildsOutputIsNotItsSupervisors(t *testing.T) {
	const own = `time="2026-01-02 03:04:05" level=info msg="Waiting for the API server" component=leasepool`
	n := Node{Service: &Service{Role: K0s}}
	var journal Tail
	journal.Lines = []string{own, `time="2026-01-02 03:04:06" level=info msg="Error: unknown flag: --x" component=kube-scheduler stream=stderr`}
	if got := n.Program(K0s).Output(journal); !slices.Equal(got, []string{own}) {
		t.Errorf("k0s: got %q, want only its own line", got)
	}
	journal.Lines = []string{"Error: unknown flag: --x", "respawning in 5s"}
	child := n.Program(Scheduler)
	if got := child.Output(journal); child.Supervisor != AsChildProcess || !slices.Equal(got, journal.Lines[:1]) {
		t.Errorf("the scheduler: got %q under supervisor %d, want only its error, as a child", got, child.Supervisor)
	}
}
