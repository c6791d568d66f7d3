package sequence

import (
	"testing"

	"github.com/ktriage/ktriage/remediate/txn"
)

func TestAChangeIsPreviewedOnceForAllNodes(t *testing.T) {
	p := previewer{consent: consent{}, earlier: new([]txn.Shown)}
	for _, node := range []struct{ host, removed, notes string }{
		{"cp-1", "--a\n", "restarts etcd\n"},
		{"cp-2", "--a\n", "restarts etcd\nWARNING: it is the leader\n"},
		{"cp-3", "--b\n", "restarts etcd\n"},
	} {
		shown := txn.Shown{Host: node.host, Diff: "-" + node.removed, Text: node.notes}
		shown.Binding.Add("etcd.yaml", "", []byte(node.removed), []byte{})
		if err := p.Show(shown); err != nil {
			t.Fatal(err)
		}
	}
	const want = "== cp-1\n---a\nrestarts etcd\n" +
		"== cp-2: the same change as on cp-1\nWARNING: it is the leader\n" +
		"== cp-3\n---b\nrestarts etcd\n"
	if got := p.output.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
