package collectors

import (
	"maps"
	"slices"
	"strings"
)

// A SourceName names what a request reads, in the same way in every run: "scrape kube:/metrics".
type SourceName string

// A Read is the result of one request. A fact can hide a failed request behind a default value, but its reads still show it.
type Read struct {
	Source SourceName
	// Gap is nil if the source has answered. A 404 for an object or a list is an answer.
	Gap *Gap
	// HasData says that the answer was a success, and not a 404 or another error.
	HasData bool
}

// ReadOf returns the read of a request. The gap may be nil.
func ReadOf(r Request, gap *Gap) Read {
	url := r.URL
	if r.Verb != List { // only the query of a list selects other data; the others hold times and limits
		url, _, _ = strings.Cut(url, "?")
	}
	hasData := gap == nil
	if gap != nil && gap.Reason == Absent && r.Verb != Scrape {
		gap = nil
	}
	if gap != nil && r.IsGone != nil && r.IsGone(gap) {
		gap = nil
	}
	return Read{SourceName(string(r.Verb) + " " + url), gap, hasData}
}

var partialList = Gapf(NotAsked, "the files have only a part of the list")

// reads takes the gap of the task's answer, which may be nil.
func (p *task) reads(ofAnswer *Gap) (all []Read) {
	for i, a := range p.answers {
		gap := a.Gap
		if gap == nil && a.Partial {
			gap = partialList
		}
		if gap == nil && a.Status >= 500 { // it is data only if the fact could read it, as from a health endpoint
			gap = ofAnswer
		}
		read := ReadOf(p.requests[i], gap)
		read.HasData = a.Gap == nil && a.Status < 500
		all = append(all, read)
	}
	return all
}

// Reads returns the reads of all facts.
func (s *Snapshot) Reads() (all []Read) {
	for _, name := range slices.Sorted(maps.Keys(s.answers)) {
		c, _ := s.answers[name].(collected)
		all = append(all, slices.Concat(c.reads...)...)
	}
	return all
}

// ReadsAbout returns the reads behind what some facts say about a target. Data are those that describe the target, such as the
// metrics of an etcd member. Listing are those that only show that it exists, such as the member list.
func (s *Snapshot) ReadsAbout(t Target, facts ...Any) (data, listing []Read) {
	isListing := map[string]bool{} // of each fact that was visited
	ownReads := func(f Any) (reads []Read, isOwn bool) {
		c, _ := s.answers[f.Name()].(collected)
		if i := slices.IndexFunc(c.answers, func(a Answer[any]) bool { return a.Target.Is(t) }); i >= 0 && t.Name != "" && f.Asks() {
			return c.reads[i], true
		}
		return slices.Concat(c.reads...), false
	}
	var visited []Any
	var visit func(facts []Any, lists bool)
	visit = func(facts []Any, lists bool) {
		for _, f := range facts {
			did, isKnown := isListing[f.Name()]
			if isKnown && (did || !lists) {
				continue
			}
			if isListing[f.Name()] = lists; !isKnown {
				visited = append(visited, f)
			}
			_, isOwn := ownReads(f)
			visit(f.Requires(), lists || isOwn)
		}
	}
	visit(facts, false)
	for _, f := range visited {
		if reads, isOwn := ownReads(f); isOwn || !isListing[f.Name()] {
			data = append(data, reads...)
		} else {
			listing = append(listing, reads...)
		}
	}
	return data, listing
}

// WithReads returns the snapshot with further reads behind a fact. It is for a value that was collected without [Collect].
func (s *Snapshot) WithReads(f Any, reads []Read) *Snapshot {
	out := *s
	out.answers = maps.Clone(s.answers)
	if c, ok := s.answers[f.Name()].(collected); ok {
		c.reads = append(slices.Clip(c.reads), reads)
		out.answers[f.Name()] = c
	}
	return &out
}
