package topology

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/routes"
)

type mesh struct{ routes.Map }

// newMesh returns what the given nodes of a healthy cluster of three see.
func newMesh(seen ...int) mesh {
	m := mesh{routes.Map{Nodes: map[string]routes.Node{}, Ready: map[string]bool{}, Names: map[string]string{}}}
	ports := []int{2379, 2380, 6443, 10250}
	services := []connection.Service{connection.EtcdClient, connection.EtcdPeer, connection.APIServer, connection.Kubelet}
	for _, from := range seen {
		name, ip := fmt.Sprint("cp-", from), fmt.Sprint("10.0.0.", from)
		n := host.Node{Name: name, Addresses: []string{ip}, At: checktest.Now}
		n.Processes = []host.Process{{PID: 7, Started: checktest.Now.Add(-time.Hour)}}
		for i, port := range ports {
			n.Listeners = append(n.Listeners, host.Listener{Addr: ip, Port: port, PID: 7, Name: "etcd"})
			for to := 1; to <= 3; to++ {
				addr := fmt.Sprintf("10.0.0.%d:%d", to, port)
				m.Names[routes.Host(addr)] = fmt.Sprint("cp-", to)
				m.Attempts = append(m.Attempts, connection.Attempt{
					From: name, To: fmt.Sprint("cp-", to), Addr: addr, Service: services[i], Needed: port == 2380 && to != from,
					Result: connection.Result{Tries: 2, Local: ip, Remote: addr, Serials: []string{fmt.Sprint(to)}},
				})
			}
		}
		m.Attempts = append(m.Attempts, connection.Attempt{
			From: name, Addr: "10.0.0.9:6443", Service: connection.APIServer, Needed: true, Shared: true,
			Result: connection.Result{Tries: 12, Local: ip, Serials: []string{"1", "2", "3"}},
		})
		m.Nodes[name], m.Ready[name] = routes.Node{Node: n}, true
	}
	return m
}

// edit changes the attempts whose "FROM>ADDR" matches.
func (m mesh) edit(pattern string, f func(*connection.Attempt)) mesh {
	for i, a := range m.Attempts {
		if regexp.MustCompile(pattern).MatchString(a.From + ">" + a.Addr) {
			f(&m.Attempts[i])
		}
	}
	return m
}

func (m mesh) fail(pattern string, k collectors.Kind) mesh {
	return m.edit(pattern, func(a *connection.Attempt) { a.Failed, a.Failure, a.Serials = a.Tries, k, nil })
}

func (m mesh) on(node string, f func(*routes.Node)) mesh {
	n := m.Nodes[node]
	f(&n)
	m.Nodes[node] = n
	return m
}

func (m mesh) rules(node, text string) mesh {
	return m.on(node, func(n *routes.Node) { n.Filter = connection.ParseTable(text) })
}

