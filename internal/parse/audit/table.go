package audit

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/model/chrono"
)

const (
	maxCells  = 16_000 // per table
	maxBursts = 10     // per table and class
)

type key struct {
	client  Client
	subject string
	minute  int64
}

type cell struct {
	requests int64
	weight   float64
}

// A table counts by client, subject and minute, so events may come in any order. When
// it is full it forgets its lighter half: counts can be too low, never too high.
type table map[key]*cell

func (t *table) add(k key, weight float64) {
	if *t == nil {
		*t = table{}
	}
	k.subject = clip(k.subject)
	c := (*t)[k]
	if c == nil {
		if len(*t) >= maxCells {
			t.prune()
		}
		c = new(cell)
		client := Client{strings.Clone(k.client.User), strings.Clone(k.client.Program)}
		(*t)[key{client, strings.Clone(k.subject), k.minute}] = c
	}
	c.requests++
	c.weight += weight
}

// prune returns the highest weight that it dropped.
func (t table) prune() float64 {
	weights := make([]float64, 0, len(t))
	for _, c := range t {
		weights = append(weights, c.weight)
	}
	slices.Sort(weights)
	maps.DeleteFunc(t, func(_ key, c *cell) bool { return c.weight <= weights[len(weights)/2] })
	return weights[len(weights)/2]
}

// heaviest returns the keys by falling weight.
func (t table) heaviest() []key {
	return slices.SortedFunc(maps.Keys(t), func(a, b key) int {
		return cmp.Or(cmp.Compare(t[b].weight, t[a].weight), cmp.Compare(b.minute, a.minute),
			cmp.Compare(a.subject, b.subject), cmp.Compare(a.client.User, b.client.User),
			cmp.Compare(a.client.Program, b.client.Program))
	})
}

// A Burst is one client's busiest minute on one subject.
type Burst struct {
	Client   Client    `json:"client"`
	Subject  string    `json:"subject"`
	Peak     time.Time `json:"peak"`
	Requests int64     `json:"requests"`
	Weight   float64   `json:"weight"` // seconds of server time for LISTs and load, otherwise Requests

	// The minutes with at least half of that weight.
	Minutes int64     `json:"minutes"`
	From    time.Time `json:"from"`
	To      time.Time `json:"to"`

	// Held counts the client's requests in that minute that were queued or throttled. A
	// client without any is not in a priority level that is full.
	Held int64 `json:"held,omitempty"`

	Past bool `json:"past,omitempty"` // it ended over a minute before the log does
}

func (t table) burst(k key) Burst {
	at := time.Unix(k.minute*60, 0).UTC()
	return Burst{
		Client: k.client, Subject: k.subject, Requests: t[k].requests, Weight: t[k].weight,
		Peak: at, Minutes: 1, From: at, To: at.Add(time.Minute),
	}
}

// bursts returns the heaviest first. A client whose peak is past and who is still
// active has a second burst. Past bursts and those of built-in clients are ranked
// separately, so that they cannot crowd out the others.
func (t table) bursts(recent time.Time) []Burst {
	type series struct {
		client  Client
		subject string
	}
	var listed []series
	minutes := map[series][]Burst{}
	for _, k := range t.heaviest() {
		s := series{k.client, k.subject}
		if minutes[s] == nil {
			listed = append(listed, s)
		}
		minutes[s] = append(minutes[s], t.burst(k))
	}
	var all []Burst
	for _, s := range listed {
		peak := widen(minutes[s], 0)
		peak.Past = peak.To.Before(recent)
		all = append(all, peak)
		rest := slices.DeleteFunc(minutes[s], func(b Burst) bool { return b.From.Before(peak.To) })
		if i := slices.IndexFunc(rest, func(b Burst) bool { return !b.To.Before(recent) }); peak.Past && i >= 0 {
			all = append(all, widen(rest, i))
		}
	}
	slices.SortStableFunc(all, func(a, b Burst) int { return cmp.Compare(b.Weight, a.Weight) })
	type class struct{ past, builtIn bool }
	kept := map[class]int{}
	return slices.DeleteFunc(all, func(b Burst) bool {
		c := class{b.Past, b.Client.BuiltIn()}
		kept[c]++
		return kept[c] > maxBursts
	})
}

// widen extends one of a series' minutes by those with at least half its weight.
func widen(minutes []Burst, peak int) Burst {
	out := minutes[peak]
	for i, b := range minutes {
		if i != peak && b.Weight >= out.Weight/2 {
			out.Minutes++
			out.From, out.To = chrono.EarlierKnown(out.From, b.From), chrono.Later(out.To, b.To)
		}
	}
	return out
}

// top returns the heaviest cell of a minute, or the zero Burst.
func (t table) top(minute time.Time) Burst {
	within := maps.Clone(t)
	maps.DeleteFunc(within, func(k key, _ *cell) bool { return k.minute != minute.Unix()/60 })
	if len(within) == 0 {
		return Burst{}
	}
	return t.burst(within.heaviest()[0])
}
