package arch

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// glossary maps paraphrases that have no legitimate use to the terms that operators search for.
var glossary = map[string]string{
	`log syncs|syncs of the log`: "WAL fsync",
	`database commits`:           "backend commit",
	`processors?`:                "CPU",
	`mend(s|ed)?`:                "fix",
	`(both|two) looks|(first|second|last|one) look`: "sample",
	`folders?`:                     "directory",
	`turn(s|ed)? away`:             "reject, throttle",
	`for want of`:                  "the cause, such as OOM-killed",
	`anew`:                         "restart, reissue, recreate",
	`stands? by`:                   "standby replica",
	`last words|said last`:         "last log lines",
	`fits? (on no node|nowhere)`:   "unschedulable",
	`vouch(es)? for`:               "signs, verifies",
	`verdicts?`:                    "finding",
	`judg(es?|ed|ing)`:             "check, evaluate",
	`recordings|(a|the) recording`: "capture",
	`cures?|remediations?`:         "repair, recipe",
	`rights`:                       "RBAC permissions",
}

var pages = regexp.MustCompile(`^((checks|docs)/.*|(deploy/)?README)\.md$`)

// identifiers matches flags, IDs and paths, which keep their released spelling.
var identifiers = regexp.MustCompile(`\w*([-./]+\w+)+`)

// TestUserFacingTextUsesStandardTerms reads the string literals of the product, the check pages and the manual.
func TestUserFacingTextUsesStandardTerms(t *testing.T) {
	texts := map[string]string{}
	root := os.DirFS("../../..")
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && slices.Contains([]string{".git", "lab", "testdata", "reporttest"}, d.Name()) {
			return fs.SkipDir
		}
		source := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if !source && !pages.MatchString(name) {
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if texts[name] = strings.Join(strings.Fields(string(text)), " "); source {
			texts[name] = phrases(text)
		}
		texts[name] = identifiers.ReplaceAllString(texts[name], "ID")
		return err
	})
	if err != nil || len(texts) == 0 {
		t.Fatalf("read %d files: %v", len(texts), err)
	}
	for paraphrase, term := range glossary {
		re := regexp.MustCompile(`(?i)\b(` + paraphrase + `)\b`)
		for name, text := range texts {
			for _, found := range re.FindAllString(text, -1) {
				t.Errorf("%s says %q; write: %s", name, found, term)
			}
		}
	}
}

// phrases returns a Go file's string literals of several words. It leaves out the first literal after Saw, an
// evidence field's name, by which consumers of the JSON report may select, and after panic, which names Go API.
func phrases(source []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	var out strings.Builder
	for field := false; ; {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return out.String()
		case text == "Saw", text == "SawAmount", text == "panic":
			field = true
		case kind == token.STRING:
			if !field && strings.Contains(text, " ") {
				out.WriteString(text + "\n")
			}
			field = false
		}
	}
}
