package arch

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unlisted are the top-level directories without a row: build output, and internal, whose children have the rows.
var unlisted = []string{"bin", "dist", "internal"}

var (
	directoryRow = regexp.MustCompile("(?m)^\\| `([^`]+)` \\|")
	sourcePath   = regexp.MustCompile("`((?:cmd|checks|collectors|remediate|internal|docs|\\.ci)/[\\w./-]+)`")
)

func readPage(t *testing.T, name string) string {
	t.Helper()
	page, err := fs.ReadFile(os.DirFS(root(t)), name)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestArchitectureHasARowForEachDirectory(t *testing.T) {
	_, section, _ := strings.Cut(readPage(t, "docs/architecture.md"), "\n## Directories\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var rows, dirs []string
	for _, row := range directoryRow.FindAllStringSubmatch(section, -1) {
		rows = append(rows, row[1])
	}
	for parent, prefix := range map[string]string{".": "", "internal": "internal/"} {
		entries, err := fs.ReadDir(os.DirFS(root(t)), parent)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if dir := prefix + e.Name(); e.IsDir() && !strings.HasPrefix(e.Name(), ".") && !slices.Contains(unlisted, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	for _, dir := range dirs {
		if !slices.Contains(rows, dir) {
			t.Errorf("docs/architecture.md has no row for the directory %s", dir)
		}
	}
	for _, row := range rows {
		if !slices.Contains(dirs, row) {
			t.Errorf("docs/architecture.md has a row for %s, which is not a directory at that level", row)
		}
	}
}

// The architecture page leaves the deeper directories to go list, which prints their package comments.
func TestEveryPackageHasAComment(t *testing.T) {
	for _, p := range list(t, "./...") {
		if len(p.GoFiles) > 0 && p.Doc == "" {
			t.Errorf("%s has no package comment", p.ImportPath)
		}
	}
}

func TestPagesForContributorsNameExistingFiles(t *testing.T) {
	for _, page := range []string{"CONTRIBUTING.md", "docs/architecture.md", "docs/testing.md", "docs/releasing.md"} {
		paths := sourcePath.FindAllStringSubmatch(readPage(t, page), -1)
		if len(paths) == 0 {
			t.Errorf("%s names no file", page)
		}
		for _, path := range paths {
			if _, err := fs.Stat(os.DirFS(root(t)), path[1]); err != nil {
				t.Errorf("%s: %v", page, err)
			}
		}
	}
}
