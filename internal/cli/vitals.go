package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) vitals() *cobra.Command {
	var f sourceFlags
	var out form
	look := outputFlags{format: "text"}
	cmd := &cobra.Command{
		Use:   "vitals [FILE...]",
		Short: "Show rates, latencies, sizes, queues and leaders",
		Long: `Show the control plane's key metrics: request rates and latency, etcd disk
latency and size, Pending pods, queues and lease holders. A ! marks a value
that is higher than recommended.

Exit codes: 0, 2 if a problem is critical, or 3 if no metric could be read.`,
		Example: `  ktriage vitals
  ktriage vitals --window 30s -o json`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.check(); err != nil {
				return usererr.Hint(err, "ktriage doctor has more formats, with findings")
			}
			if err := look.check(); err != nil {
				return err
			}
			o, err := a.Open(cmd.Context(), f.options())
			if err != nil {
				return err
			}
			defer o.Close()
			rep, _ := a.Diagnose(cmd.Context(), o, run.Job{Checks: run.AtDepth(suite.All(), false)})
			if err := writeVitals(a, &out, &look, rep); err != nil {
				return err
			}
			if len(rep.Vitals) == 0 {
				return run.ErrNoMetrics
			}
			return exitIfCritical(rep.Status)
		},
	}
	f.add(cmd.Flags(), true)
	f.addPrometheus(cmd.Flags())
	out.add(cmd.Flags(), "text", "json", "yaml")
	look.addAdvice(cmd.Flags())
	look.addLook(cmd.Flags())
	return cmd
}

func writeVitals(a *app, out *form, look *outputFlags, rep *report.Report) error {
	doc := struct {
		SchemaVersion string         `json:"schemaVersion"`
		Cluster       report.Cluster `json:"cluster"`
		Vitals        any            `json:"vitals"`
	}{rep.SchemaVersion, rep.Cluster, rep.Vitals}
	return out.write(a, doc, func(bool) string { return render.Vitals(rep, look.options(a)) })
}
