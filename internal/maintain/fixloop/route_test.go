package fixloop

import (
	"context"
	"testing"

	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
)

func TestARecipeRunsOnlyOnANodeWithTheClustersCA(t *testing.T) {
	step := sequence.Step{Args: command.Args{"fix", "etcd-member-replace", "--ssh=cp-2"}}
	step.Remedy.Nodes = []string{"cp-2"}
	for proven, isAllowed := range map[string]bool{"cp-2": true, "cp-1": false} {
		l := Loop{latest: new(report.Report), Diagnose: func(context.Context, run.DoctorOptions) (*report.Report, error) {
			return &report.Report{Viewpoints: []string{"cp-1", "cp-2"}, ProvenNodes: []string{proven}}, nil
		}}
		if err := l.checkRecipeHosts(t.Context(), &sequence.Record{Steps: []sequence.Step{step}}); (err == nil) != isAllowed {
			t.Errorf("%s has the CA: got %v", proven, err)
		}
	}
}
