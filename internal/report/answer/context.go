package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// context names the cluster or the files, and says how and when they were examined.
func context(r *report.Report, depth Depth) string {
	c := r.Cluster
	name, about := "Cluster"+phrase.Prefixed(" ", c.Name), []string{strings.TrimSpace(strings.TrimPrefix(c.Distribution, "unknown") + " " + c.Version)}
	if c.Nodes > 0 {
		about = append(about, checks.Count(c.Nodes, "node"))
	}
	var how []string
	switch {
	case r.FromFiles():
		name, how = "Read "+checks.Count(len(r.Input.Read), "file")+" from "+strconv.Quote(r.Source), []string{r.Input.Period()}
		if r.Source == "-" {
			name = "Read " + sourceName(r)
		} else if len(r.Input.Read) == 1 {
			name = "Read " + r.Input.Read[0]
		}
		if r.WindowSeconds > 0 {
			how = append(how, sampling(r))
		}
	case r.Source == "live" || r.Source == "node":
		how = []string{sampling(r)}
	default:
		how = []string{"captured " + r.StartedAt.UTC().Format("2006-01-02 15:04") + " UTC"}
		if r.Remembered || depth == Verbose {
			how = append(how, sampling(r))
		}
		if depth == Verbose {
			how = append(how, "read from "+sourceName(r))
		}
	}
	if len(r.Viewpoints) > 0 {
		how = append(how, "with data from "+checks.List(r.Viewpoints, 5))
	} else if c.Mode == "node" && !r.FromFiles() {
		name = "Node " + cmp.Or(c.Name, "data") + " only"
	}
	if details := joinNonEmpty(about...); details != "" {
		name += " (" + details + ")"
	}
	return joinNonEmpty(name, joinNonEmpty(how...))
}

func sourceName(r *report.Report) string {
	if r.Source == "-" {
		return "standard input"
	}
	return r.Source
}

func joinNonEmpty(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

func sampling(r *report.Report) string {
	switch {
	case r.Remembered || len(r.Windows) > 0:
		return r.WindowSummary()
	case r.FinishedEarly || r.WindowSeconds == 0:
		return "sampled once"
	case r.Source == "live" && !r.Responded() && len(r.Cluster.Reached) == 0:
		return "no component answered"
	}
	return fmt.Sprintf("sampled for %.0fs", r.WindowSeconds)
}

// more says where the rest is. It names flags, and not commands, since those depend on how the run was started.
func more(r *report.Report, depth Depth) string {
	switch {
	case depth == Verbose:
		return ""
	case depth == Full:
		return "add -v for the result of every check"
	case len(r.Problems) > 0 && r.Problems[0].Check != "":
		return "add --full, or run ktriage explain " + string(r.Problems[0].Check)
	}
	return "add --full for details, or -v for the result of every check"
}

// distribution says what a kind of cluster hides, and with -v how it was recognised.
func (w writer) distribution() {
	c := w.r.Cluster
	if w.r.FromFiles() || c.Evidence == "" {
		return
	}
	kind := c.Distribution
	if kind == "unknown" && c.IsManaged() {
		kind = "a managed cluster"
	}
	if kind != "unknown" && (w.depth == Verbose || (c.Means != "" && w.depth == Full)) {
		w.say(Note, "It was identified as "+kind+" from "+c.Evidence)
	}
	w.say(Note, c.Means)
}
