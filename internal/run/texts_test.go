package run

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

func TestARecordListsOnlyTheFilesThatAreStored(t *testing.T) {
	const text = "version = 2\n"
	store, digest := textStore(t.TempDir()+"/files"), host.TextDigest([]byte(text))
	record := &healthy.Record{At: time.Now(), Setup: healthy.Setup{Parts: []healthy.Part{
		{Kind: "Node"}, {File: healthy.File{Digest: digest}}, {File: healthy.File{Digest: "unsent"}},
	}}}
	var node filecopy.Node
	node.Files.Texts = map[string]string{digest: text}
	if err := store.keep(record, filecopy.Nodes{node}); err != nil {
		t.Fatal(err)
	}
	if got, _ := store.read(digest); got != text || len(store.filter(record).Setup.Parts) != 2 || len(record.Setup.Parts) != 3 {
		t.Errorf("got the text %q and the parts %+v, want all but the unsent one", got, store.filter(record).Setup.Parts)
	}
	if err := store.keep(&healthy.Record{At: record.At.Add(2 * unlistedFor)}, nil); err != nil {
		t.Fatal(err)
	}
	if left, _ := os.ReadDir(string(store)); len(left) != 0 {
		t.Errorf("got %v, want the unlisted text removed", left)
	}
}

func TestOnlyTheNearEndGetsTheContentOfFiles(t *testing.T) {
	for _, forPeer := range []bool{false, true} {
		var archive bytes.Buffer
		rec := RecordOptions{Stream: &archive, ForPeer: forPeer}.recorder(&archive)
		rec.Record(collectors.Request{Verb: collectors.Get, URL: host.FilesURL}, 0, &collectors.Reply{}, []byte(`{"endpoint":"kept","texts":{"a":"a comment"}}`), nil)
		if err := rec.Close(capture.Meta{}); err != nil {
			t.Fatal(err)
		}
		unpacked, err := gzip.NewReader(&archive)
		if err != nil {
			t.Fatal(err)
		}
		all, err := io.ReadAll(unpacked)
		if hasText := bytes.Contains(all, []byte("a comment")); err != nil || hasText != forPeer || !bytes.Contains(all, []byte("kept")) {
			t.Errorf("for the near end %t: the capture has the text %t, %v", forPeer, hasText, err)
		}
	}
}
