package recovery_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A state is how a member is broken.
type state string

const (
	healthy        state = "healthy"
	stopped        state = "stopped"
	corrupt        state = "corrupt"
	restartedEmpty state = "restarted-empty"
	restoredAlone  state = "restored-alone"
	learner        state = "learner"
	isolated       state = "isolated"
	halfReplaced   state = "half-replaced"
)

var states = []state{healthy, stopped, corrupt, restartedEmpty, restoredAlone, learner, isolated, halfReplaced}

// A store is a database. It has the original cluster's writes up to shared, then its own up to revision.
type store struct {
	uid              string
	shared, revision int64
	members          []record
	compacted        bool
}

type record struct {
	node    int
	id      uint64
	learner bool
}

// has reports whether the store holds every write of another.
func (s *store) has(other *store) bool {
	return s == other || other.revision <= 1 || other.revision == other.shared && other.shared <= s.shared
}

// trace answers as etcdfile.Store.Trace does for the writes of world.database.
func (s *store) trace(writes []etcdfile.Write) (t etcdfile.Trace) {
	if len(writes) == 0 {
		return t
	}
	other := store{revision: writes[0].Revision}
	fmt.Sscanf(writes[0].Key, "shared=%d", &other.shared)
	has, lacks := etcdfile.Found, etcdfile.Missing
	if s.compacted && other.revision <= s.revision {
		has, lacks = etcdfile.Partial, etcdfile.Absent
	}
	if t.Result = lacks; s.has(&other) {
		t.Result = has
	}
	return t
}

type member struct {
	state
	id, cluster      uint64
	data             *store // nil if there is none, or it is unreadable
	running, cutOff  bool
	alone            bool // it runs a cluster of its own
	learns, held     bool
	aside, noKubelet bool
}

// A world is three kubeadm nodes after their faults, and the truth about them.
type world struct {
	nodes    [3]*member
	list     []record // of the original cluster
	revision int64    // of its last write
	nameless bool     // databases store members that joined without a name, as before 3.5.20
}

const (
	originalID     = 7
	backupRevision = 500
)

func name(i int) string    { return fmt.Sprint("cp-", i+1) }
func peerURL(i int) string { return fmt.Sprintf("https://10.0.0.1%d:2380", i+1) }
func client(i int) string  { return fmt.Sprintf("10.0.0.1%d:2379", i+1) }

// newWorld applies the faults in a random order, with writes in between while there is quorum.
func newWorld(triple [3]state, rng *rand.Rand) *world {
	w := &world{revision: 1000, nameless: rng.IntN(2) == 0}
	for i := range w.nodes {
		w.nodes[i] = &member{state: triple[i], id: uint64(i + 1), cluster: originalID, running: true}
		w.list = append(w.list, record{node: i, id: uint64(i + 1)})
	}
	w.write(rng)
	order := rng.Perm(3)
	slices.SortStableFunc(order, func(a, b int) int { // membership changes need quorum
		changes := func(i int) int { return slices.Index([]state{learner, halfReplaced}, triple[i]) }
		return min(changes(b), 0) - min(changes(a), 0)
	})
	for _, i := range order {
		w.breakMember(i, rng)
		w.write(rng)
	}
	return w
}

func (w *world) write(rng *rand.Rand) {
	if !w.hasQuorum() {
		return
	}
	w.revision += 10
	compacted := rng.IntN(2) == 0
	for _, m := range w.nodes {
		if m.running && !m.cutOff && !m.alone {
			m.data = &store{uid: "original", shared: w.revision, revision: w.revision, members: slices.Clone(w.list), compacted: compacted}
		}
	}
}

func (w *world) breakMember(i int, rng *rand.Rand) {
	m := w.nodes[i]
	rejoin := func(steps int) { // remove, move the data, add a learner
		if steps == 0 || w.voters() == 1 || !w.hasQuorum() {
			return
		}
		w.list = slices.DeleteFunc(w.list, func(r record) bool { return r.node == i })
		if m.aside = steps > 1; steps > 2 {
			m.id, m.learns = m.id+10, true
			w.list = append(w.list, record{i, m.id, true})
		}
	}
	alone := func(s store) {
		if i > 0 { // the first node gets its old IDs again
			m.id, m.cluster = m.id+20, m.cluster+uint64(20+i)
		}
		s.members, m.alone = []record{{node: i, id: m.id}}, true
		m.data = &s
	}
	switch m.state {
	case stopped:
		m.running, m.noKubelet = false, true
	case corrupt:
		if m.running = false; rng.IntN(2) == 0 { // otherwise only the WAL is damaged
			m.data = nil
		}
	case restartedEmpty:
		if i > 0 { // --initial-cluster-state=existing: it exits
			m.running, m.data = false, nil
		} else {
			alone([]store{{revision: 1}, {uid: "new", revision: 300}, {uid: "new", revision: 90_000}}[rng.IntN(3)])
		}
	case restoredAlone:
		revision := []int64{backupRevision, backupRevision + 50, 90_000, 1_000_000_900}[rng.IntN(4)]
		alone(store{uid: "original", shared: backupRevision, revision: revision, compacted: rng.IntN(2) == 0})
	case learner:
		rejoin(3)
		m.aside = false
	case isolated:
		m.cutOff = true
	case halfReplaced:
		m.running, m.held = false, true
		rejoin(rng.IntN(4))
	}
}

func (w *world) voters() (n int) {
	for _, r := range w.list {
		if !r.learner {
			n++
		}
	}
	return n
}

// serves reports whether a member is a connected voter of the original cluster.
func (w *world) serves(i int) bool {
	m := w.nodes[i]
	return m.running && !m.cutOff && !m.alone && !m.learns
}

