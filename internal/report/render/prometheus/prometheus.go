// Package prometheus writes a report as metrics in the text format, for a
// textfile collector or a scrape.
package prometheus

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

var statuses = []checks.Status{checks.Critical, checks.Warning, checks.Unknown, checks.Info, checks.Suppressed, checks.OK, checks.OutOfScope}

// Write writes the metrics. Those of rules are there with 0 too, so that an alert
// ends when the trouble does.
func Write(w io.Writer, r *report.Report) error {
	var out families
	out.report(r)
	return out.write(w)
}

const statusHelp = "1 for the status of the run, 0 for all others."

func (fs *families) report(r *report.Report) {
	fs.add("ktriage_run_timestamp_seconds", "When the run began, in seconds since 1970.", float64(r.StartedAt.UnixMilli())/1000)
	fs.add("ktriage_run_duration_seconds", "How long the run took.", r.DurationSeconds)
	fs.add("ktriage_run_window_seconds", "Length of the sampling window.", r.WindowSeconds)
	fs.add("ktriage_run_requests", "Requests that the run made.", float64(r.Cost.Requests))
	fs.add("ktriage_info", "The ktriage version and the checked cluster; always 1.", 1,
		"version", r.Tool.Version, "cluster", r.Cluster.Name, "cluster_version", r.Cluster.Version, "distribution", r.Cluster.Distribution, "mode", r.Cluster.Mode)
	for _, s := range statuses {
		fs.add("ktriage_status", statusHelp, one(s == r.Status), "status", s.String())
	}
	fs.functions(r)
	fs.checks(r)
	fs.problems(r)
	fs.episodes(r)
	for _, c := range r.Cluster.Reached {
		fs.add("ktriage_instances_known", "Known instances of a component.", float64(c.Known), "component", string(c.Component))
		fs.add("ktriage_instances_answered", "Instances of a component that answered.", float64(c.Answered), "component", string(c.Component))
	}
	for _, c := range r.Components {
		for _, s := range statuses {
			fs.add("ktriage_component_status", "1 for the status of a control-plane component, 0 for all others.", one(s == c.Status),
				"component", string(c.Component), "status", s.String())
		}
	}
	for _, s := range r.SkippedInput() {
		fs.add("ktriage_input_skipped", "Input files that were not read, or only in part; always 1.", 1, "file", s.File, "reason", s.Reason)
	}
	fs.vitals(r)
}

func (fs *families) functions(r *report.Report) {
	for _, f := range r.Functions {
		for _, s := range function.States {
			fs.add("ktriage_function_state", "1 for the state of a function of the control plane, 0 for all others.", one(s == f.State),
				"function", string(f.Name), "state", string(s))
		}
		for _, n := range f.Nodes {
			fs.add("ktriage_function_node_state", "The state of a function on a node, while it is bad on any; always 1.", 1,
				"function", string(f.Name), "node", n.Node, "state", string(n.State))
		}
		if !f.LastSuccess.IsZero() {
			fs.add("ktriage_function_last_success_timestamp_seconds", "The latest success of a function that the run saw, in seconds since 1970.",
				float64(f.LastSuccess.Unix()), "function", string(f.Name))
		}
	}
}

