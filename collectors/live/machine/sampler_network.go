package machine

import (
	"cmp"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/collectors/host"
)

// A tcpConnection is an established one in ktriage's own network namespace.
type tcpConnection struct {
	host.Socket
	local, remote  netip.AddrPort
	inode          uint32
	sent, received int64 // bytes
}

// busyConnection is the rate, in bytes a second, from which the owner of a connection is looked for.
const busyConnection = 64 << 10

// readConnections returns the connections with other machines by their cookies, or nil if they cannot be read.
func (s *Sampler) readConnections() map[uint64]tcpConnection {
	if s.node.config.Proc != "/proc" { // the sockets are not that kernel's
		return nil
	}
	all := map[uint64]tcpConnection{}
	err := eachConnection(func(c tcpConnection) {
		if c.local.Addr() != c.remote.Addr() && !c.remote.Addr().IsLoopback() {
			all[c.Cookie] = c
		}
	})
	if err != nil {
		return nil
	}
	return all
}

// networkUsers returns the processes whose connections were busy between two samples.
func (s *Sampler) networkUsers(before, now map[uint64]tcpConnection, processes processTable, seconds float64) (users []host.User) {
	busy := map[string]tcpConnection{}
	for cookie, c := range now {
		c.sent, c.received = c.sent-before[cookie].sent, c.received-before[cookie].received
		if before != nil && float64(c.sent+c.received) >= busyConnection*seconds {
			busy["socket:["+strconv.FormatUint(uint64(c.inode), 10)+"]"] = c
		}
	}
	byProcess := map[*process]host.User{}
	for _, p := range slices.Backward(processes.list) { // a child that shares a socket with its parent is the one that uses it
		if len(busy) == 0 {
			break
		}
		dir := s.node.config.Proc + "/" + strconv.Itoa(p.pid) + "/fd/"
		files, _ := os.ReadDir(dir) // it may have exited, or be another user's
		for _, f := range files {
			target, _ := os.Readlink(dir + f.Name())
			if c, ok := busy[target]; ok {
				u := cmp.Or(byProcess[p], s.user(p, p.parent, counters{}))
				u.Sent, u.Received = u.Sent+c.sent, u.Received+c.received
				byProcess[p] = u
				delete(busy, target)
			}
		}
	}
	return slices.SortedFunc(maps.Values(byProcess), func(a, b host.User) int { return cmp.Compare(a.PID, b.PID) })
}
