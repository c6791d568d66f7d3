package main

import (
	"fmt"
	"strings"
	"testing"
)

func events(test, output string, end action) string {
	const format = `{"Action":%q,"Package":"p","Test":%q,"Output":%q}` + "\n"
	return fmt.Sprintf(format, "output", test, output+"\n") + fmt.Sprintf(format, end, test, "")
}

func TestSkips(t *testing.T) {
	log := events("TestA", "", passed) + events("TestB", "needs root", skipped)
	for _, tt := range []struct{ name, list, log, want string }{
		{"an unlisted skip fails", "# TestB\n", log, "unlisted skip: p TestB: needs root"},
		{"a listed skip passes", "TestB: needs root\n", log, "<nil>"},
		{"a listed test skipped for another reason fails", "TestB: no disk\n", log, "unlisted skip: p TestB: needs root"},
		{"a test that ran in another tier passes", "", log + events("TestB", "", passed), "<nil>"},
		{"a log without tests fails", "", "make: nothing to be done\n", "no test ran"},
	} {
		if got := fmt.Sprint(checkSkips(tt.list, strings.NewReader(tt.log))); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAFailedTestNamesItsFailedSubtests(t *testing.T) {
	const failure = `{"Action":"output","Package":"p","Test":"TestA/x/y","Output":"got 1\n","OutputType":"error"}` + "\n"
	log := failure + events("TestA/x/y", "--- FAIL: TestA/x/y", failed) + events("TestA/z", "", passed) + events("TestA", "--- FAIL: TestA", failed)
	var got strings.Builder
	if err := summarize(&got, strings.NewReader(log)); err != nil {
		t.Fatal(err)
	}
	if want := "got 1\n--- FAIL: TestA/x/y\n--- FAIL: TestA\n    failed subtest TestA/x/y\ngot 1\n"; got.String() != want {
		t.Errorf("got %q, want %q", got.String(), want)
	}
}

func TestOnlyFailedAndUnfinishedTestsArePrinted(t *testing.T) {
	log := "go test\n" + events("TestA", "fine", passed) + events("TestB", "got 1, want 2", failed) +
		events("TestC", "panic: test timed out", "output")
	var got strings.Builder
	if err := summarize(&got, strings.NewReader(log)); err != nil {
		t.Fatal(err)
	}
	if want := "go test\ngot 1, want 2\npanic: test timed out\n"; got.String() != want {
		t.Errorf("got %q, want %q", got.String(), want)
	}
}
