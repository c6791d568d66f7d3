package report

import "github.com/ktriage/ktriage/internal/model/command"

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

// WithFlags appends the flags that select the report's cluster to a kubectl or ktriage command.
func (r *Report) WithFlags(line string) string {
	if r.KubeFlags == "" {
		return line
	}
	return line + " " + r.KubeFlags
}
