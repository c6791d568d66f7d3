package upstream

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// TestCatalogue has a subtest for each check. With -v it counts the alternatives
// by what they rest on.
func TestCatalogue(t *testing.T) {
	tier.Need(t, tier.Upstream)
	lab, err := filepath.Abs("../../../lab")
	if err != nil {
		t.Fatal(err)
	}
	l, err := newLibrary(lab, filepath.SplitList(os.Getenv("KTRIAGE_UPSTREAM")))
	if err != nil {
		t.Fatal(err)
	}
	count := map[basis]int{}
	for _, c := range append(slices.Clone(interpret.Checks()), &interpret.Check{ID: "details", Entries: interpret.Details()}) {
		t.Run(c.ID, func(t *testing.T) {
			for _, e := range c.Entries {
				for _, w := range e.Wordings {
					b, err := l.check(e, w)
					if err != nil {
						t.Errorf("%s: %v", e.ID, err)
						continue
					}
					count[b] += len(w.Patterns)
					if b == cited {
						t.Logf("%s: not read: %s", e.ID, strings.Join(w.Sources, "; "))
					}
				}
			}
		})
	}
	for _, b := range slices.Sorted(maps.Keys(count)) {
		t.Logf("%d alternatives are %s", count[b], b)
	}
}

const testSource = `package store

// "quota is gone" is only a comment.
func (d *DB) loadIndex() {
	fmt.Errorf("exceeded quota: %s, requested: %d", name, n)
	fmt.Errorf("user %q cannot %s resource %q", user, verb, resource)
	fmt.Errorf("open store: %w", errors.New("file is " + "locked by " + owner + " already"))
	fmt.Errorf("read store: %v", err)
	klog.ErrorS(err, "Sync failed", "pod", pod)
	log.Print("80%% of the disk is used")
}
`

func TestCheck(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"store/store.go":               testSource,
		"example.org/kernel@v1/disk.c": "printk(\"disk %s: write \"\n\t\"timed out\\n\", name);",
	} {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	l := &library{map[string]string{"k8s.io/store": "v1"}, []string{dir}, map[string]string{"k8s.io/store": filepath.Join(dir, "store")}, map[file]corpus{}}
	const store, kernel, absent = "k8s.io/store store.go", "example.org/kernel@v1 disk.c", "example.org/absent a.go"
	for _, tt := range []struct {
		name, pattern, sources string
		want                   basis
		wantErr                string
	}{
		{"a format string", `Exceeded quota: (?<quota>\S+), requested`, store, pinned, ""},
		{"values in a format string", `user "[^"]+" cannot create resource "pods"`, store, pinned, ""},
		{"an error chain and a sum of strings", `open store: file is locked by \w+ already`, store, pinned, ""},
		{"a structured line", `"sync failed" err=.* pod="`, store, pinned, ""},
		{"a stack frame", `store\.\(\*\w+\)\.loadindex`, store, pinned, ""},
		{"a percent sign", `80% of the disk`, store, pinned, ""},
		{"every branch", `(open|read) store: `, store, pinned, ""},
		{"an optional part", `exceeded (the )?quota`, store, pinned, ""},
		{"listed entities", `quota: (?<quota>cpu|memory)`, store, pinned, ""},
		{"another language", `disk \S+ write timed out`, kernel, checkedOut, ""},
		{"a project that is not at hand", `anything at all`, absent, cited, ""},
		{"a message of two projects", `open store: anything`, store + ";" + absent, cited, ""},
		{"a web page", `anything at all`, "observed https://example.org/1", observed, ""},

		{"a reworded message", `exceeded the quota`, store, "", `no source writes "exceeded the quota"`},
		{"changed punctuation", `exceeded quota \S+`, store, "", "no source writes"},
		{"a branch that never existed", `(open|close) store: `, store, "", `no source writes "close store: "`},
		{"an inner error of another file", `read store: timeout`, store, "", "no source writes"},
		{"words of different strings", `exceeded store`, store, "", "no source writes"},
		{"names as a sentence", `store loadindex`, store, "", "no source writes"},
		{"a comment", `quota is gone`, store, "", "no source writes"},
		{"a reworded message of a checkout", `write has timed out`, kernel, "", "no source writes"},
		{"an unread source is no excuse", `exceeded the quota`, store + ";" + absent, "", "no part of it"},
		{"a missing file", `exceeded quota`, "k8s.io/store gone.go", "", "no such file"},
		{"a misspelt module", `exceeded quota`, "k8s.io/stor store.go", "", "needs a version"},
		{"prose", `exceeded quota`, "kubernetes pkg/quota", "", "is neither"},
		{"a cause of any program", `exceeded quota`, "any", "", "only a broad entry"},
		{"no source", `exceeded quota`, "", "", "no source follows"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			sources := strings.FieldsFunc(tt.sources, func(r rune) bool { return r == ';' })
			got, err := l.check(&interpret.Entry{Kind: interpret.Cause}, interpret.Wording{Patterns: []string{tt.pattern}, Sources: sources})
			if tt.wantErr == "" && (err != nil || got != tt.want) {
				t.Errorf("got %q, %v; want %q", got, err, tt.want)
			}
			if tt.wantErr != "" && (err == nil || !strings.Contains(err.Error(), tt.wantErr)) {
				t.Errorf("got %v, want %s", err, tt.wantErr)
			}
		})
	}
}
