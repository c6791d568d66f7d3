package recovery_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// eachWorld calls f for all 512 triples of states, each with two seeded choices of the details.
func eachWorld(t *testing.T, f func(t *testing.T, w *world)) {
	worlds := make([]int, 2*len(states)*len(states)*len(states))
	for n := range worlds {
		worlds[n] = n
	}
	for _, n := range tier.Sample(worlds, 5) { // 5 is no factor of the number of states
		triple := [3]state{states[n%8], states[n/8%8], states[n/64%8]}
		t.Run(fmt.Sprintf("%s,%s,%s/%d", triple[0], triple[1], triple[2], n), func(t *testing.T) {
			f(t, newWorld(triple, rand.New(rand.NewPCG(30, uint64(n)))))
		})
	}
}

// TestEveryStartingState holds the planner to the invariants, judged by what is true in the world and not by what it saw.
func TestEveryStartingState(t *testing.T) {
	planned := map[state]int{}
	eachWorld(t, func(t *testing.T, w *world) {
		for local := range w.nodes {
			facts := remediate.MemberReplace.Facts(remediate.Options{}, now)
			snap := collectors.Collect(t.Context(), viewpoint{w, local}, now, 0, collectors.Options{}, facts...).Snapshot
			for _, members := range [][]string{nil, {name(local)}} {
				o := remediate.Options{Members: members, File: "/backup.db", SettleLimit: edit.DefaultSettleLimit}
				p, err := remediate.MemberReplace.Make(snap, o, "test")
				if err != nil {
					w.checkRefusal(t, local, err)
				} else if len(p.Steps) > 0 {
					planned[w.nodes[local].state]++
					w.checkReplacement(t, local, p, members != nil)
					survey, _ := recovery.Surveyed.One(snap)
					checkNoRefusalHalfway(t, survey, p)
				} else if !w.serves(local) || !w.hasQuorum() {
					t.Errorf("on %s: nothing to do, but it does not serve", name(local))
				}
				if m := w.nodes[local]; err != nil && w.serves((local+1)%3) && w.serves((local+2)%3) &&
					(m.state == corrupt || m.state == learner || m.state == halfReplaced && (m.data != nil || members != nil)) {
					t.Errorf("on %s: refused although only this member is broken: %v", name(local), err)
				}
			}
			o := remediate.Options{Members: []string{name((local + 1) % 3)}, NoSnapshot: true, AssumeDown: true, SettleLimit: 1}
			if p, err := remediate.MemberRemove.Make(snap, o, "test"); err == nil {
				w.checkTarget(t, (local+1)%3, p)
			}
		}
	})
	for _, s := range []state{corrupt, restartedEmpty, learner, halfReplaced} {
		if planned[s] == 0 {
			t.Errorf("no member that is %s was ever replaced", s)
		}
	}
}

// checkTarget returns a member of the one running cluster, which the plan must be for.
func (w *world) checkTarget(t *testing.T, subject int, p *remediate.Plan) *member {
	t.Helper()
	at := slices.IndexFunc([]int{0, 1, 2}, func(i int) bool { return client(i) == p.Survivors()[0].Client })
	target := w.nodes[at]
	for i, m := range w.nodes {
		if m.running && m != target && (m.alone || target.alone) {
			t.Errorf("%s of %s through %s leaves a second cluster on %s", p.Recipe, name(subject), name(at), name(i))
		}
	}
	if !target.alone && !w.hasQuorum() {
		t.Errorf("%s of %s is planned without quorum", p.Recipe, name(subject))
	}
	return target
}

func (w *world) checkReplacement(t *testing.T, local int, p *remediate.Plan, named bool) {
	t.Helper()
	m, target := w.nodes[local], w.checkTarget(t, local, p)
	if m.data != nil && !target.data.has(m.data) {
		t.Errorf("on %s: joins %+v, which lacks writes of %+v", name(local), *target.data, *m.data)
	}
	if target.alone && (!named && m.data == nil || target.data.revision <= 1) {
		t.Errorf("on %s: joins the separate cluster %+v", name(local), *target.data)
	}
	for _, s := range p.Steps {
		if m.noKubelet && s.Action.Kind == remediate.RemoveMember {
			t.Errorf("on %s: removes a member that cannot start again", name(local))
		}
		for _, r := range target.data.members {
			if s.Action.Kind == remediate.StartMember && !strings.Contains(s.Action.Args[remediate.ArgInitialCluster], peerURL(r.node)) {
				t.Errorf("on %s: --initial-cluster lacks %s", name(local), name(r.node))
			}
		}
	}
}

