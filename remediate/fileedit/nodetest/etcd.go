package nodetest

import (
	"context"
	"net/http"
	"net/http/httptest"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// A member is the client port of an etcd member. Number 0 is the node's own.
type member struct {
	pb.UnimplementedMaintenanceServer
	node   *Node
	number int
	*httptest.Server
}

// A Standing is how a member differs from its peers in Raft.
type Standing struct {
	Behind, TermsAhead uint64
}

// SetStanding changes the Raft status of a member, by its number in the member list.
func (n *Node) SetStanding(number int, s Standing) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.standings[number] = s
}

// clientURL returns that of a member, whose server it starts if need be.
func (n *Node) clientURL(number int) string {
	for len(n.clientPorts) <= number {
		m, calls := &member{node: n, number: len(n.clientPorts)}, grpc.NewServer()
		pb.RegisterMaintenanceServer(calls, m)
		m.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.ProtoMajor == 2 {
				calls.ServeHTTP(w, r)
			} else if !m.isHealthy() {
				http.Error(w, "[-]ping failed", http.StatusInternalServerError)
			}
		}))
		m.Config.Protocols = new(http.Protocols)
		m.Config.Protocols.SetHTTP1(true)
		m.Config.Protocols.SetUnencryptedHTTP2(true)
		m.Start()
		n.clientPorts = append(n.clientPorts, m)
	}
	return n.clientPorts[number].URL
}

func (n *Node) closeClientPorts() {
	n.mu.Lock()
	members := n.clientPorts
	n.mu.Unlock()
	for _, m := range members {
		m.Close()
	}
}

func (m *member) isHealthy() bool {
	m.node.mu.Lock()
	defer m.node.mu.Unlock()
	return m.number == 0 || (m.number <= len(m.node.members) && m.node.members[m.number-1])
}

func (m *member) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	m.node.mu.Lock()
	defer m.node.mu.Unlock()
	s := m.node.standings[m.number]
	index := 1_000_000 - s.Behind
	return &pb.StatusResponse{Leader: 1, RaftTerm: 7 + s.TermsAhead, RaftIndex: index, RaftAppliedIndex: index}, nil
}