func TestComparingRoutes(t *testing.T) {
	const refused, timeout, stalls = collectors.ConnRefused, collectors.NoReaction, collectors.TLSTimeout
	const fine = `^ok [^\n]*$`
	partly := func(k collectors.Kind, serials ...string) func(*connection.Attempt) {
		return func(a *connection.Attempt) { a.Failed, a.Failure, a.Serials = 4, k, serials }
	}
	unready := newMesh(1).fail(`\.9:`, collectors.ConnClosed)
	unready.Ready["cp-1"] = false
	for name, c := range map[string]struct {
		mesh mesh
		want string
	}{
		"healthy":                 {newMesh(1, 2, 3), fine},
		"a dead process":          {newMesh(1, 3).fail(`\.2:23`, refused), fine},
		"a dead process, seen":    {newMesh(1, 2, 3).fail(`\.2:23`, refused).on("cp-2", func(n *routes.Node) { n.Listeners = n.Listeners[2:] }), fine},
		"a dead host":             {newMesh(1, 3).fail(`\.2:`, timeout), fine},
		"a frozen process":        {newMesh(1, 2, 3).fail(`\.2:23`, stalls), fine},
		"a port closed by design": {newMesh(1, 2, 3).fail(`1>.*[23]:2379|2>.*[13]:2379|3>.*[12]:2379`, timeout), fine},
		"a process that has just started": {newMesh(1, 2).fail(`1>.*\.2:2380`, refused).
			on("cp-2", func(n *routes.Node) { n.Processes[0].Started = n.At }), fine},
		"the end of an allow list is not blamed for a dead process": {newMesh(1).fail(`\.2:2380`, refused).
			rules("cp-1", "[9:9] -A OUTPUT -j REJECT"), fine},
		"one port times out, from one viewpoint": {newMesh(1).fail(`\.2:2380`, timeout),
			`^warning likely cp-2: .* port 2380 \(etcd peer\) from cp-1 to cp-2; .* other ports of the host answer`},
		"the same, and the server is seen": {newMesh(1, 2, 3).fail(`[13]>.*\.2:2380`, timeout), `^warning cp-2: .* from cp-1 and cp-3 to cp-2`},
		"one source reaches no peer":       {newMesh(1, 2, 3).fail(`1>.*[23]:2380`, timeout), `^warning cp-1: .* from cp-1 to cp-2 and cp-3`},
		"a rule": {newMesh(1, 2).fail(`1>.*\.2:10250`, refused).
			rules("cp-2", `[3:180] -A INPUT -p tcp -m multiport --dports 22,10250:10255 -m comment --comment "a b; c" -j REJECT`+"\n[1:1] -A INPUT -p udp --dport 10250 -j REJECT"),
			`(?m)^iptables -w -I INPUT 1 -s 10.0.0.1 -p tcp --dport 10250 -j ACCEPT$`},
		"a rule between an API server and its own kubelet": {newMesh(1).fail(`\.1:10250`, timeout).
			rules("cp-1", "[3:180] -A INPUT -p tcp --dport 10250 -j DROP"), `^warning cp-1: a firewall rule blocks port 10250 \(kubelet\) for local connections`},
		"but not one for a port of its own that nothing uses": {newMesh(1).fail(`\.1:2379`, timeout).
			rules("cp-1", "[3:180] -A INPUT -d 10.0.0.1/32 -p tcp --dport 2379 -j DROP"), fine},
		"an allow list is not deleted": {newMesh(1, 2).fail(`1>.*\.2:2380`, timeout).
			rules("cp-2", "[1:1] -A INPUT -s 10.0.0.3/32 -p tcp --dport 2380 -j ACCEPT\n[1:1] -A INPUT -p tcp --dport 2380 -j DROP"),
			`^warning cp-2: a firewall rule [^\n]*\niptables -w -I INPUT 2 -s 10.0.0.1 -p tcp --dport 2380 -j ACCEPT\ntimeout[^\n]*$`},
		"random loss": {newMesh(1).rules("cp-1", "[5:5] -A OUTPUT -p tcp --dport 2380 -m statistic --mode random --probability 0.3 -j DROP"),
			`^warning cp-1: .*some of the packets`},
		"a loopback listener": {newMesh(1, 2).fail(`\.2:2380`, refused).on("cp-2", func(n *routes.Node) { n.Listeners[1].Addr = "127.0.0.1" }),
			`^warning cp-2: etcd on cp-2 listens only on 127.0.0.1`},
		"the path MTU": {newMesh(1).fail(`\.2:`, stalls).edit(`\.2:`, func(a *connection.Attempt) { a.SmallPackets = true }),
			`^warning cp-2: large packets are lost .* path MTU.*\nping -c 3 -W 1 -M do -s 1472 10.0.0.1\n`},
		"a dead load balancer":            {newMesh(1, 2).fail(`\.9:`, timeout), `^critical : the load balancer or virtual IP at 10.0.0.9:6443 is down`},
		"one node cannot reach it":        {newMesh(1, 2).fail(`1>.*\.9:`, timeout), `^warning cp-1: .* from cp-1 to 10.0.0.9:6443`},
		"it has dropped unready backends": {unready, fine},
		"a bad backend":                   {newMesh(1).edit(`\.9:`, partly(collectors.ConnClosed, "1", "3")), `^warning : .*bad backend in place of cp-2`},
		"no hairpin":                      {newMesh(1).edit(`\.9:`, partly(timeout, "2", "3")), fine},
		"the endpoint does not resolve":   {newMesh(1).fail(`\.9:`, collectors.DNSFailure), `^warning cp-1: node cp-1 cannot resolve`},
	} {
		t.Run(name, func(t *testing.T) {
			snap := collectors.Collect(t.Context(), nil, checktest.Now, 0, collectors.Options{}, routes.Given(c.mesh.Map)).Snapshot
			var lines []string
			for _, f := range checks.Run(snap, []*checks.Check{RouteFailing}) {
				status := f.Status.String()
				if f.Has(condition.Inferred) {
					status += " likely"
				}
				lines = append(lines, fmt.Sprintf("%s %s: %s", status, f.Target.Node, f.Summary))
				for _, r := range f.Remedies {
					lines = append(lines, r.Command)
				}
			}
			if got := strings.Join(lines, "\n"); !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got\n%s\nwant %s", got, c.want)
			}
		})
	}
}
