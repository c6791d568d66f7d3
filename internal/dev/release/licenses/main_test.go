package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// inModule returns the packages dirs of a module whose files each hold their own name.
func inModule(t *testing.T, files []string, dirs ...string) []pkg {
	t.Helper()
	tree := fstest.MapFS{}
	for _, name := range files {
		tree[name] = &fstest.MapFile{Data: []byte("text of " + name + "\n")}
	}
	root := t.TempDir()
	if err := os.CopyFS(root, tree); err != nil {
		t.Fatal(err)
	}
	var pkgs []pkg
	for _, dir := range dirs {
		pkgs = append(pkgs, pkg{"example.com/m/" + dir, filepath.Join(root, dir), &module{"example.com/m", "v1.0.0", root}})
	}
	return pkgs
}

func TestAPackageWithoutALicenceIsAnError(t *testing.T) {
	_, err := render(inModule(t, []string{"NOTICE", "a/license.go", "b/LICENSE"}, "b", "a"))
	if want := "example.com/m/a has no licence"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want %q", err, want)
	}
}

func TestEachFileAboveALinkedPackageAppearsOnce(t *testing.T) {
	files := []string{"LICENSE.md", "NOTICE", "README", "a/license.go", "fork/COPYING", "fork/b/b.go", "unlinked/LICENSE"}
	got, err := render(inModule(t, files, "fork/b", "a"))
	if err != nil {
		t.Fatal(err)
	}
	want := "==== example.com/m@v1.0.0: LICENSE.md ====\n\ntext of LICENSE.md\n\n" +
		"==== example.com/m@v1.0.0: NOTICE ====\n\ntext of NOTICE\n\n" +
		"==== example.com/m@v1.0.0: fork/COPYING ====\n\ntext of fork/COPYING\n\n"
	if string(got) != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
