package etcdview

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A Top is what fills the store, and what is written to it.
type Top struct {
	SchemaVersion string         `json:"schemaVersion"`
	Source        string         `json:"source"`
	At            time.Time      `json:"at"`
	From          string         `json:"from"` // "etcd", "apiserver" or "file"
	Member        string         `json:"member,omitempty"`
	Role          string         `json:"role,omitempty"`
	Revision      int64          `json:"revision,omitempty"`
	Prefix        string         `json:"prefix,omitempty"` // of the keys that were read; empty for all
	Keys          int64          `json:"keys"`
	Bytes         *int64         `json:"bytes"`     // of the newest keys and values
	Estimated     bool           `json:"estimated"` // some sizes rest on a sample
	Unsized       int            `json:"unsized"`   // rows whose size is not known, and is not in bytes
	DBInUse       *int64         `json:"dbInUseBytes,omitempty"`
	Stopped       string         `json:"stopped,omitempty"` // why not all was read
	StoppedAt     string         `json:"stoppedAtKey,omitempty"`
	Window        *TopWindow     `json:"window,omitempty"` // null if nothing is known of it
	Groups        []TopGroup     `json:"groups"`
	Hot           []keyspace.Key `json:"hottestKeys,omitempty"` // most writes in the window
	Revised       []keyspace.Key `json:"mostRevised,omitempty"` // most writes since they were made
	Largest       []keyspace.Key `json:"largestKeys,omitempty"`
	Gaps          []Gap          `json:"gaps"`

	File *etcdfile.Summary `json:"file,omitempty"`

	omitted []TopGroup // by Sort
}

// A TopWindow is what was written while the store was watched.
type TopWindow struct {
	Seconds float64 `json:"seconds"`
	Writes  int64   `json:"writes"`
	Bytes   *int64  `json:"bytesWritten"`
	Cut     bool    `json:"cut,omitempty"` // there was more than was read
}

// A TopGroup is a resource, or what it has in one namespace.
type TopGroup struct {
	etcdkey.Group
	Keys      int64    `json:"keys"`
	AtLeast   bool     `json:"atLeast,omitempty"`
	Bytes     *int64   `json:"bytes"`
	Estimated bool     `json:"estimated,omitempty"`
	Max       *int64   `json:"largestBytes,omitempty"`
	Revisions *float64 `json:"revisionsPerKey,omitempty"` // writes since a key was made, on average
	Writes    *int64   `json:"writes"`                    // in the window
	PerSecond *float64 `json:"writesPerSecond"`
	Written   *int64   `json:"bytesWritten,omitempty"`
	Growth    *int64   `json:"growth"` // keys, in the window
}

// TopFacts are what tells which member to read; StoreTopFacts what there is
// where etcd cannot be read.
var (
	TopFacts      = []collectors.Any{etcd.Members, etcd.Status}
	StoreTopFacts = []collectors.Any{apiserver.ResourceFootprints, apiserver.StorageSize}
)

// A Reader is the member that is read.
type Reader struct {
	Name, Role, Addr string
	InUse            int64
}

// WhomToRead picks the follower that answered fastest, so that the leader has
// no more to do, or the leader of a single member. The gap says why there is
// none.
func WhomToRead(s *collectors.Snapshot) (Reader, *collectors.Gap) {
	m, gap := etcd.Members.One(s)
	if gap != nil {
		return Reader{}, gap
	}
	var best Reader
	var took time.Duration
	var why *collectors.Gap
	for _, x := range m.Members {
		if !x.Started || x.Client == "" {
			continue
		}
		st, gap := etcd.Status.Of(s, x.Target())
		switch {
		case gap != nil:
			why = cmp.Or(why, gap)
			continue
		case st.Learner, st.Leader == 0: // behind for as long as it has been alone
			why = cmp.Or(why, collectors.Gapf(collectors.Absent, "%s has no leader or is a learner: its data may be stale", x.Name))
			continue
		}
		r := Reader{x.Name, "follower", "etcd://" + x.Client, st.DBSizeInUse}
		if st.IsLeader() {
			r.Role = "leader"
		}
		better := best.Name == "" || best.Role == "leader" && r.Role == "follower" || best.Role == r.Role && st.Took < took
		if better {
			best, took = r, st.Took
		}
	}
	if best.Name == "" {
		return best, cmp.Or(why, collectors.Gapf(collectors.Absent, "no member is known by an address"))
	}
	return best, nil
}

