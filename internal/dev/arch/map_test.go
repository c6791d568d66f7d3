package arch

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

func TestContributingMapsEveryDirectory(t *testing.T) {
	tree := os.DirFS(root(t))
	page, err := fs.ReadFile(tree, "CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for line := range strings.Lines(string(page)) {
		if rest, ok := strings.CutPrefix(line, "| `"); ok {
			dir, row, _ := strings.Cut(rest, "`")
			rows[dir] = row
		}
	}
	for _, pattern := range []string{"internal/*", "internal/*/*"} {
		names, err := fs.Glob(tree, pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("%s: got %d names, error %v", pattern, len(names), err)
		}
		for _, name := range names {
			if info, err := fs.Stat(tree, name); err != nil || !info.IsDir() || path.Base(name) == "testdata" {
				continue
			}
			if rows[name] == "" && !strings.Contains(rows[path.Dir(name)], "`"+path.Base(name)+"`") {
				t.Errorf("the layout in CONTRIBUTING.md does not mention %s", name)
			}
		}
	}
}
