package main

import (
	"regexp"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// endsWith demands that the last command's output ends with the lines of a file: ends-with FILE.
// In that file, <any> stands for any part of one line.
func endsWith(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: ends-with FILE")
	}
	want := ts.ReadFile(args[0])
	pattern := strings.ReplaceAll(regexp.QuoteMeta(want), "<any>", ".*")
	if !regexp.MustCompile(`(?m:^)` + pattern + `$`).MatchString(ts.ReadFile("stdout")) {
		ts.Fatalf("the output does not end with\n%s", want)
	}
}
