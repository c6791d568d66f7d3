//go:build kubeadm

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// A run is a way to get a report. Tests take them in turn: several at once load two cores enough to slow etcd.
type run struct {
	name   string
	report func(context.Context) (matrix.Report, error)
}

func command(name string, m kubeadm.Machine, args ...string) run {
	return run{name, func(ctx context.Context) (matrix.Report, error) {
		return matrix.Program(m.KtriageCommand).Report(ctx, args...)
	}}
}

func doctorRuns(lab *kubeadm.Lab) []run {
	return []run{
		command(workstation.name, lab.Workstation, "doctor"),
		command(node.name, lab.Nodes[0], "doctor"),
		command(hostOnly.name, lab.Nodes[0], "doctor", "--node"),
	}
}

// scheduledRuns keep a state. The CronJob of deploy/kustomize/base must be deployed.
func scheduledRuns(lab *kubeadm.Lab) []run {
	return []run{
		{"report", func(ctx context.Context) (matrix.Report, error) {
			return matrix.Program(lab.Workstation.KtriageCommand).Scheduled(ctx, "/shared/reports", lab.Shared("reports"))
		}},
		{"cronjob", func(ctx context.Context) (matrix.Report, error) {
			out, err := lab.RunJob(ctx, "ktriage")
			if err != nil {
				return matrix.Report{}, err
			}
			if out.Exit != 0 {
				return matrix.Report{}, fmt.Errorf("the job exited with code %d:\n%s", out.Exit, out.Stdout)
			}
			if strings.Contains(out.Stdout, "state is not stored") { // the ConfigMap has an earlier report
				return matrix.Report{}, fmt.Errorf("the job stored no report:\n%s", out.Stdout)
			}
			stored, err := lab.Workstation.Output(ctx,
				`kubectl -n ktriage get configmap ktriage-state -o json | jq -r '.binaryData["report.json.gz"]' | base64 -d | gunzip`)
			if err != nil {
				return matrix.Report{}, err
			}
			return matrix.ParseReport([]byte(stored), "", out.Exit)
		}},
	}
}

// watchAll starts ktriage watch on the workstation and on the first node.
func watchAll(t *testing.T, lab *kubeadm.Lab) map[kubeadm.Machine]*matrix.Watch {
	watches := map[kubeadm.Machine]*matrix.Watch{}
	for _, m := range []kubeadm.Machine{lab.Workstation, lab.Nodes[0]} {
		w, err := matrix.Program(m.KtriageCommand).Watch(t.Context(), "--dir=/shared/watch-"+m.Name)
		must(t, err)
		t.Cleanup(func() { must(t, w.Stop()) })
		watches[m] = w
	}
	return watches
}
