package situation

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// everyRemedy returns those of the checks and of the catalogue, and undeclared ones as a user's rule may have them.
func everyRemedy() (all []checks.Remedy) {
	for _, c := range suite.All() {
		all = append(all, c.Remedies...)
	}
	for _, c := range interpret.Checks() {
		for _, e := range c.Entries {
			for _, r := range slices.Concat(c.Remedies, e.Remedies) {
				all = append(all, r.ForCheck())
			}
		}
	}
	for _, line := range []string{
		"{ktriage fix etcd-member-remove --members {name}}", "{ktriage fix etcd-member-replace}", "{ktriage fix etcd-restore /a.db}",
		"{ktriage etcd restore-runbook /a.db}", "{restore-survivor cp-1}", "{restore-survivor-file cp-1}", "{restore-alone}",
	} {
		all = append(all, checks.Remedy{Title: "repair etcd", Command: line, Risk: checks.Disruptive})
	}
	return append(all, checks.Remedy{Title: "repair etcd", Action: edit.NewRecipe(edit.RemoveMember), Risk: checks.Disruptive})
}

// looksLossy judges a step by its text, and not by what it declares.
func looksLossy(s advice.Step) bool {
	text := s.Line.Text
	if text == "" {
		text = s.What
	}
	return s.Risk != checks.ReadOnly && slices.ContainsFunc(commandtest.EffectsOf(text), effect.Kind.LosesData)
}

func TestNoRemedyThatLosesDataEscapesItsEffect(t *testing.T) {
	lossy := 0
	for _, distribution := range []cluster.Distribution{cluster.Kubeadm, cluster.K3s, cluster.RKE2, cluster.OpenShift, cluster.Talos} {
		at := command.Place{Kind: cluster.Identity{Distribution: distribution}, Target: collectors.Target{Name: "cp-1", Node: "cp-1"}}
		for _, r := range everyRemedy() {
			s, applies := advice.Build(at, r)
			if !applies || !looksLossy(s) {
				continue
			}
			if lossy++; !s.Line.Effect.LosesData() {
				t.Errorf("on %s, %q has the effect %q: %s", distribution, s.What, s.Line.Effect, s.Line.Text)
			}
		}
	}
	if lossy == 0 {
		t.Error("no remedy seems to lose data")
	}
}

// A fate is what has really happened to a member.
type fate int

const (
	works      fate = iota
	firewalled      // it runs, and its peers cannot reach it
	stopped         // by a fault that leaves its data
	silent          // it does not run, for no visible reason
	poweredOff
	damaged  // it does not run, because its database is corrupt
	diverged // it runs with other data than its peers
	fates
)

var faults = []condition.Kind{
	condition.CertExpired, condition.ConfigInvalid, condition.KubeletDown, condition.RuntimeDown, condition.DiskFull,
	condition.ManifestInvalid, condition.ImageUnavailable, condition.PortInUse,
}

type testMember struct {
	name, address string
	fate          fate
	fault         condition.Kind
	isVisited     bool // the run tried its node
}

func (m testMember) runs() bool { return m.fate == works || m.fate == firewalled || m.fate == diverged }

// isShownLost reports whether the run has evidence that the member cannot return with its data.
func (m testMember) isShownLost() bool {
	return m.isVisited && (m.fate == poweredOff || m.fate == damaged || m.fate == diverged)
}

func (m testMember) finding(kind condition.Kind) checks.Finding {
	return checks.Finding{
		Check: checks.ID(kind), Status: checks.Critical, Target: collectors.Target{Component: collectors.Etcd, Name: m.name, Node: m.name},
		Observation: condition.Observation{Kind: kind, State: condition.Present},
	}
}

func (m testMember) findings() []checks.Finding {
	switch {
	case !m.isVisited, m.fate == works:
		return nil
	case m.fate == poweredOff:
		return []checks.Finding{{
			Status: checks.Unknown, Target: collectors.Target{Component: collectors.Host, Name: m.name, Node: m.name},
			Gap: collectors.Gapf(collectors.Unreachable, "ssh").Of(collectors.NoRoute), Marks: []string{string(host.NotVisited)},
		}}
	case m.fate == firewalled:
		return []checks.Finding{m.finding(condition.PortBlocked)}
	case m.fate == stopped:
		return []checks.Finding{m.finding(condition.ProcessDown), m.finding(m.fault)}
	case m.fate == silent:
		return []checks.Finding{m.finding(condition.ProcessDown)}
	}
	return []checks.Finding{m.finding(condition.DataCorrupt)}
}

