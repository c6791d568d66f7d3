package report

import "github.com/ktriage/ktriage/internal/analysis/command"

// connect adds the run's flags to the commands in the report's hints.
func (r *Report) connect(c command.Connection) {
	if c.Empty() {
		return
	}
	r.KubeFlags = c.KubeFlags()
	for i, f := range r.Findings {
		if f.Gap != nil && f.Gap.Remedy != "" {
			gap := *f.Gap // shared with the snapshot
			gap.Remedy = c.Text(gap.Remedy)
			r.Findings[i].Gap = &gap
		}
	}
}

// bind makes the problem's commands of ktriage fix refuse any other cluster.
func (p *Problem) bind(clusterID string) {
	for _, steps := range [][]Remedy{p.Remedies, p.Chosen} {
		for i := range steps {
			steps[i].Command = command.Bind(steps[i].Command, clusterID)
			for j, lift := range steps[i].Lift {
				steps[i].Lift[j] = command.Bind(lift, clusterID)
			}
		}
	}
	if p.NextCommand != nil {
		p.NextCommand.Command = command.Bind(p.NextCommand.Command, clusterID)
	}
}

// WithFlags appends the flags that select the report's cluster to a kubectl or ktriage command.
func (r *Report) WithFlags(line string) string {
	if r.KubeFlags == "" {
		return line
	}
	return line + " " + r.KubeFlags
}
