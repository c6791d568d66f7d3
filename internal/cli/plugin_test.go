package cli

import "testing"

func TestThePluginRenamesOnlyLocalCommands(t *testing.T) {
	a := newApp(Invocation{Args: []string{"kubectl-ktriage"}})
	a.root("version")
	nodeSteps := []string{"ktriage doctor", "cp a b && ktriage etcd restore-runbook b"}
	for _, text := range []string{
		"  ktriage doctor\n", "\x1b[36mktriage doctor\x1b[0m", "  cp a b && ktriage etcd restore-runbook b\n",
		"ssh cp-1 sudo ktriage certs", "start it:\n    on cp-2: ktriage doctor --node", "\x1b[36mkubectl ktriage certs",
	} {
		if got := a.Rename(text, nodeSteps...); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
	got := a.Rename("More: ktriage doctor --full, \x1b[36mktriage certs", nodeSteps...)
	if want := "More: kubectl ktriage doctor --full, \x1b[36mkubectl ktriage certs"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
