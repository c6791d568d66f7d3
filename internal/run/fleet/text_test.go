package fleet

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestTableSaysWhyAClusterIsUnknown(t *testing.T) {
	for want, gap := range map[string]*collectors.Gap{
		"https://api.invalid: timeout":           {Reason: collectors.Timeout, Detail: "any wording"},
		"rejected: kube:/version: token expired": {Reason: collectors.Forbidden, Detail: "rejected: kube:/version: token expired"},
	} {
		f := Fleet{Clusters: []Member{{Context: "prod", Report: &report.Report{
			Cluster:  report.Cluster{Mode: "nothing", Server: "https://api.invalid"},
			Findings: []report.Finding{{Status: checks.Unknown, Gap: gap}},
		}}}}
		if got := f.table(&layout.Screen{Width: 120}); !strings.HasSuffix(got, "nothing answers ("+want+")\n") {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}
