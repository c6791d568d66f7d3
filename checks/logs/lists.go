package logs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

const (
	// hugeList takes a healthy server about a second, so it is slow whatever else is.
	hugeList = 100 << 20
	// Large lists explain a log's delays if they run for one part in listShare of their time.
	listShare = 4
)

// bystander reports whether large lists were slow only because every request was.
func (r reading) bystander() bool {
	if !r.hit.Large() || slices.ContainsFunc(r.hit.Lists, func(s logs.Lists) bool { return s.MostBytes >= hugeList }) {
		return false
	}
	busy := func(h logs.Hit) (d time.Duration) {
		for _, b := range h.Bursts {
			d += b.Last.Sub(b.First)
		}
		return max(d, h.Worst)
	}
	stalled := 0
	for _, s := range r.hit.Lists {
		stalled += s.Stalled
	}
	return 2*stalled > r.hit.Count || slices.ContainsFunc(r.log.Hits, func(h logs.Hit) bool {
		e := interpret.Lookup(h.Entry)
		if e == nil || h.Large() || h.Mild() && !r.hit.Mild() {
			return false
		}
		return e.Condition == condition.WALFsyncSlow && listShare*busy(h) > busy(r.hit) || e.Slow > 0 && busy(h) > listShare*busy(r.hit)
	})
}

// describeLists adds to the diagnosis of the first hit which resource is listed. It returns the sums of large lists.
func describeLists(t logs.Tally, all []assessment) (sums []logs.Lists) {
	a := &all[0]
	size, _ := strconv.ParseInt(a.Entities["bytes"], 10, 64)
	switch {
	case a.hit.Large():
		for _, o := range all {
			if o.Entry == a.Entry && o.ended == a.ended {
				sums = logs.SumLists(sums, o.hit.Lists)
			}
		}
		if len(sums) > 0 {
			a.listed, a.Quote = ": "+listsText(sums[0]), ""
		}
	case size > 0:
		a.listed = ": " + checks.Bytes(size)
		var slow []logs.Lists
		for _, l := range t.Logs {
			for _, h := range l.Hits {
				slow = logs.SumLists(slow, h.Lists)
			}
		}
		if a.Entities["resource"] == "" && len(slow) > 0 && (len(slow) == 1 || slow[0].MostBytes >= hugeList) {
			a.listed += ", probably of " + slow[0].Resource
		}
	default:
		if top := logs.SumLists(a.hit.Lists); len(top) > 0 && top[0].Requests >= minRepeated && 2*top[0].Requests > a.hit.Count {
			a.listed = ", mostly LISTs of " + top[0].Resource
		}
	}
	return sums
}

func listsText(s logs.Lists) string {
	var most []string
	if s.MostObjects > 0 {
		most = append(most, checks.Count(s.MostObjects, "object"))
	}
	if s.MostBytes > 0 {
		most = append(most, checks.Bytes(s.MostBytes))
	}
	text := fmt.Sprintf("%s of %s, up to %s", checks.Count(s.Requests, "read"), s.Resource, strings.Join(most, " and "))
	if s.Bytes > s.MostBytes {
		text += ", " + checks.Bytes(s.Bytes) + " in all"
	}
	return text
}

// observeLists tells the diagnosis engine of logged lists what it knows of measured ones.
func observeLists(v *checks.Verdict, a assessment, sums []logs.Lists) {
	if a.Entry.Condition == condition.ExpensiveLists && a.status.Bad() {
		v.Flag(condition.Dominant)
	}
	if a.Entry.Condition == condition.DiscoveryFailing && a.Entities["optional"] != "" {
		v.Flag(condition.Metadata)
	}
	for i, s := range sums[:min(len(sums), maxOthers)] {
		v.With(condition.Resource, s.Resource)
		switch {
		case i > 0 && s.Client != "":
			v.Saw(logs.Seen, "also", listsText(s)+", the slowest from "+s.Client, "", "")
		case i > 0:
			v.Saw(logs.Seen, "also", listsText(s), "", "")
		case s.Client != "":
			v.Note(checks.NoteReason, "the slowest read is from %s", s.Client)
		}
		if i > 0 && i <= maxNoted {
			v.Note(checks.NoteDetail, "also: %s", listsText(s))
		}
	}
}
