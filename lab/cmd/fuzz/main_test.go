package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTargets(t *testing.T) {
	root := t.TempDir()
	for path, text := range map[string]string{
		"a/a_test.go":            "func FuzzA(f *testing.F) {\n}\n\nfunc FuzzB(f *testing.F) {\n}\n",
		"a/a.go":                 "func FuzzNot(f *testing.F) {\n}\n",
		"a/testdata/sub_test.go": "func FuzzNot(f *testing.F) {\n}\n",
		"lab/lab_test.go":        "func FuzzNot(f *testing.F) {\n}\n",
	} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(root, path)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, path), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	all, err := targets(root)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(all); got != "[a/FuzzA a/FuzzB]" {
		t.Errorf("found %s", got)
	}
}

// The driver adds up what a target had over several runs, and forgets it when it fails.
func TestBook(t *testing.T) {
	path := filepath.Join(t.TempDir(), "book.tsv")
	a, gone := target{pkg: "a", name: "FuzzA"}, target{pkg: "b", name: "FuzzB"}
	for range 2 {
		b, err := open(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range []target{a, gone} {
			if err := b.add(x, tally{time.Minute, 30 * time.Second, 7}); err != nil {
				t.Fatal(err)
			}
		}
	}
	b, err := open(path)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := b.ran(a), (tally{2 * time.Minute, time.Minute, 14}); got != want {
		t.Errorf("after two runs: %v, want %v", got, want)
	}
	b.forget([]target{a})
	if err := b.reset(a); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); err != nil || string(text) != head {
		t.Errorf("nothing is left, but the book says %q, %v", text, err)
	}
}

func TestBrokenBook(t *testing.T) {
	path := filepath.Join(t.TempDir(), "book.tsv")
	if err := os.WriteFile(path, []byte("a/FuzzA\tlong\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := open(path); err == nil {
		t.Error("a broken book would be written over")
	}
}

// What is kept is of all sizes, short enough to read, and not more than was asked for.
func TestKeep(t *testing.T) {
	cache := t.TempDir()
	x := target{dir: t.TempDir(), pkg: "a", name: "FuzzA"}
	from := filepath.Join(x.corpus(cache), x.name)
	if err := os.MkdirAll(from, 0o700); err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		if err := os.WriteFile(filepath.Join(from, fmt.Sprintf("%03d", i)), fmt.Appendf(nil, "go test fuzz v1\nint(%03d)\nstring(%q)\n", i, strings.Repeat("x", i*50)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 { // the second time there is no room left
		if err := x.keep(cache, 4); err != nil {
			t.Fatal(err)
		}
	}
	kept, err := os.ReadFile(filepath.Join(x.dir, "testdata", "seeds", x.name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for line := range strings.Lines(string(kept)) {
		number, _, _ := strings.Cut(line, "\tstring(")
		names = append(names, number)
	}
	if want := []string{"int(000)", "int(020)", "int(041)", "int(061)"}; !slices.Equal(names, want) {
		t.Errorf("kept %q, want %q", names, want)
	}
}
