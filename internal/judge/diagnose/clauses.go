package diagnose

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// inFlight is how many seconds a request can outlive the etcd member that held
// it: etcd times out after 7 s, and the kubelet reports the exit some time later.
const inFlight = 15

func ifCause(f func(*prediction) bool) clause {
	return clause{cause: func(_ *topology, p *prediction) bool { return f(p) }}
}

func ifEffect(f func(*topology, *prediction, *observation) bool) clause {
	return clause{effect: f, observed: true}
}

// from limits the cause to some programs, and to limits the effect.
func from(programs ...c.Program) clause {
	return ifCause(func(p *prediction) bool { return p.narrow(programs) })
}

// seenOf requires that the cause was observed of one of these programs, and not of one that is unknown.
func seenOf(programs ...c.Program) clause {
	return ifCause(func(p *prediction) bool {
		return p.steps == 0 && len(p.source.programs) == 1 && slices.Contains(programs, p.source.programs[0])
	})
}

func to(programs ...c.Program) clause { return clause{to: programs} }

// server requires that a failed connection may be one to the program.
func server(program c.Program) clause {
	return ifCause(func(p *prediction) bool {
		servers := p.values(c.Server)
		return len(servers) == 0 || slices.Contains(servers, string(program))
	})
}

func flagged(f c.Flag) clause { return ifCause(func(p *prediction) bool { return p.has(f) }) }

// unflagged rules out a cause with a flag.
func unflagged(f c.Flag) clause {
	return ifCause(func(p *prediction) bool { return !p.source.Has(f) })
}

// showing requires a flag of the effect.
func showing(f c.Flag) clause {
	return ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return e.Has(f) })
}

// inLog requires that the effect is a log message.
var inLog = ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return e.Logged })

// unlessZero rules out a cause that measured the quantity as zero.
func unlessZero(q c.Quantity) clause {
	return ifCause(func(p *prediction) bool {
		x, measured := p.source.Measured(q)
		return !measured || x > 0
	})
}

// affects requires that the cause concerns one of the resources, or all.
func affects(resources ...string) clause {
	return ifCause(func(p *prediction) bool {
		return len(p.resources) == 0 || overlap(c.Resource, p.resources, resources)
	})
}

// requests predicts which resources are affected: all, if none is given.
func requests(resources ...string) clause {
	return ifCause(func(p *prediction) bool { p.resources = resources; return true })
}

// agree requires that attributes do not conflict.
func agree(keys ...c.Key) clause {
	return clause{effect: func(_ *topology, p *prediction, e *observation) bool { return agrees(p, e, keys...) }}
}

// share requires that both sides name the same thing in one of the attributes.
// A message that names nothing gets the benefit of the doubt.
func share(keys ...c.Key) clause {
	x := ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return slices.ContainsFunc(keys, func(k c.Key) bool {
			a, b := p.values(k), e.Values(k)
			return overlap(k, a, b) || len(b) > 0 && p.source.hypothetical || len(b) == 0 && e.Logged
		})
	})
	x.identifies = true
	return x
}

func anyPrefix(values, prefixes []string) bool {
	return slices.ContainsFunc(values, func(v string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(v, p) })
	})
}

// causeHas and effectHas require an attribute that starts with one of the
// prefixes. effectMay also accepts an effect without the attribute.
func causeHas(k c.Key, prefixes ...string) clause {
	return ifCause(func(p *prediction) bool { return anyPrefix(p.values(k), prefixes) })
}

func effectHas(k c.Key, prefixes ...string) clause {
	return ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return anyPrefix(e.Values(k), prefixes) || e.Logged && len(e.Values(k)) == 0
	})
}

func effectMay(k c.Key, prefixes ...string) clause {
	return ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return len(e.Values(k)) == 0 || anyPrefix(e.Values(k), prefixes)
	})
}

func (o *observation) number(q c.Quantity) float64 {
	x, _ := o.Measured(q)
	return x
}

func (p *prediction) justLost() bool {
	ago, ok := p.source.Measured(c.Lost)
	return ok && ago <= inFlight
}

