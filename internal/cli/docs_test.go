package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/cli/docgen"
)

func TestDocsAreUpToDate(t *testing.T) {
	const docs = "../../docs"
	want, err := docgen.Files(docs, Commands(), sharedFlags())
	if err != nil {
		t.Fatal(err)
	}
	for name, body := range want {
		got, err := os.ReadFile(filepath.Join(docs, name))
		if err != nil {
			t.Errorf("%v: run make docs", err)
			continue
		}
		if diff := cmp.Diff(string(body), string(got)); diff != "" {
			t.Errorf("docs/%s is out of date: run make docs (-want +got):\n%s", name, diff)
		}
	}
}
