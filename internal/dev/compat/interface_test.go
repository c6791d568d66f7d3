package compat

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/suite"
)

func TestCommandsAndFlags(t *testing.T) {
	for line := range strings.Lines(read(t, newest.file("flags.txt"))) {
		command, flags, _ := strings.Cut(line, ":")
		got := "\n" + ktriage(t, 0, strings.Fields("__complete "+command+" -")...)
		for flag := range strings.FieldsSeq(flags) {
			if !strings.Contains(got, "\n"+flag+"\t") {
				t.Errorf("ktriage %s lost %s", command, flag)
			}
		}
	}
}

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

// corrected has the rule of ad59c553's schema that rejected its own scheduled reports, and its replacement.
var corrected = map[string]string{
	"/$defs/Tracking/properties/incidents/items/$ref = #/$defs/Incident": "/$defs/Tracking/properties/incidents/items/$ref = #/$defs/TrackedIncident",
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