// Clauses on the cause.
var (
	// sometimes marks an effect that is too uncertain to presume.
	sometimes = clause{observed: true}
	// seen requires that the cause itself was observed, not predicted.
	seen = ifCause(func(p *prediction) bool { return p.steps == 0 })
	// bothSeen requires a cause that was measured directly, and an effect that was observed. The row then proposes no candidates.
	bothSeen = clause{observed: true, direct: true, cause: func(_ *topology, p *prediction) bool {
		return p.steps == 0 && !p.source.Logged && !p.source.hypothetical && !p.source.Has(c.Inferred)
	}}
	// total requires that an observed cause leaves no working instance.
	total = ifCause(func(p *prediction) bool {
		partial := slices.Contains(notServing, p.source.Kind) || p.source.Kind == c.LeaseNotRenewed || p.steps == 0
		return !partial || p.source.Logged || p.source.Status == checks.Critical
	})
	// earlier limits the effects to messages: the cause is over.
	earlier = ifCause(func(p *prediction) bool { p.past = true; return true })
	// betweenPeers excludes a fault between two different programs.
	betweenPeers = ifCause(func(p *prediction) bool { return len(p.programs) <= 1 })
	// onObject requires that the cause was measured on a particular object.
	onObject = ifCause(func(p *prediction) bool { return p.object != "" })
	// missed requires that requests notice the loss of an etcd member.
	missed = byEffect(
		when(etcdErrors, sometimes, ifCause(func(p *prediction) bool {
			spare, counted := p.source.Measured(c.Spare)
			return p.justLost() || counted && spare == 0
		})),
		when(kinds{storageHangs}, ifCause(func(p *prediction) bool { return p.justLost() || p.steps == 0 && p.has(c.Hangs) })),
	)
	// staysDown excludes a process that restarted once, and a node whose kubelet still reports.
	staysDown = ifCause(func(p *prediction) bool {
		return (p.kind != c.ProcessRestarting || p.has(c.CrashLoop)) && (p.kind != c.NodeNotReady || p.has(c.Silent))
	})
	// deadly requires of a message that the process did not survive it and, if both are dated, that it is from the time of the restart.
	deadly = clause{cause: func(_ *topology, p *prediction) bool {
		o := p.source
		return !o.Logged || p.steps > 0 || !slices.Contains(ownErrors, p.kind) || o.Has(c.Fatal) || o.Status == checks.Critical
	}, effect: func(_ *topology, p *prediction, e *observation) bool {
		return !p.source.Logged || e.Kind != c.ProcessRestarting || e.Has(c.CrashLoop) || near(p.source.During, e.During)
	}}
	// ofItsImage keeps a runtime's message about an image, which names no pod, from explaining whichever application crashes on that node.
	ofItsImage = clause{effect: func(_ *topology, p *prediction, e *observation) bool {
		namesNoPod := p.source.Kind == c.ImageUnavailable && p.source.Logged && p.source.Subject.Kind != c.RefPod
		return !namesNoPod || e.Kind != c.PodFailing || !e.Logged || !slices.Equal(e.programs, []c.Program{c.Workload})
	}}
	itself = clause{identity: true}
	// noSpace excludes a file system that df shows to be only nearly full.
	noSpace = ifCause(func(p *prediction) bool {
		return p.source.Kind != c.DiskFull || p.source.Says == 0 || p.source.Says == c.NamesCause
	})
	// intercepted limits the effect to the resources that a webhook matches.
	intercepted = ifCause(func(p *prediction) bool {
		p.resources = slices.Concat(p.source.Values(c.Intercepts), p.source.Values(c.Resource))
		return len(p.resources) > 0 || p.source.hypothetical
	})
)

