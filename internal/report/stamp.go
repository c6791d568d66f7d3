package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
)

// A ClusterRef is what tells the cluster of a run from others. Any field may be empty: during an outage, a run knows no UID.
type ClusterRef struct {
	ID     string `json:"id,omitempty"` // as in Cluster
	Server string `json:"server,omitempty"`
	Name   string `json:"name,omitempty"`
}

// A Stamp says which cluster a run saw, and when. Any run can follow the zero Stamp.
type Stamp struct {
	Cluster ClusterRef
	At      time.Time
}

// Stamp returns that of the run. For a scheduled run, it includes what earlier runs knew of the cluster.
func (r *Report) Stamp() Stamp {
	ref := ClusterRef{r.Cluster.ID, r.Cluster.Server, r.Cluster.Name}
	if r.Tracking != nil {
		ref = r.Tracking.Cluster.With(ref)
	}
	return Stamp{ref, r.StartedAt}
}

// Objection says why a later run cannot end a problem of this one. It is empty for a run of the same cluster that is not older.
func (s Stamp) Objection(later Stamp) string {
	switch {
	case s.Cluster.IsOther(later.Cluster):
		return fmt.Sprintf("the reports are of different clusters, %s and %s", s.Cluster, later.Cluster)
	case later.At.Before(s.At):
		return "the second report is older than the first"
	case later.Cluster.IsAnonymous() && !s.Cluster.IsAnonymous():
		return "the second report does not show which cluster it is of"
	}
	return ""
}

func (c ClusterRef) identity() clusterid.Identity {
	id, _ := clusterid.Parse(c.ID) // an empty ID is an unknown cluster
	return id
}

// HasUID reports whether the API server has told the UID of kube-system.
func (c ClusterRef) HasUID() bool { return c.identity().HasUID() }

// IsAnonymous reports whether nothing identifies the cluster, as for a log file.
func (c ClusterRef) IsAnonymous() bool { return c.ID == "" && c.Server == "" }

// IsOther reports whether two runs saw different clusters.
//
// The UID of kube-system decides if both know it. Otherwise another address or another CA means another cluster.
// But if neither knows the UID, a new CA at the same address counts as a rotation, which nothing else could confirm.
func (c ClusterRef) IsOther(other ClusterRef) bool {
	a, b := c.identity(), other.identity()
	haveServers := c.Server != "" && other.Server != ""
	switch {
	case a.HasUID() && b.HasUID():
		return !a.Is(b)
	case haveServers && c.Server != other.Server:
		return true
	case haveServers && !a.HasUID() && !b.HasUID():
		return false
	case a.IsComparable(b):
		return !a.Is(b)
	}
	haveOnlyNames := c.Server == "" && other.Server == "" && c.Name != "" && other.Name != ""
	return haveOnlyNames && c.Name != other.Name
}

// With adds what a later run of the same cluster knows.
func (c ClusterRef) With(later ClusterRef) ClusterRef {
	if later.Server == "" && c.Server != "" { // its name is that of a node or a file
		later.Name = ""
	}
	return ClusterRef{later.identity().With(c.identity()).ID(), cmp.Or(later.Server, c.Server), cmp.Or(later.Name, c.Name)}
}

// String names the cluster for a reader: "https://10.0.0.1:6443 (ID 09b1bd)".
func (c ClusterRef) String() string {
	name := cmp.Or(c.Server, c.Name)
	if c.ID == "" {
		return name
	}
	return strings.TrimSpace(name + " (ID " + c.ID + ")")
}