func (w *world) hasQuorum() bool {
	up := 0
	for i := range w.nodes {
		if w.serves(i) {
			up++
		}
	}
	return up > w.voters()/2
}

func (w *world) leader(i int) uint64 {
	if m := w.nodes[i]; m.alone {
		return m.id
	} else if m.cutOff || !w.hasQuorum() {
		return 0
	}
	return w.nodes[slices.IndexFunc([]int{0, 1, 2}, w.serves)].id
}

// database is a store as boltfile reads it.
func (w *world) database(s *store, file string) (db etcdfile.Identified) {
	db.Name, db.UID, db.Revision, db.Keys, db.Checksum = file, s.uid, s.revision, s.revision-1, true
	db.Latest = []etcdfile.Write{{Key: fmt.Sprint("shared=", s.shared), Revision: s.revision}}
	for _, r := range s.members {
		stored := etcdfile.Member{ID: fmt.Sprintf("%x", r.id), Name: name(r.node), PeerURLs: []string{peerURL(r.node)}, Learner: r.learner}
		if w.nameless && r.id != 1 && len(s.members) > 1 {
			stored.Name, stored.Learner = "", true
		}
		db.Members = append(db.Members, stored)
	}
	return db
}

func (w *world) node(i int) (n staticetcd.Node) {
	m := w.nodes[i]
	n.Name, n.URLs, n.DataDir, n.FreeBytes = name(i), []string{peerURL(i)}, "/var/lib/etcd", 8<<30
	var joined []staticetcd.Peer
	for j := range i + 1 {
		joined = append(joined, staticetcd.Peer{Name: name(j), URLs: []string{peerURL(j)}})
	}
	n.Flags = map[string]string{"advertise-client-urls": "https://" + client(i), "initial-cluster": staticetcd.InitialCluster(joined)}
	n.Running, n.Stopped, n.HasState = m.running, m.held, !m.aside
	if m.held {
		n.Unfinished = unfinished.State{Kind: unfinished.Replacement, Held: []string{staticetcd.StoppedManifest}}
	}
	if m.noKubelet {
		n.Obstacles = []string{"the kubelet is not running"}
	}
	return n
}

// A viewpoint is the world as a Source on one node, with the API server down.
type viewpoint struct {
	*world
	local int
}

func (v viewpoint) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	var gap *collectors.Gap
	for _, u := range append([]string{r.URL}, r.Or...) {
		var answer any
		if answer, gap = v.answer(u); gap == nil {
			body, err := json.Marshal(answer)
			return &collectors.Reply{At: now, Elapsed: time.Millisecond, From: u, Body: io.NopCloser(bytes.NewReader(body))}, err
		}
	}
	return nil, gap
}

type object = map[string]any

func (v viewpoint) answer(request string) (any, *collectors.Gap) {
	u, _ := url.Parse(request)
	switch m := v.nodes[v.local]; {
	case request == staticetcd.NodeURL:
		return v.node(v.local), nil
	case strings.HasPrefix(request, recovery.FilesURL):
		f := recovery.Files{APIServers: []string{"https://" + client(v.local)}}
		if m.data != nil && m.data.revision > 1 {
			f.Store = v.database(m.data, v.node(v.local).Database())
			if m.aside {
				f.Store.Name = "/var/lib/etcd/member.ktriage-earlier/snap/db"
			}
		}
		return f, nil
	case request == "config:/etcd":
		return etcd.Access{Endpoints: []string{client(0), client(1), client(2)}, Credentials: true, Origin: etcd.Named}, nil
	case u.Scheme == "etcd":
		for i, m := range v.nodes {
			if client(i) == u.Host && m.running {
				return v.call(i, u)
			}
		}
	}
	return nil, collectors.Gapf(collectors.Unreachable, "connection refused").Of(collectors.ConnRefused)
}

func (w *world) call(i int, u *url.URL) (any, *collectors.Gap) {
	m, q := w.nodes[i], u.Query()
	header := object{"cluster_id": m.cluster, "member_id": m.id, "revision": m.data.revision}
	linearizable := u.Path != "/maintenance/status" && !q.Has("serializable") && u.Path != "/kv/identify" && u.Path != "/kv/trace"
	switch {
	case m.learns && (linearizable || u.Path == "/member/list"):
		return nil, collectors.Gapf(collectors.ServerError, "etcdserver: rpc not supported for learner")
	case linearizable && w.leader(i) == 0:
		return nil, collectors.Gapf(collectors.Timeout, "no answer")
	}
	switch u.Path {
	case "/maintenance/status":
		return object{
			"header": header, "version": "3.6.8", "dbSize": 1 << 20, "leader": w.leader(i), "isLearner": m.learns,
			"raftIndex": m.data.revision, "raftAppliedIndex": m.data.revision,
		}, nil
	case "/member/list":
		var members []object
		for _, r := range m.data.members {
			listed := object{"ID": r.id, "peerURLs": []string{peerURL(r.node)}, "isLearner": r.learner}
			if !r.learner || w.nodes[r.node].running {
				listed["name"], listed["clientURLs"] = name(r.node), []string{"https://" + client(r.node)}
			}
			members = append(members, listed)
		}
		return object{"header": header, "members": members}, nil
	case "/maintenance/hashkv":
		return object{"hash": m.cluster}, nil
	case "/kv/identify":
		return recovery.MatchOf(etcdfile.Identity{UID: m.data.uid}, etcdfile.Identity{UID: q.Get("uid")}), nil
	case "/kv/trace":
		var writes []etcdfile.Write
		json.Unmarshal([]byte(q.Get("writes")), &writes)
		return m.data.trace(writes), nil
	case "/kv/range", "/maintenance/alarms":
		return object{"header": header}, nil
	}
	return nil, collectors.Gapf(collectors.NotAsked, "no such call")
}