// Clauses on the effect.
var (
	logged = ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return e.Logged })
	// inContainer excludes a process that systemd starts.
	inContainer = ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return !e.Logged || len(e.Values(impact.Unit)) == 0
	})
	// refusedThere matches kubectl's error in the same terminal session. A kubelet's own says nothing about the node's role.
	refusedThere = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return e.Has(c.Refused) && !slices.Contains(e.programs, c.Kubelet) && overlap(c.Log, p.source.Values(c.Log), e.Values(c.Log))
	})
	// throughService excludes the control plane and the kubelet, which connect to the API server's own address.
	throughService = ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return e.Kind != c.APIUnreachable || e.includes(c.Workload)
	})
	// lacksVoters joins the views of two nodes: one has no etcd running, and the other finds no majority.
	lacksVoters = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return e.Blames == c.QuorumLost && !e.Logged && p.source.Target.Component == collectors.Host && p.source.Status == checks.Critical
	})
	// meanwhile matches failed probes at the time of the cause. A crash loop has no such times.
	meanwhile = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return !e.During.From.IsZero() && near(p.source.During, e.During) && len(e.Values(c.ExitCode)) == 0 && (!e.Logged || e.Has(timeline.Recalled))
	})
	// unlogged excludes what a process logged itself.
	unlogged = ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return !e.Logged || e.Has(timeline.Recalled) })
	// stillRuns excludes a process that exited or hangs, which the cause's own messages rule out.
	stillRuns = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		if e.Kind == c.PodFailing && (len(e.programs) == 0 || len(e.Values(c.ExitCode)) > 0) { // only its readiness probe fails
			return false
		}
		return e.Kind != c.ProcessDown && e.Kind != c.PodFailing || !p.source.hypothetical && compatible(p.source.node, e.node) && !e.Has(c.CrashLoop)
	})
	asBlamed = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return p.source.Blames == "" || p.source.Blames == e.Kind
	})
	// onWrites excludes reads, unless they may need the cause for conversion, and logged storage errors, which would name it.
	onWrites = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		converts := p.parent == c.ConversionFailing || p.parent != c.NoSpaceAlarm && len(p.source.Values(c.Intercepts)) == 0
		return converts || effectMay(c.Verb, "PUT", "POST", "PATCH", "APPLY", "DELETE").effect(t, p, e) && (!e.Logged || e.Kind != c.StorageFailing)
	})
	// alertOnly matches a TLS alert, which does not say what is wrong.
	alertOnly = ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return e.Logged && e.Says < c.NamesCause })
	// clusterWide excludes a single member that is cut off, or that has no vote.
	clusterWide = ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return e.Logged || e.Status == checks.Critical || e.Has(c.Most) || e.Has(timeline.JustBegan) || e.Kind == c.LeaderChanges
	})
	// lasting requires an outage of the cause, unless a message ties the two together.
	lasting = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		return e.Logged || p.source.Logged || p.source.Status == checks.Critical
	})
	// hanging requires that nothing on the node responds.
	hanging = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		return e.Has(c.Hangs) && e.node == p.node && !t.failsLocally(p.node)
	})
	silentNode = ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return e.Kind != c.NodeNotReady || e.node == "" || e.Logged || e.Has(c.Silent)
	})
	// A single node that is not ready needs a cause that is specific to it or to Nodes.
	manyNodes = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		if p.source.Kind == c.EtcdNoLeader && p.source.Status != checks.Critical {
			return e.Logged // kubelets retry, and the other members serve them
		}
		itsOwn := e.node == p.node && (p.source.includes(c.Kubelet) || p.local && t.failsLocally(p.node))
		return len(p.resources) > 0 || silentNode.effect(t, p, e) && (e.node == "" || itsOwn || e.Logged || t.count(e.Kind) >= 3)
	})
	// onlyNode needs the API server's word on the node: a run on a node alone sees no other anyway.
	onlyNode = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		return e.Logged && !p.source.hypothetical && len(t.nodes) == 1 && t.count(c.NodeNotReady) == 1
	})
	// lostElection matches how client-go ends a process that lost its lease. One
	// that exits right after each start never held it.
	lostElection = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		if e.Has(c.CrashLoop) && slices.Contains(leaseTrouble, p.source.Kind) {
			return false
		}
		if slices.Contains(leaseTrouble, p.parent) && (p.steps > 1 || e.Kind == c.ProcessDown) {
			return false // a process that is down is the reason for its stale lease
		}
		// Without an exit code, it takes the process's own word or a rejection of Lease requests in particular.
		if len(e.Values(c.ExitCode)) == 0 && !p.source.hypothetical && !e.Has(c.Hangs) &&
			(p.source.Has(c.Fatal) || p.parent == blocked && len(p.resources) > 0 && len(p.source.Values(c.Code)) == 0) {
			return true
		}
		if e.Has(c.Refused) && len(e.Values(c.ExitCode)) == 0 {
			return true // it is gone, and the kubelet has yet to say how it ended
		}
		// On the node, a missing process has no exit code if the runtime cannot be read.
		// Then only an outage that is seen, not predicted, explains it.
		if e.Kind == c.ProcessDown && e.Target.Component == collectors.Host && len(e.Values(c.ExitCode)) == 0 {
			return slices.Contains(kinds{c.ProcessDown, c.ProcessFrozen, c.ProcessUnhealthy, c.ManifestInvalid, c.EtcdNoLeader}, p.source.Kind)
		}
		return overlap(c.ExitCode, e.Values(c.ExitCode), ownExits) || slices.Contains(e.Values(c.HealthCheck), "leaderElection")
	})
	// notKilled requires the exit code of a process that gave up, if the code is known.
	notKilled = ifEffect(func(_ *topology, _ *prediction, e *observation) bool {
		return len(e.Values(c.ExitCode)) == 0 || overlap(c.ExitCode, e.Values(c.ExitCode), ownExits)
	})
	timedOut = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		return e.Kind == c.LeaseRenewalSlow ||
			e.includes(elected...) && (lostElection.effect(t, p, e) || slices.Contains(e.Values(c.Code), "5xx"))
	})
	// A message that goes on for a minute after its prerequisite was met is a fault of its own.
	prerequisite = clause{observed: true, masks: true, effect: func(_ *topology, p *prediction, e *observation) bool {
		end := p.source.During.To
		return e.Logged && p.steps == 1 && (end.IsZero() || e.During.To.Sub(end) < time.Minute)
	}}
	// outlastsElectionTimeout requires a delay after which etcd's followers start an election.
	outlastsElectionTimeout = ifCause(func(p *prediction) bool { return p.source.number(c.Latency) >= electionTimeout })
	// rarely keeps a row from proposing candidates.
	rarely      = ifEffect(func(_ *topology, p *prediction, _ *observation) bool { return !p.source.hypothetical })
	fromMessage = ifEffect(func(_ *topology, p *prediction, e *observation) bool { return p.source.Logged || e.Logged })
	// onThatLink requires that the cause is at the far end of a link. A slow member also measures its peers late,
	// and an RTT that was measured in the window shows that there is no partition.
	onThatLink = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		if p.parent == c.EtcdNoLeader && e.Kind == c.PeerLatencyHigh && !e.Thin {
			return false
		}
		return e.Logged || p.source.hypothetical || slices.Contains(t.peers(e), p.source.node) ||
			slices.Contains(slowMember, p.parent) && compatible(p.source.node, e.node)
	})
	// current requires that the cause itself was observed in the present state.
	current      = ifCause(func(p *prediction) bool { return p.steps == 0 && !p.source.Logged && !p.source.hypothetical })
	onThoseNodes = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		nodes := func(o *observation) []string {
			return slices.DeleteFunc(append(o.Values(c.Node), o.node), func(n string) bool { return n == "" })
		}
		return len(nodes(e)) == 0 || p.has(c.Most) || p.source.Logged || overlap(c.Node, nodes(p.source), nodes(e))
	})
)