// checkNoRefusalHalfway requires that a plan's own first steps, which stop and remove the member, break no invariant.
func checkNoRefusalHalfway(t *testing.T, s recovery.Survey, p *remediate.Plan) {
	t.Helper()
	if len(p.Steps) == 1 {
		return // it only promotes
	}
	s.Node.Stopped, s.Node.Running, s.Files.Earlier = true, false, &recovery.Earlier{Cluster: p.State.ClusterID}
	for _, m := range p.State.Members {
		s.Files.Earlier.Members = append(s.Files.Earlier.Members, etcdfile.Member{ID: m.ID})
	}
	s.Views = slices.Clone(s.Views)
	for i, v := range s.Views {
		s.Views[i].Members = slices.DeleteFunc(slices.Clone(v.Members), func(m etcdfile.Member) bool { return p.Subject.Is(m.PeerURLs) })
	}
	if v := s.Check(recovery.Change{Replace: true, Rebuilds: true, Rejoin: p.Options.Members != nil}); v != nil {
		t.Errorf("on %s: refused after the removal: %v", s.Node.Name, v)
	}
}

// TestFirstNodeThatStartedEmptyRejoins has it stopped, with a new kube-system UID, beside its healthy cluster.
func TestFirstNodeThatStartedEmptyRejoins(t *testing.T) {
	w := newWorld([3]state{corrupt, healthy, healthy}, rand.New(rand.NewPCG(1, 1)))
	w.nodes[0].held, w.nodes[0].data = true, &store{uid: "new", revision: 300, members: w.list[:1]}
	snap := collectors.Collect(t.Context(), viewpoint{w, 0}, now, 0, collectors.Options{}, remediate.MemberReplace.Facts(remediate.Options{}, now)...).Snapshot
	p, err := remediate.MemberReplace.Make(snap, remediate.Options{NoSnapshot: true, SettleLimit: 1}, "test")
	if err != nil {
		t.Fatal(err)
	}
	survey, _ := recovery.Surveyed.One(snap)
	checkNoRefusalHalfway(t, survey, p)
}

func TestAMemberThatStartedBehindAFirewallIsNotRebuilt(t *testing.T) {
	w := newWorld([3]state{stopped, healthy, healthy}, rand.New(rand.NewPCG(1, 1)))
	survey, _ := recovery.Surveyed.One(collectors.Collect(t.Context(), viewpoint{w, 0}, now, 0, collectors.Options{}, recovery.Surveyed).Snapshot)
	survey.Node.Running, survey.Node.Stopped, survey.Node.Obstacles = true, false, nil
	if v := survey.Check(recovery.Change{Replace: true, Rebuilds: true}); v == nil || !strings.Contains(v.Reason, "cut off") {
		t.Errorf("got %v, want a refusal", v)
	}
	survey.Files.WAL.Flaw = "a record does not match its CRC"
	if v := survey.Check(recovery.Change{Replace: true, Rebuilds: true}); v != nil && strings.Contains(v.Reason, "cut off") {
		t.Errorf("with a damaged WAL: got %v", v)
	}
}

func TestAnOnlyMemberWithADamagedWALMayBeRestored(t *testing.T) {
	survey := recovery.Survey{OnNode: true}
	survey.Node.Peer = staticetcd.Peer{Name: "cp-1", URLs: []string{"https://10.0.0.11:2380"}}
	survey.Node.DataDir, survey.Node.Obstacles = "/var/lib/etcd", []string{"the kubelet is not running"}
	survey.Files.Store.Name, survey.Files.Store.Keys = survey.Node.Database(), 1
	if survey.CheckRestore() == nil {
		t.Error("a member with intact data is restored, although it only has to be started")
	}
	survey.Files.WAL.Flaw = "a record does not match its CRC"
	if v := survey.CheckRestore(); v != nil {
		t.Errorf("with a damaged WAL: got %s", v.Reason)
	}
}

var hintedCommand = regexp.MustCompile(`(?m)^    on (?:cp-|10\.0\.0\.1)(\d): (.*)$`)

