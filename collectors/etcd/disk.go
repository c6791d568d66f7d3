package etcd

import (
	"encoding/json"
	"net"
	"net/url"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/provenance"
)

// A Disk is the file system that holds a member's database, in bytes.
type Disk struct {
	Free int64 `json:"free"` // that root may still use
	Size int64 `json:"size"`
	// Assumed says that the member's data directory is not known, and this is the disk of the default one.
	Assumed bool `json:"-"`
}

// ThisMachine takes the place of the address in a request for the disk of a member whose process was found here.
const ThisMachine = "@local"

// DataDisk is the file system under each member's database, of those members
// that run on this machine. Of others it is out of scope.
var DataDisk = &collectors.Fact[Disk]{
	ID:      "etcd.data-disk",
	Doc:     "free disk space of each member on this machine",
	Needs:   []collectors.Any{Members, CommandLines, localSettings},
	Targets: MemberTargets,
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		m := member(s, t)
		host, _, _ := net.SplitHostPort(m.Client)
		if !usable(m.Client) && m.Peer != "" { // as on k0s, whose members advertise a loopback address to clients
			host, _, _ = net.SplitHostPort(m.Peer)
		}
		dir := DataDir(s, t).Hint()
		if own := localDataDir(s, m); own != "" { // its address may be a DNS name or a loopback one
			host, dir = ThisMachine, own
		}
		return []collectors.Request{{Verb: collectors.Get, URL: "config:" + (&url.URL{Path: "/disk/" + host + dir}).EscapedPath()}}
	},
	Fold: func(s *collectors.Snapshot, t collectors.Target) collectors.Folder[Disk] {
		return collectors.Folder[Disk]{Done: func(rs []collectors.Answered) (d Disk, err error) {
			err = json.Unmarshal(rs[0].Body, &d)
			d.Assumed = DataDir(s, t).Kind() != provenance.Observed && localDataDir(s, member(s, t)) == ""
			return d, err
		}}
	},
}

// DataDir returns a member's --data-dir, or assumes kubeadm's default. A fact that uses it needs CommandLines.
func DataDir(s *collectors.Snapshot, member collectors.Target) provenance.Value[string] {
	if flags, _ := CommandLines.Of(s, member); flags["data-dir"] != "" {
		return provenance.OfSetting(flags["data-dir"])
	}
	return provenance.Assume("/var/lib/etcd")
}
