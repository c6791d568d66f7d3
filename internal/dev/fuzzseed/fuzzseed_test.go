package fuzzseed

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	for field, want := range map[string]any{
		`string("a(\t)")`: "a(\t)", `[]byte("\xff")`: []byte{0xff}, `bool(true)`: true, `int64(-3)`: int64(-3), `uint16(9)`: uint16(9),
	} {
		if got, err := parse(field); err != nil || !cmp.Equal(got, want) {
			t.Errorf("parse(%s) = %#v, %v; want %#v", field, got, err, want)
		}
	}
	for _, field := range []string{`string(a)`, `uint16(70000)`, `complex64(1)`, ``} {
		if got, err := parse(field); err == nil {
			t.Errorf("parse(%s) = %#v, want an error", field, got)
		}
	}
}

func TestEveryTargetAddsItsSeeds(t *testing.T) {
	target := regexp.MustCompile(`(?m)^func (Fuzz\w*)\(f \*testing.F\) \{\n(.*)`)
	unused := map[string]bool{}
	var used []string
	err := filepath.WalkDir("../../..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == ".git":
			return filepath.SkipDir
		case filepath.Base(filepath.Dir(path)) == "seeds":
			unused[path] = true
		case strings.HasSuffix(path, "_test.go") && !strings.Contains(filepath.ToSlash(path), "/lab/"):
			text, err := os.ReadFile(path)
			for _, m := range target.FindAllStringSubmatch(string(text), -1) {
				if used = append(used, filepath.Join(filepath.Dir(path), "testdata", "seeds", m[1]+".txt")); m[2] != "\tfuzzseed.Add(f)" {
					t.Errorf("%s: %s does not start with fuzzseed.Add(f)", path, m[1])
				}
			}
			return err
		}
		return nil
	})
	if err != nil || len(used) == 0 {
		t.Fatalf("found %d targets: %v", len(used), err)
	}
	for _, path := range used {
		delete(unused, path)
	}
	for path := range unused {
		t.Errorf("%s has no target", path)
	}
}