// Clauses that compare magnitudes.
var (
	// asFull compares with the quota itself if the cause has no size.
	asFull = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		cause, effect := p.source.number(c.Used), e.number(c.Used)
		if p.source.Kind == c.NoSpaceAlarm {
			return effect == 0 || effect >= 0.9
		}
		return cause == 0 || cause >= 0.9*effect
	})
	// asMany requires as many failed instances as the effect counts.
	asMany = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		failed := t.count(p.source.Kind, p.source.programs...)
		if e.Kind == c.QuorumFragile {
			failed = t.count(c.ProcessDown, c.Etcd) + t.count(c.MemberUnstarted)
		}
		return max(1, failed) >= max(e.number(c.Down), e.number(c.Changes), e.number(c.Missing))
	})
	makesEven = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		return int(e.number(c.Voters)+max(1, t.count(p.source.Kind)))%2 == 1
	})
	// enoughPods requires that the cause can account for all missing pods.
	enoughPods = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		if p.source.Kind == c.NodeNotReady && anyPrefix(e.Values(c.Owner), []string{"DaemonSet "}) {
			return e.number(c.Missing) <= t.count(c.NodeNotReady)*max(1, e.number(c.Objects))
		}
		if p.parent == c.PodsUnschedulable && !effectMay(c.Owner, "StatefulSet ", "DaemonSet ").effect(t, p, e) {
			return false // the owners of other pods are known by name
		}
		if stalled := p.source.Values(c.Owner); p.source.Kind == c.PodsNotStarting && stalled != nil && !overlap(c.Owner, stalled, e.Values(c.Owner)) {
			return false
		}
		pods, counted := p.source.Measured(c.Pods)
		return !counted || e.number(c.Missing) <= pods
	})
	// everyOwner keeps a workload that is stuck for another reason from being
	// hidden behind those that are explained.
	everyOwner = ifEffect(func(t *topology, _ *prediction, e *observation) bool {
		var explained []string
		for _, o := range slices.Concat(t.present(c.PodsRejected), t.present(c.PodsUnschedulable)) {
			explained = append(explained, o.Values(c.Owner)...)
		}
		return e.number(c.Objects) <= float64(len(explained)) &&
			!slices.ContainsFunc(e.Values(c.Owner), func(x string) bool { return !slices.Contains(explained, x) })
	})
)

// presented excludes a credential that is presumed from an expired certificate: its owner exits and presents nothing.
var presented = ifCause(func(p *prediction) bool { return p.kind != c.CredentialInvalid || p.steps == 0 })

// stallsWithoutDisk reports whether the disk of an observation's node measures as fast, while a program there that uses
// no disk does not respond. The disk's own latency is not enough: it leaves out a cgroup's I/O limit.
func stallsWithoutDisk(t *topology, _ *prediction, e *observation) bool {
	diskIs := func(state c.State) bool {
		return slices.ContainsFunc(t.byKind[c.DiskSlow], func(o *observation) bool { return o.node == e.node && o.State == state })
	}
	return diskIs(c.Absent) && !diskIs(c.Present) && slices.ContainsFunc(t.present(c.ProcessUnhealthy), func(o *observation) bool {
		diskless := slices.Contains(o.programs, c.Scheduler) || slices.Contains(o.programs, c.Controllers)
		return diskless && o.node == e.node && o.Has(c.Silent)
	})
}