// NewTop makes the document of a scan.
func NewTop(source string, r Reader, prefix string, u *keyspace.Usage) *Top {
	d := &Top{SchemaVersion: SchemaVersion, Source: source, At: u.At.UTC(), From: "etcd", Member: r.Name, Role: r.Role, Revision: u.Revision, Prefix: prefix,
		Stopped: u.Stopped, StoppedAt: u.StoppedA, Groups: []TopGroup{}, Gaps: []Gap{}, Largest: u.Largest, Revised: u.Revised}
	if r.InUse > 0 {
		d.DBInUse = ptr(r.InUse)
	}
	w := u.Writes
	written := map[string]*keyspace.Written{}
	if w != nil {
		d.Window = &TopWindow{Seconds: w.Elapsed.Seconds(), Writes: w.Events, Bytes: ptr(w.Bytes), Cut: w.Cut}
		d.Hot = w.Hot
		written = maps.Clone(w.ByPrefix)
	} else if u.WritesNo != nil {
		d.Gaps = append(d.Gaps, Gap{r.Name, "the recent writes", u.WritesNo.Reason, u.WritesNo.Detail, u.WritesNo.Remedy})
	}
	total := int64(0)
	for _, c := range u.Groups {
		n, est := c.Size()
		g := TopGroup{Group: c.Group, Keys: c.Keys, AtLeast: c.AtLeast, Bytes: ptr(n), Estimated: est, Max: ptr(c.Max)}
		if c.Weighed > 0 {
			g.Revisions = ptr(float64(c.Versions) / float64(c.Weighed))
		}
		g.watch(w, written[c.Prefix])
		delete(written, c.Prefix)
		d.Keys += c.Keys
		total += n
		d.Estimated = d.Estimated || est
		d.Groups = append(d.Groups, g)
	}
	for _, p := range slices.Sorted(maps.Keys(written)) { // all of whose keys are gone again, or were not reached
		g := TopGroup{Group: written[p].Group, AtLeast: u.Stopped != ""}
		g.watch(w, written[p])
		d.Groups = append(d.Groups, g)
	}
	d.Bytes = ptr(total)
	return d
}

func (g *TopGroup) watch(w *keyspace.Writes, x *keyspace.Written) {
	if w == nil {
		return
	}
	if x == nil {
		x = &keyspace.Written{}
	}
	g.Writes, g.PerSecond, g.Written, g.Growth = ptr(x.Events), ptr(w.PerSecond(x.Events)), ptr(x.Bytes), ptr(x.Created-x.Deleted)
}

// Orders are what groups can be sorted by.
var Orders = []string{"bytes", "keys", "writes", "growth"}

// Sort puts the groups that have most of something first, and keeps the first
// limit of them; 0 keeps all.
func (d *Top) Sort(by string, limit int) {
	val := func(g TopGroup) float64 {
		p := func(n *int64) float64 {
			if n == nil {
				return -1
			}
			return float64(*n)
		}
		switch by {
		case "keys":
			return float64(g.Keys)
		case "writes":
			return p(g.Writes)
		case "growth":
			return p(g.Growth)
		}
		return p(g.Bytes)
	}
	slices.SortStableFunc(d.Groups, func(a, b TopGroup) int {
		return cmp.Or(cmp.Compare(val(b), val(a)), cmp.Compare(b.Keys, a.Keys))
	})
	if limit > 0 {
		kept := min(len(d.Groups), limit)
		d.Groups, d.omitted = d.Groups[:kept], d.Groups[kept:]
		for _, k := range []*[]keyspace.Key{&d.Hot, &d.Revised, &d.Largest} {
			*k = (*k)[:min(len(*k), limit)]
		}
	}
}