// view returns what the member's node shows.
func (m testMember) view(t *testing.T, all []testMember) *collectors.Snapshot {
	node := host.Node{Name: m.name, Addresses: []string{m.address}}
	if m.runs() {
		node.Processes = []host.Process{{PID: 7, Role: host.Etcd, Args: []string{"etcd", "--name=" + m.name}, State: "S"}}
	}
	peers := []host.Peer{}
	for _, other := range all {
		peer := host.Peer{Name: other.name, Addr: other.address + ":2380"}
		if !other.runs() || other.fate == firewalled || m.fate == firewalled {
			peer.Failed = "connection timed out"
		}
		if other.name != m.name {
			peers = append(peers, peer)
		}
	}
	nodeJSON, _ := json.Marshal(node)
	peersJSON, _ := json.Marshal(peers)
	now := time.Date(2026, 1, 2, 6, 0, 0, 0, time.UTC)
	script := capture.NewScript(now, 0, txtar.Parse(fmt.Appendf(nil, "-- get host:/node --\n%s\n-- get host:/peers --\n%s\n", nodeJSON, peersJSON)))
	return collectors.Collect(t.Context(), script, now, 0, collectors.Options{}, host.Nodes, host.Peers).Snapshot
}

// randomCluster returns members of which the first runs, and its node is seen.
func randomCluster(random *rand.Rand) []testMember {
	members := make([]testMember, 1+2*random.IntN(3))
	usual := fate(random.IntN(int(fates))) // faults tend to hit several members
	for i := range members {
		m := testMember{name: fmt.Sprint("cp-", i+1), address: fmt.Sprint("10.0.0.", i+1), fate: usual, isVisited: i == 0 || random.IntN(4) > 0}
		if random.IntN(3) == 0 {
			m.fate = fate(random.IntN(int(fates)))
		}
		for i == 0 && !m.runs() {
			m.fate = fate(random.IntN(int(fates)))
		}
		m.fault = faults[random.IntN(len(faults))]
		members[i] = m
	}
	return members
}

func TestAStepThatLosesDataNeedsEvidence(t *testing.T) {
	kubeadm := cluster.Identity{Distribution: cluster.Kubeadm}
	var lossy []checks.Remedy
	for _, r := range everyRemedy() {
		if s, applies := advice.Build(command.Place{Kind: kubeadm}, r); applies && looksLossy(s) && !slices.Contains(lossy, r) {
			r.Then = false
			lossy = append(lossy, r)
		}
	}
	restore := checks.Remedy{Title: "restore", Command: "{restore-runbook}", Risk: checks.Safe}
	rebuild := checks.Remedy{Title: "rebuild", Action: command.ReplaceMember(), Risk: checks.Disruptive, Where: effect.Node}
	offered := map[effect.Kind]int{}
	for seed := range uint64(80) {
		random := rand.New(rand.NewPCG(seed, 0))
		members := randomCluster(random)
		run, lost := Run{Kind: kubeadm, Merged: true}, 0
		for _, m := range members {
			run.Findings = append(run.Findings, m.findings()...)
			if m.isVisited && m.fate != poweredOff {
				run.NodeViews = append(run.NodeViews, m.view(t, members))
			}
			if m.isShownLost() {
				lost++
			}
		}
		run.Snapshot = run.NodeViews[0]
		subject := members[random.IntN(len(members))]
		x := run.Of(subject.finding(condition.PeerUnreachable))
		isQuorumGone := len(members)-lost <= len(members)/2
		offers := func(r checks.Remedy) bool {
			steps, _ := x.Steps([]checks.Remedy{r})
			return slices.ContainsFunc(steps, looksLossy)
		}

		for _, r := range lossy {
			s, _ := x.Step(r)
			isJustified := subject.isShownLost()
			if s.Line.Effect == effect.Restore {
				isJustified = isQuorumGone
			}
			if !offers(r) {
				continue
			}
			if offered[s.Line.Effect]++; !isJustified {
				t.Fatalf("seed %d: %q is offered for %s among %+v", seed, s.Title(), subject.name, members)
			}
		}
		if isQuorumGone && !offers(restore) {
			t.Errorf("seed %d: no restore for %+v", seed, members)
		}
		if subject.isShownLost() && len(members) > 1 && !offers(rebuild) {
			t.Errorf("seed %d: %s is not rebuilt among %+v", seed, subject.name, members)
		}
		if isUnseen := !subject.isVisited && !subject.runs(); isUnseen {
			steps, _ := x.Steps([]checks.Remedy{rebuild})
			if len(steps) != 1 || !strings.Contains(steps[0].Line.Text, "ktriage doctor") || !slices.Equal(steps[0].Place.Nodes, []string{subject.name}) {
				t.Errorf("seed %d: got %+v, want a look at %s", seed, steps, subject.name)
			}
		}
	}
	for _, k := range effect.All() {
		if k.LosesData() && offered[k] == 0 {
			t.Errorf("no step with the effect %s was ever offered", k)
		}
	}
}