func (w *world) checkRefusal(t *testing.T, local int, err error) {
	t.Helper()
	var refusal *remediate.Refusal
	if !errors.As(err, &refusal) || !hintedCommand.MatchString(refusal.Hint) && !w.nodes[local].alone {
		t.Fatalf("on %s: no next step after: %v", name(local), err)
	}
	var options []recovery.Option
	if v := new(recovery.Violation); errors.As(err, &v) {
		options = v.Options
	}
	if len(options) > 1 && options[0].Discards {
		t.Errorf("on %s: the first option gives up writes:\n%s", name(local), refusal.Hint)
	}
	safe := refusal.Hint
	if options != nil {
		safe = recovery.Hint(slices.DeleteFunc(slices.Clone(options), func(o recovery.Option) bool { return o.Discards })...)
	}
	for _, o := range options {
		for i, m := range w.nodes {
			stops := func(c recovery.Command) bool {
				return strings.HasSuffix(c.Node, fmt.Sprint(i+1)) && strings.HasPrefix(c.Line, "mv -b")
			}
			if strings.Contains(o.Why, "back with their data") && m.alone && m.cluster == originalID && !slices.ContainsFunc(o.Commands, stops) {
				t.Errorf("on %s: revives the cluster while %s runs alone with its old IDs:\n%s", name(local), name(i), refusal.Hint)
			}
		}
	}
	for _, c := range hintedCommand.FindAllStringSubmatch(safe, -1) {
		i := int(c[1][0] - '1')
		switch m, line := w.nodes[i], c[2]; {
		case strings.Contains(line, "restore-runbook") && w.hasQuorum() && len(w.list) > 1:
			t.Errorf("on %s: offers a restore beside a quorum:\n%v\n%s", name(local), err, refusal.Hint)
		case strings.HasPrefix(line, "mv -b") && !m.alone:
			t.Errorf("on %s: stops %s, which belongs to the cluster:\n%v\n%s", name(local), name(i), err, refusal.Hint)
		case strings.HasPrefix(line, "mv -n") && (m.aside || m.data == nil):
			t.Errorf("on %s: starts %s without data:\n%s", name(local), name(i), refusal.Hint)
		case strings.Contains(line, "etcd-snapshot"):
			for j, other := range w.nodes {
				if visible := other.running || j == local; visible && !other.alone && other.data != nil && !m.data.has(other.data) {
					t.Errorf("on %s: restores %s, though %s is newer:\n%s", name(local), name(i), name(j), refusal.Hint)
				}
			}
		}
	}
}

// TestEveryRestore prints the runbook on each node, for that node's own data and for an old backup. Each member
// must be restored or stopped, and the steps must not replace writes of the original cluster that the snapshot lacks.
func TestEveryRestore(t *testing.T) {
	eachWorld(t, func(t *testing.T, w *world) {
		backup := &store{uid: "original", shared: backupRevision, revision: backupRevision, members: []record{{0, 1, false}, {1, 2, false}, {2, 3, false}}}
		for local, m := range w.nodes {
			for _, source := range []*store{backup, m.data} {
				if source != nil && source.revision > 1 {
					w.checkRestore(t, local, source)
				}
			}
		}
	})
}

// hasIntactMajority reports whether most voters still have the data of the original cluster.
func (w *world) hasIntactMajority() bool {
	voters, intact := 0, 0
	for _, r := range w.list {
		if r.learner {
			continue
		}
		if m := w.nodes[r.node]; m.data != nil && !m.alone && !m.aside {
			intact++
		}
		voters++
	}
	return intact > voters/2
}

