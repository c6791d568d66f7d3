package host

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func TestMembers(t *testing.T) {
	got, err := ParseMembers([]byte(`[{"id":1,"peerURLs":["https://10.0.0.1:2380"],"name":"cp-1","clientURLs":["https://10.0.0.1:2379"]},{"id":2,"peerURLs":["https://10.0.0.2:2380"],"name":""}]`))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"https://10.0.0.1:2380": "cp-1", "https://10.0.0.2:2380": ""}, got); diff != "" {
		t.Error(diff)
	}
	if _, err := ParseMembers([]byte("404 page not found")); err == nil {
		t.Error("a page is taken for members")
	}
}

func FuzzMembers(f *testing.F) {
	fuzzseed.Add(f)
	f.Add([]byte(`[{"peerURLs":["https://10.0.0.1:2380"],"name":"cp-1"}]`))
	f.Fuzz(func(_ *testing.T, b []byte) { _, _ = ParseMembers(b) })
}
