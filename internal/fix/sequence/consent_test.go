package sequence

import (
	"testing"

	"github.com/ktriage/ktriage/remediate/txn"
)

func TestOnlyTheSameChangeIsConfirmedForAnotherHost(t *testing.T) {
	change := func(host, line string) (shown txn.Shown) {
		shown.Host = host
		shown.Binding.Add("/var/lib/kubelet/config.yaml", "", nil, []byte(line+"\n"))
		return shown
	}
	confirmed := consent{}
	confirmed.add(change("w-1", "failSwapOn: false"))
	if !confirmed.hasOnAnotherHost(change("w-2", "failSwapOn: false")) {
		t.Error("the same change needs a question of its own")
	}
	if confirmed.hasOnAnotherHost(change("w-2", "maxPods: 1")) || confirmed.hasOnAnotherHost(txn.Shown{Host: "w-2"}) {
		t.Error("another change counts as confirmed")
	}
}