func (w *world) checkRestore(t *testing.T, local int, source *store) {
	t.Helper()
	e := restore.Evidence{Path: "/backup.db", SHA256: "0", Snapshot: w.database(source, "/backup.db")}
	fact := recovery.SurveyedFor(e.Snapshot)
	e.Survey, _ = fact.One(collectors.Collect(t.Context(), viewpoint{w, local}, now, 0, collectors.Options{}, fact).Snapshot)
	e.Files.InSnapshot = source.trace(e.Files.Store.Witnesses())
	r, err := restore.New(e, restore.Options{SkipIdentity: true})
	if _, members, ok := strings.Cut(usererr.HintOf(err), "--members "); ok {
		r, err = restore.New(e, restore.Options{SkipIdentity: true, Members: strings.Split(strings.Trim(members, "'"), ",")})
	}
	if _, isRefused := errors.AsType[*recovery.Violation](err); isRefused && !w.hasQuorum() && w.hasIntactMajority() {
		return
	}
	if err != nil {
		t.Fatalf("on %s: %v\n%s", name(local), err, usererr.HintOf(err))
	}
	isPartitioned := !w.hasQuorum() && !slices.ContainsFunc(w.nodes[:], func(m *member) bool { return m.state != isolated && m.state != healthy })
	if isPartitioned {
		t.Fatalf("on %s: a restore is printed although every member runs with its data", name(local))
	}
	named := slices.Concat(source.members, []record{{node: local}, {node: 0}})
	for i, m := range w.nodes {
		if m.running {
			named = append(named, record{node: i})
		}
		if m.data != nil && m.data.revision > 1 && (m.running && !m.learns || i == local) {
			named = append(named, m.data.members...)
		}
	}
	for _, n := range named {
		peer, m := staticetcd.Peer{URLs: []string{peerURL(n.node)}}, w.nodes[n.node]
		is := func(p staticetcd.Peer) bool { return p.HasURL(peer.URLs) }
		restored := slices.ContainsFunc(r.Members, is)
		if restored == slices.ContainsFunc(r.LeftOut, is) {
			t.Fatalf("on %s: %s is not exactly one of restored %v and left out %v", name(local), name(n.node), r.Members, r.LeftOut)
		}
		if m.data == nil {
			continue
		}
		b := r.BoundFor(peer, r.Snapshot, restored)
		passes := m.data.revision <= b.UpTo || m.data.revision == b.Also
		switch {
		case m.alone:
		case !source.has(m.data) && (passes || b.Separate):
			t.Errorf("on %s: %+v may replace %+v of %s: %+v", name(local), *source, *m.data, name(n.node), b)
		case source.has(m.data) && !passes && recovery.Lists(r.Snapshot.Members, peer):
			t.Errorf("on %s: %+v may not replace %+v of %s: %+v", name(local), *source, *m.data, name(n.node), b)
		}
	}
}

// TestMemberThatFollowsTheOldLeaderOnItsOwnStore has the first node restarted empty, and then reached by the revived cluster.
func TestMemberThatFollowsTheOldLeaderOnItsOwnStore(t *testing.T) {
	w := newWorld([3]state{healthy, healthy, healthy}, rand.New(rand.NewPCG(1, 1)))
	w.nodes[0].data = &store{uid: "new", revision: w.revision + 2, members: []record{w.list[0], w.list[2]}}
	for local := range w.nodes {
		facts := remediate.MemberReplace.Facts(remediate.Options{}, now)
		snap := collectors.Collect(t.Context(), viewpoint{w, local}, now, 0, collectors.Options{}, facts...).Snapshot
		_, err := remediate.MemberReplace.Make(snap, remediate.Options{SettleLimit: 1}, "test")
		if r := new(remediate.Refusal); !errors.As(err, &r) || strings.Count(r.Hint, "mv -b") != 1 || !strings.Contains(r.Hint, "on cp-1: mv -b") {
			t.Errorf("on %s: got %v, want to stop cp-1", name(local), err)
		}
	}
}

// TestStoppedSeparateMemberRemembersItsPeers has the first node, whose manifest and new database name nobody else.
func TestStoppedSeparateMemberRemembersItsPeers(t *testing.T) {
	w := newWorld([3]state{restoredAlone, stopped, stopped}, rand.New(rand.NewPCG(1, 1)))
	s := recovery.Survey{OnNode: true, Node: w.node(0), Files: recovery.Files{Store: w.database(w.nodes[0].data, w.node(0).Database())}}
	s.Node.Stopped, s.Node.Unfinished.SeparatedFrom = true, "="+peerURL(1)+",="+peerURL(2)+",cp-1="+peerURL(0)
	hint := recovery.Hint(s.Check(recovery.Change{Replace: true}).Options...)
	if strings.Contains(hint, "on cp-1: mv") || strings.Contains(hint, "on cp-1: cp") || !strings.Contains(hint, "on 10.0.0.13: ktriage doctor") {
		t.Errorf("want the other members back, and nothing that revives the separate data:\n%s", hint)
	}
}
