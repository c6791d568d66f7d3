package report

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/access"
)

// Sources say what a run could not read, so that a comparison does not take missing data for a repair.
// Their contents are not a contract. Older reports have none.
type Sources struct {
	// Unread are the sources that were requested and did not answer.
	Unread []collectors.SourceName `json:"unread,omitempty"`
	// Skipped are those that were out of scope, such as logs that nobody asked for.
	Skipped []collectors.SourceName `json:"skipped,omitempty"`
	// Incomplete are the checks that need a source whose request failed.
	Incomplete []checks.ID `json:"incomplete,omitempty"`
	// NoAccess is the error of the API server, if the run tried to list objects and got no list at all, or if it is Unreached.
	NoAccess *collectors.Gap `json:"noAccess,omitempty"`
	// Unreached is set if no component and no node gave any data.
	Unreached bool `json:"unreached,omitempty"`
}

// ReadFrom are the sources that answered for a finding.
type ReadFrom struct {
	Data []collectors.SourceName `json:"data,omitempty"`
	// Listing are those that only show that its target exists.
	Listing []collectors.SourceName `json:"listing,omitempty"`
	// Weighed are the measurements by which the diagnosis made trouble of a changed setting, or of a finding that its check had passed.
	Weighed []collectors.SourceName `json:"weighed,omitempty"`
	// Node is the viewpoint whose files show a changed setting.
	Node string `json:"node,omitempty"`
}

// A ledger knows what each viewpoint of a run has read.
type ledger struct {
	snapshots       map[string][]*collectors.Snapshot
	unread, skipped map[collectors.SourceName]bool
}

func newLedger(r Run) ledger {
	l := ledger{r.Collected, map[collectors.SourceName]bool{}, map[collectors.SourceName]bool{}}
	for node, snapshots := range l.snapshots {
		// The node's view and the API's each leave some requests to the other.
		isAnswered := map[collectors.SourceName]bool{}
		for _, s := range snapshots {
			for _, read := range s.Reads() {
				isAnswered[read.Source] = isAnswered[read.Source] || (read.Gap == nil && hasPrefix(read.Source, "get log:", "get host:", "get kube:"))
			}
		}
		for i, s := range snapshots {
			for _, read := range s.Reads() {
				switch {
				case read.Gap == nil, !hasFailed(read) && isAnswered[read.Source]:
				case read.Gap.Reason != collectors.OutOfScope:
					l.unread[sourceOn(node, read)] = true
				case i == 0: // a follow-up skips all but its suspects
					l.skipped[sourceOn(node, read)] = true
				}
			}
		}
	}
	return l
}

func sourceOn(node string, read collectors.Read) collectors.SourceName {
	if node == "" {
		return read.Source
	}
	return read.Source + collectors.SourceName(" on "+node)
}

// readFrom leaves out a source that has also failed, as a later failure of it is no loss.
func (l ledger) readFrom(c *checks.Check, f checks.Finding) ReadFrom {
	if c == nil {
		return ReadFrom{}
	}
	answered := func(node string, reads []collectors.Read) (names []collectors.SourceName) {
		for _, read := range reads {
			if name := sourceOn(node, read); read.Gap == nil && !l.unread[name] && !l.skipped[name] {
				names = append(names, name)
			}
		}
		slices.Sort(names)
		return slices.Compact(names)
	}
	var data, listing []collectors.Read
	for _, s := range l.snapshots[f.Viewpoint] {
		moreData, moreListing := s.ReadsAbout(f.Target, c.Needs...)
		data, listing = append(data, moreData...), append(listing, moreListing...)
	}
	from := ReadFrom{Data: answered(f.Viewpoint, data), Listing: answered(f.Viewpoint, listing)}
	if f.Observation.Kind == condition.ConfigChanged && f.Change != nil && f.Change.Object == "" { // the judge has compared the node's files
		if l.snapshots[f.Subject.Node] != nil {
			from.Node = f.Subject.Node
		}
		for _, s := range l.snapshots[from.Node] {
			files, _ := s.ReadsAbout(collectors.Target{}, host.Nodes, host.Named)
			from.Data = append(from.Data, answered(from.Node, files)...)
		}
	}
	isRaised := slices.ContainsFunc(f.Revisions, func(x checks.Revision) bool { return !x.From.Bad() && x.To.Bad() })
	if isRaised || f.Change != nil {
		for node, snapshots := range l.snapshots {
			isOther := func(name collectors.SourceName) bool { return !hasPrefix(name, "scrape ", "get dns:", "get pod+dns:") }
			from.Weighed = append(from.Weighed, slices.DeleteFunc(answered(node, snapshots[0].Reads()), isOther)...)
		}
	}
	slices.Sort(from.Weighed)
	slices.Sort(from.Data)
	from.Data = slices.Compact(from.Data)
	return from
}

func (l ledger) sources(r Run) Sources {
	s := Sources{Unread: slices.Sorted(maps.Keys(l.unread)), Skipped: slices.Sorted(maps.Keys(l.skipped))}
	for _, c := range r.Checks {
		if reads, _ := r.Snapshot.ReadsAbout(collectors.Target{}, c.Needs...); slices.ContainsFunc(reads, hasFailed) {
			s.Incomplete = append(s.Incomplete, c.ID)
		}
	}
	isOther := func(read collectors.Read) bool { return !hasPrefix(read.Source, "list kube:") }
	lists := slices.DeleteFunc(r.Snapshot.Reads(), isOther)
	hasAnswered := func(read collectors.Read) bool { return read.Gap == nil }
	if i := slices.IndexFunc(lists, hasFailed); i >= 0 && !slices.ContainsFunc(lists, hasAnswered) {
		s.NoAccess = lists[i].Gap
	}
	if why := access.Unreached(append(r.views(), r.Snapshot)...); why != nil && !r.FromFiles {
		s.Unreached = true
		if s.NoAccess == nil || why.Kind == collectors.ForeignResponse {
			s.NoAccess = why
		}
	}
	return s
}

func hasPrefix(name collectors.SourceName, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(string(name), prefix) })
}

func hasFailed(read collectors.Read) bool {
	return read.Gap != nil && read.Gap.Reason != collectors.OutOfScope && read.Gap.Reason != collectors.NotAsked
}

// ReachedNothing reports whether the run got no data from any component, and has not found an outage that explains it.
// Such a run is unknown, and passes no --fail-on.
func (r *Report) ReachedNothing() bool { return r.Sources.Unreached && r.Status != checks.Critical }

// IsBlind reports whether the run could not list any object, as with an expired token. An outage that the run has found does not count.
func (r *Report) IsBlind() bool {
	g := r.Sources.NoAccess
	isOwnFault := g != nil && slices.Contains([]collectors.Reason{collectors.Unauthorized, collectors.Forbidden, collectors.NoPath}, g.Reason)
	return isOwnFault || (g != nil && r.Status != checks.Critical)
}
