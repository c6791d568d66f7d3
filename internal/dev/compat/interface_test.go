package compat

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/shell"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/remediate"
)

func TestCommandsAndFlags(t *testing.T) {
	for line := range strings.Lines(read(t, newest.file("flags.txt"))) {
		command, flags, _ := strings.Cut(line, ":")
		got := "\n" + ktriage(t, 0, strings.Fields("__complete "+command+" -")...)
		if command == "fix" || command == "plan" { // each recipe offers its own flags
			for _, r := range remediate.Recipes {
				got += ktriage(t, 0, "__complete", command, string(r.ID), "-")
			}
		}
		for flag := range strings.FieldsSeq(flags) {
			if !strings.Contains(got, "\n"+flag+"\t") {
				t.Errorf("ktriage %s lost %s", command, flag)
			}
		}
	}
}

// commands.txt has the arguments of each command line in the manual. They are parsed, and never run.
func TestCommandLinesOfTheManual(t *testing.T) {
	for line := range strings.Lines(read(t, newest.file("commands.txt"))) {
		if err := parse(line); err != nil {
			t.Errorf("ktriage %s: %v", strings.TrimSpace(line), err)
		}
	}
	for _, line := range []string{"gone", "etcd gone", "fix gone", "doctor --gone", "doctor --timeout soon", "version now"} {
		if parse(line) == nil {
			t.Errorf("ktriage %s parses", line)
		}
	}
}

func parse(line string) error {
	args, err := shell.Fields(line, func(string) string { return "" })
	if err != nil {
		return err
	}
	root := cli.Commands()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	cmd, args, err := root.Find(args)
	if err != nil {
		return err
	}
	cmd.InitDefaultHelpFlag()
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	args = cmd.Flags().Args()
	if len(args) == 0 { // prose names commands without their arguments
		return nil
	}
	if cmd.HasSubCommands() { // a group rejects them only when it runs
		return fmt.Errorf("unknown command %q", args[0])
	}
	return cmd.ValidateArgs(args)
}

// The manual shows these Go names besides those in its examples.
var (
	_ = suite.All
	_ = live.New
	_ = remediate.Recipes
	_ = (*remediate.Recipe).Make
)

func TestCheckIDsAndThresholds(t *testing.T) {
	have := map[string]bool{}
	for _, c := range suite.All() {
		have[string(c.ID)] = true
		for _, x := range c.Thresholds {
			have[string(c.ID)+" "+x.Name] = true
		}
	}
	for line := range strings.Lines(read(t, newest.file("checks.txt")) + read(t, newest.file("thresholds.txt"))) {
		if name := strings.TrimSpace(line); !have[name] {
			t.Errorf("%s is gone", name)
		}
	}
}

// corrected has the rules of 0af444ad's schema that rejected its own reports, and their replacements.
var corrected = map[string]string{
	"/$defs/Scope/properties/workload/$ref = #/$defs/State":         "/$defs/Scope/properties/workload/$ref = #/$defs/WorkloadState",
	"/$defs/Basis/properties/causes/items/$ref = #/$defs/Reading":   "/$defs/Basis/properties/causes/items/$ref = #/$defs/FindingReading",
	"/$defs/Basis/properties/symptoms/items/$ref = #/$defs/Reading": "/$defs/Basis/properties/symptoms/items/$ref = #/$defs/FindingReading",
}

func TestReportFields(t *testing.T) {
	index := regexp.MustCompile(`/\d+`) // enumerations may grow anywhere
	rules := func(file string) map[string]bool {
		out := map[string]bool{}
		for path, v := range leaves(t, read(t, file)) {
			if !strings.HasSuffix(path, "/description") && !strings.HasSuffix(path, "/title") {
				out[fmt.Sprint(index.ReplaceAllString(path, ""), " = ", v)] = true
			}
		}
		return out
	}
	have := rules("../../../docs/report.schema.json")
	for rule := range rules(newest.file("report.schema.json")) {
		if !have[cmp.Or(corrected[rule], rule)] {
			t.Errorf("the report schema lost %s", rule)
		}
	}
}

func TestMetricNames(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release) {
		got := ktriage(t, 2, "doctor", "--from", r.file("capture.tar.gz"), "-o", "prometheus")
		for line := range strings.Lines(read(t, r.reportDirectory(t)+"/latest.prom")) {
			if strings.HasPrefix(line, "# TYPE ") && !strings.Contains(got, line) {
				t.Errorf("missing: %s", line)
			}
		}
	})
}

func TestChartValues(t *testing.T) {
	var compare func(path string, old, now any)
	compare = func(path string, old, now any) {
		want, _ := old.(map[string]any)
		got, _ := now.(map[string]any)
		for key := range want {
			if _, ok := got[key]; !ok {
				t.Errorf("the chart lost the value %s%s", path, key)
			}
			compare(path+key+".", want[key], got[key])
		}
	}
	compare("", decode[any](t, read(t, newest.file("values.yaml"))), decode[any](t, read(t, "../../../deploy/helm/ktriage/values.yaml")))
}
