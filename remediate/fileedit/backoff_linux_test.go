package fileedit

import "testing"

func TestTheEndOfABackOffStartsOnlyWhatHasExited(t *testing.T) {
	r := newServiceRig(t)
	apiServer, scheduler := r.Container("kube-apiserver"), r.Container("kube-scheduler")
	end := func() {
		t.Helper()
		r.must(r.runner.Perform(t.Context(), BackOffEnd{Node: r.node()}))
	}

	end()
	r.says("no component has exited")
	if r.Container("kube-scheduler") != scheduler {
		t.Fatal("a scheduler that runs was restarted")
	}

	r.Crash("kube-scheduler")
	end()
	r.says("started kube-scheduler")
	if r.Container("kube-scheduler") == scheduler || r.Container("kube-apiserver") != apiServer {
		t.Error("the wrong components were started")
	}

	r.Crash("kube-apiserver")
	r.Crash("kube-scheduler")
	end()
	r.says("started kube-apiserver and kube-scheduler")
	r.hasEntries(0)
}
