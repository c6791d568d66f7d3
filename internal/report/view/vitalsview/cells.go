package vitalsview

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Absent stands in a table for a value that was not measured.
const Absent = "-"

var titles = map[collectors.Component]string{
	collectors.APIServer: "API server", collectors.Controllers: "controller manager", collectors.Leases: "Leases", collectors.Host: "node",
}

// Title returns the name of a component above its table.
func Title(c collectors.Component) string { return cmp.Or(titles[c], string(c)) }

// labels has the rows whose vital's name does not explain itself.
var labels = map[string]string{
	"fsync p99": "WAL fsync p99", "commit p99": "backend commit p99", "peer rtt p99": "peer RTT p99",
	"db size": "database size", "db in use": "database in use", "db quota": "database quota",
	"pending": "pending proposals", "apply lag": "unapplied entries",

	"qps": "requests/s", "qps read": "reads/s", "qps write": "writes/s", "qps watch": "watches/s",
	"errors 5xx": "5xx errors/s", "error ratio": "5xx error ratio", "throttled 429": "429 rejections/s",
	"read p99": "GET p99", "list p99": "LIST p99", "etcd p99": "etcd request p99", "datastore p99": "datastore request p99",
	"in flight": "requests in flight", "seats": "APF seat limit", "storage size": "database size",
	"write time": "mean write latency", "read time": "mean read latency",

	"pending pods": "Pending pods", "queue active": "active queue", "queue backoff": "backoff queue",
	"queue unschedulable": "unschedulable pods", "queue gated": "gated pods",
	"scheduled": "pods scheduled/s", "unschedulable": "unschedulable tries/s", "errors": "errors/s",
	"pod p99": "time to schedule p99", "schedule time": "mean time to schedule",

	"queued": "queued items", "adds": "adds/s", "retries": "retries/s", "sync time": "mean sync time",

	"load": "load average (1m)", "busy": "CPU busy", "iowait": "CPU iowait", "steal": "CPU steal",
	"reads": "reads/s", "writes": "writes/s", "queue": "queue length", "free": "free space",
}

// Label returns the name of a vital's row.
func Label(v vitals.Vital) string {
	label := cmp.Or(labels[v.Name], v.Label())
	isMean := strings.HasSuffix(v.Name, vitals.BudgetSuffix)
	switch {
	case isMean && budget.Stage(v.Of) == budget.Unexplained:
		return "  other"
	case isMean && v.Of != "":
		return "  " + budget.Stage(v.Of).Label()
	case isMean && v.Text != "":
		return label + " of " + v.Text
	case v.Name == "stalled 10 s":
		return v.Of + " pressure (10s)"
	case v.Of != "":
		return label + " " + v.Of
	}
	return label
}

// amount writes a value with its unit. That of a rate is in its label.
func amount(v vitals.Vital) string {
	if v.Value < 0 && v.Text != "" { // an unlimited quota
		return v.Text
	}
	return strings.TrimSuffix(vitals.Vital{Value: v.Value, Unit: v.Unit, AtLeast: v.AtLeast, Below: v.Below}.String(), "/s")
}

// Cell returns a value with its marks.
func Cell(v vitals.Vital) layout.Cell {
	text := amount(v)
	if v.Basis == checks.OverLifetime {
		text += "*"
	}
	return marked(text, v)
}

func marked(text string, v vitals.Vital) layout.Cell {
	if v.IsHigh() {
		return layout.Cell{Text: text + " !", Tone: layout.Warning}
	}
	return layout.Cell{Text: text}
}

// Recommendation writes the limit of a row's values, or returns "" if they have none. Members with different quotas have different limits.
func Recommendation(row ...vitals.Vital) string {
	var text string
	for _, v := range row {
		if v.Recommended() == 0 {
			continue
		}
		limit := "< " + amount(vitals.Vital{Value: v.Recommended(), Unit: v.Unit})
		if text != "" && text != limit {
			return "varies"
		}
		text = limit
	}
	return text
}
