package trial

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, dir string, retention Retention) *Store[string] {
	t.Helper()
	store, err := Open[string](dir, retention)
	must(t, err)
	return store
}

func TestStoreRejectsForeignFiles(t *testing.T) {
	for content, want := range map[string]string{"{": "unexpected end", `{"fault": "other", "build": "b"}`: "is not the file of a result"} {
		dir := t.TempDir()
		file := filepath.Join(dir, "b", "f.json")
		must(t, WriteFile(file, []byte(content), 0o644))
		_, err := Open[string](dir, EachBuild)
		if err == nil || !strings.Contains(err.Error(), file) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want the file and %q", content, err, want)
		}
	}
}

func TestStoreKeepsSimilarIDsApart(t *testing.T) {
	dir := t.TempDir()
	ids := []string{"a/b", "a:b", "a_b", "../b"}
	for _, id := range ids {
		must(t, open(t, dir, EachBuild).Save(Identity{ID: id}, "build", id))
	}
	for _, id := range ids {
		if got, _ := open(t, dir, EachBuild).Get(Identity{ID: id}, "build"); got != id {
			t.Errorf("got the result of %q, want that of %q", got, id)
		}
	}
	if files, _ := os.ReadDir(filepath.Join(dir, "build")); len(files) != len(ids) {
		t.Errorf("got %v, want one file for each result", files)
	}
}

func TestRetention(t *testing.T) {
	fault := Identity{ID: "f"}
	for retention, keepsOld := range map[Retention]bool{EachBuild: true, LatestBuild: false} {
		dir := t.TempDir()
		must(t, open(t, dir, retention).Save(fault, "old", "first"))
		must(t, open(t, dir, retention).Save(fault, "new", "second"))
		store := open(t, dir, retention)
		if _, got := store.Get(fault, "old"); got != keepsOld {
			t.Errorf("retention %d: the old build has a result: %t", retention, got)
		}
		if got, _ := store.Get(fault, "new"); got != "second" {
			t.Errorf("retention %d: the new build has %q", retention, got)
		}
	}
}
