package activity

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// A Kind is a sort of activity.
type Kind string

// The kinds. Reports show their values.
const (
	CronJob Kind = "cronjob"
	Unit    Kind = "systemd"
	Cron    Kind = "cron"
	Etcd    Kind = "etcd"
	Client  Kind = "client"
)

// An Activity is something that runs from time to time.
type Activity struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
	Node string `json:"node,omitempty"` // the only one that it can affect, if known

	Runs []Run `json:"runs,omitempty"` // oldest first
	// Known is the period in which its source would show a run.
	Known Run `json:"known,omitzero"`

	// Schedule, in the syntax of cron, stands for both. It was in force during Active, whose ends may be zero.
	Schedule string `json:"schedule,omitempty"`
	TimeZone string `json:"timeZone,omitempty"`
	Active   Run    `json:"active,omitzero"`
}

// A Run is one execution. To equals From if its end is not known.
type Run struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

func (a Activity) String() string {
	switch a.Kind {
	case CronJob:
		if a.Schedule != "" {
			return "CronJob " + a.Name + " (" + strings.TrimSpace(a.Schedule+" "+a.TimeZone) + ")"
		}
		return "CronJob " + a.Name
	case Unit:
		return `systemd unit "` + a.Name + `"`
	case Cron:
		return `cron job "` + a.Name + `"`
	case Client:
		return "a burst of requests from " + a.Name
	}
	return a.Name
}

// Merge joins what several sources say about the same activity, and orders the result.
func Merge(all []Activity) (out []Activity) {
	byIdentity := func(a, b Activity) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	}
	for _, a := range slices.SortedStableFunc(slices.Values(all), byIdentity) {
		n := len(out) - 1
		switch {
		case n < 0 || byIdentity(out[n], a) != 0:
			a.Runs = slices.Clone(a.Runs)
			out = append(out, a)
		case out[n].Schedule != "":
		case a.Schedule != "":
			out[n] = a
		default:
			out[n].Runs, out[n].Known = append(out[n].Runs, a.Runs...), out[n].Known.with(a.Known)
		}
	}
	for i := range out {
		out[i].Runs = union(out[i].Runs, skew)
	}
	return out
}

func (r Run) with(o Run) Run {
	if o.From.Before(r.From) {
		r.From = o.From
	}
	if o.To.After(r.To) {
		r.To = o.To
	}
	return r
}

func (r Run) overlaps(o Run) bool { return !r.From.After(o.To) && !o.From.After(r.To) }

// union sorts runs in place, and joins those that are at most a gap apart.
func union(runs []Run, gap time.Duration) []Run {
	slices.SortFunc(runs, func(a, b Run) int { return a.From.Compare(b.From) })
	out := runs[:0]
	for _, r := range runs {
		if n := len(out) - 1; n >= 0 && r.From.Sub(out[n].To) <= gap {
			out[n] = out[n].with(r)
		} else {
			out = append(out, r)
		}
	}
	return out
}