func one(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func (fs *families) checks(r *report.Report) {
	type key struct {
		check  checks.ID
		status checks.Status
	}
	count := map[key]int{}
	component := map[checks.ID]string{}
	var ids []checks.ID
	for _, f := range r.Findings {
		if _, ok := component[f.Check]; !ok {
			component[f.Check] = string(f.Component)
			ids = append(ids, f.Check)
		}
		count[key{f.Check, f.Status}]++
	}
	for _, id := range ids {
		for _, s := range []checks.Status{checks.Critical, checks.Warning, checks.Unknown, checks.Suppressed} {
			fs.add("ktriage_check_verdicts", "Failing, unknown or suppressed findings of a check, by status.", float64(count[key{id, s}]),
				"check", string(id), "component", component[id], "status", s.String())
		}
	}
	total := map[checks.Status]int{}
	for _, f := range r.Findings {
		total[f.Status]++
	}
	for _, s := range statuses {
		fs.add("ktriage_verdicts", "All findings by status.", float64(total[s]), "status", s.String())
	}
}

func (fs *families) problems(r *report.Report) {
	count := map[checks.Status]int{}
	for _, p := range r.Problems {
		count[p.Status]++
		fs.add("ktriage_problem_symptoms", "Root problems, with the number of findings each explains.", float64(len(p.Symptoms)),
			"check", string(p.Check), "component", string(p.Component), "target", p.Target.String(), "status", p.Status.String())
	}
	for _, s := range []checks.Status{checks.Critical, checks.Warning} {
		fs.add("ktriage_problems", "Problems by status.", float64(count[s]), "status", s.String())
	}
}

// episodes dates the problems, ended ones too, so that an alert can fire on what no run saw happening.
func (fs *families) episodes(r *report.Report) {
	dated := slices.DeleteFunc(slices.Concat(r.Problems, r.Ended), func(p report.Problem) bool { return len(p.Times()) == 0 })
	last := func(p report.Problem) time.Time { return p.Times()[len(p.Times())-1].To }
	// Of two problems with one check and target, the first has the series.
	slices.SortStableFunc(dated, func(a, b report.Problem) int { return last(b).Compare(last(a)) })
	for _, p := range dated {
		labels := []string{"check", string(p.Check), "component", string(p.Component), "target", p.Target.String()}
		fs.add("ktriage_problem_last_seen_timestamp_seconds", "When the last episode of a problem ended, or was last seen, in seconds since 1970.", float64(last(p).Unix()), labels...)
		fs.add("ktriage_problem_episodes", "Episodes of a problem that the report lists.", float64(max(p.Episodes, len(p.Times()))), labels...)
	}
	fs.add("ktriage_problems_ended", "Problems that the report lists as ended.", float64(len(r.Ended)))
}

// units are the metrics of vitals by their unit, in base units.
var units = map[string]struct {
	name, help string
	factor     float64
}{
	"s":   {"ktriage_vital_seconds", "Vitals that are durations.", 1},
	"B":   {"ktriage_vital_bytes", "Vitals that are sizes.", 1},
	"%":   {"ktriage_vital_ratio", "Vitals that are ratios.", 0.01},
	"1/s": {"ktriage_vital_per_second", "Vitals that are rates.", 1},
	"":    {"ktriage_vital_number", "Vitals that are counts.", 1},
}

func (fs *families) vitals(r *report.Report) {
	for _, v := range r.Vitals {
		u, ok := units[v.Unit]
		if !ok {
			continue
		}
		fs.add(u.name, u.help, v.Value*u.factor, "component", string(v.Component), "target", v.Target.String(), "name", v.Name, "of", v.Of, "basis", string(v.Basis), "text", v.Text)
	}
}

// families are metrics by name, in the order in which they were added.
type families struct{ all []*dto.MetricFamily }

func (fs *families) add(name, help string, value float64, labels ...string) {
	i := slices.IndexFunc(fs.all, func(f *dto.MetricFamily) bool { return f.GetName() == name })
	if i < 0 {
		i = len(fs.all)
		kind := dto.MetricType_GAUGE
		fs.all = append(fs.all, &dto.MetricFamily{Name: &name, Help: &help, Type: &kind})
	}
	m := &dto.Metric{Gauge: &dto.Gauge{Value: &value}}
	for n := 0; n < len(labels); n += 2 {
		if labels[n+1] == "" {
			continue // an empty label is none
		}
		clean := term.Clean(labels[n+1])
		m.Label = append(m.Label, &dto.LabelPair{Name: &labels[n], Value: &clean})
	}
	fs.all[i].Metric = append(fs.all[i].Metric, m)
}

func (fs *families) write(w io.Writer) error {
	var b bytes.Buffer
	for _, f := range fs.all {
		f.Metric = unique(f.Metric)
		if _, err := expfmt.MetricFamilyToText(&b, f); err != nil {
			return err
		}
	}
	_, err := w.Write(b.Bytes())
	return err
}

// unique keeps the first of the series with the same labels: two would make a
// scraper refuse all.
func unique(ms []*dto.Metric) []*dto.Metric {
	seen := map[string]bool{}
	return slices.DeleteFunc(ms, func(m *dto.Metric) bool {
		var words []string
		for _, l := range m.Label {
			words = append(words, l.GetName()+"\x00"+l.GetValue())
		}
		slices.SortFunc(words, cmp.Compare[string])
		k := strings.Join(words, "\x01")
		defer func() { seen[k] = true }()
		return seen[k]
	})
}
