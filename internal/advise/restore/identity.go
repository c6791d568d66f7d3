package restore

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// identity returns what shows that the snapshot is of this node's cluster. Neither a CA nor
// an address does so alone: clusters may share the first, and a rebuilt one reuses the second.
func (e Evidence) identity() (string, error) {
	sameCA, comparable := e.Snapshot.HasCA(e.ClusterCA)
	same, foreign, listed := false, false, false
	note := func(match etcd.Match, members []etcdfile.Member) {
		same, foreign = same || match == etcd.SameStore, foreign || match == etcd.OtherStore
		listed = listed || match == etcd.SameStore && recovery.Lists(members, e.Node.Peer)
	}
	if e.Snapshot.UID != "" {
		note(recovery.MatchOf(e.Files.Store.Identity, e.Snapshot.Identity), e.Files.Store.Members)
		for _, v := range e.Views {
			note(v.Match, v.Members)
		}
	}
	switch {
	case same && (sameCA || listed):
		return "its kube-system UID equals that of the current data", nil
	case sameCA && recovery.Lists(e.Snapshot.Members, e.Node.Peer):
		return "it holds this node's cluster CA and peer URL", nil
	case comparable && !sameCA:
		return "", errors.New("the snapshot is of another cluster: its kube-root-ca.crt does not hold this node's cluster CA")
	case foreign:
		return "", errors.New("the snapshot is of another cluster: its kube-system UID differs from that of the current data")
	}
	var members []string
	for _, m := range e.Snapshot.Members {
		members = append(members, m.PeerURLs...)
	}
	return "", fmt.Errorf("nothing shows that the snapshot is of this cluster; its members are %q", strings.Join(members, ","))
}
