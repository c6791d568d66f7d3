// Testlog reads the output of "go test -json" on standard input.
//
//	testlog print       prints package results, slow tests and the output of failed tests
//	testlog skips FILE  fails if a test was skipped in every run and FILE does not list it
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
)

// An action is what happened to a test or package; see "go doc test2json".
type action string

const (
	passed  action = "pass"
	failed  action = "fail"
	skipped action = "skip"
)

// An outputType tells the lines of t.Error and t.Fatal from others.
type outputType string

const (
	errorLine     outputType = "error"
	errorContinue outputType = "error-continue"
)

type event struct {
	Action     action
	Package    string
	Test       string
	Output     string
	OutputType outputType
	Elapsed    float64
}

func main() {
	log.SetFlags(0)
	if err := run(os.Args[1:]); err != nil {
		log.Fatalf("testlog: %v", err)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 1 && args[0] == "print":
		return summarize(os.Stdout, os.Stdin)
	case len(args) == 2 && args[0] == "skips":
		list, err := os.ReadFile(args[1])
		if err != nil {
			return err
		}
		return checkSkips(string(list), os.Stdin)
	}
	return errors.New("usage: testlog print | testlog skips FILE")
}

// read calls f for each event. Other lines, such as make's, become plain output.
func read(r io.Reader, f func(event)) error {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e = event{Output: lines.Text() + "\n"}
		}
		f(e)
	}
	return lines.Err()
}
