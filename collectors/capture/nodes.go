package capture

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Node describes the capture of one node within that of a whole incident. It has either Meta or Gap.
type Node struct {
	Name string `json:"name"`
	// AheadSeconds is how far its clock was ahead of that of the enclosing capture.
	AheadSeconds float64         `json:"aheadSeconds,omitempty"`
	Meta         *Meta           `json:"meta,omitempty"`
	Gap          *collectors.Gap `json:"gap,omitempty"`
	// Host is what --ssh tried, and FoundIn its host.HostSource. They are empty if the user or the API server named the node.
	Host    string `json:"host,omitempty"`
	FoundIn string `json:"foundIn,omitempty"`
}

// NodeTag is the last alternative URL of a node's requests. It is part of the capture format.
func NodeTag(name string) string { return "node:" + name }

// Of returns the capture of one of Meta.Nodes, or nil if it has none.
func (rec *Capture) Of(n Node) *Capture { return rec.part(n.Meta, NodeTag(n.Name)) }

// Ahead returns how far the capture's clock was ahead of the API servers', by the Date headers of their replies.
// It is false if there are none.
func (rec *Capture) Ahead() (time.Duration, bool) {
	var all []time.Duration
	for _, pages := range rec.records {
		r := pages[0]
		ofNode := len(r.Or) > 0 && strings.HasPrefix(r.Or[len(r.Or)-1], NodeTag(""))
		if !r.Date.IsZero() && strings.HasPrefix(r.URL, "kube:") && !ofNode {
			all = append(all, r.At.Sub(r.Date))
		}
	}
	if len(all) == 0 {
		return 0, false
	}
	slices.Sort(all)
	return all[len(all)/2], true
}
