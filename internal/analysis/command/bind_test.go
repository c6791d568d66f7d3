package command

import (
	"strings"
	"testing"
)

func TestBind(t *testing.T) {
	for _, marked := range []string{ // ^ is where the ID belongs
		"ktriage fix object node/w-1 --set 'a=b c'^",
		"kubectl ktriage fix etcd-defrag^ && ktriage doctor",
		"ktriage fix restart kubelet --ssh=cp-1^ && sudo ktriage fix etcd-member-replace^",
		"ktriage fix --problem 1c0ffee5^",
		"ktriage fix undo 4f2a9c",
		"ktriage fix etcd-defrag --from demo",
		"ktriage fix etcd-defrag --kubeconfig /dev/null --etcd-endpoints https://10.0.0.1:2379",
		"kubectl annotate node w-1 'note=ktriage fix it'",
	} {
		want := strings.ReplaceAll(marked, "^", " --cluster-id=0123ab")
		if got := Bind(Bind(strings.ReplaceAll(marked, "^", ""), "0123ab"), "0123ab"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
