package run

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"maps"
	"math"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// SSHOptions say which nodes are captured over SSH.
type SSHOptions struct {
	On    bool
	Hosts []string // as ssh takes them; none to choose from the cluster's nodes
	Deep  bool
	// Revisit has nodes that are visited besides the chosen ones, such as a worker that was NotReady before its repair.
	Revisit []string
}

// The bounds on nodes.
const (
	maxSuspects = 3 // of each kind: NotReady, and named by a problem
	maxVisited  = 500
	maxAtOnce   = 16
)

// glanceWindow is that of a node which is visited after the run's own window. Its faults are states, and need no rate.
const glanceWindow = time.Second

// PeerFlag makes ktriage capture the far end of --ssh. Releases that lack it are not used.
const PeerFlag = "ssh-peer"

// BriefFlag sets Job.Brief on the far end.
const BriefFlag = "ssh-brief"

func (s SSHOptions) validate(opts Options, n NodeOptions) error {
	switch {
	case !s.On:
		return nil
	case len(opts.From) > 0:
		return usererr.Hint(usererr.Usagef("--ssh needs a live cluster, and %q was taken for a file", opts.From[0]),
			"name hosts with an equals sign: --ssh=HOST,USER@HOST")
	case n.Only:
		return usererr.Usagef("--node and --ssh cannot be used together")
	case len(s.Hosts) > maxVisited:
		return usererr.Usagef("--ssh names %d hosts; the limit is %d", len(s.Hosts), maxVisited)
	}
	for _, h := range s.Hosts {
		if !sshnode.Valid(h) {
			return usererr.Usagef("--ssh: %q is not HOST, USER@HOST or HOST:PORT", h)
		}
	}
	return nil
}

// An sshPlan is how an origin captures nodes.
type sshPlan struct {
	hosts   []string
	revisit []string
	capture func(ctx context.Context, host string, how visitStyle) (sshnode.Capture, *collectors.Gap)
	trusted func() []*x509.Certificate // the kubeconfig's CAs
}

// A visitStyle says how much of a node is captured.
type visitStyle struct {
	isBrief  bool // the API answers this machine, so the node need not ask it the same
	isGlance bool // with [glanceWindow]
}

func newSSHPlan(s SSHOptions, opts Options) *sshPlan {
	if !s.On {
		return nil
	}
	if opts.windowIsPast() {
		opts.Window = shortWindow
	}
	args := []string{
		"--" + PeerFlag, "--output=-", "--events=false", "--timeout=" + opts.Timeout.String(),
		fmt.Sprint("--max-qps=", opts.QPS), fmt.Sprint("--max-in-flight=", opts.MaxInFlight),
	}
	for _, flag := range []struct {
		set  bool
		text string
	}{
		{s.Deep, "--deep"},
		{opts.NoFollowUp, "--logs=false"},
		{opts.Distribution != "", "--distribution=" + opts.Distribution},
		{opts.Budget != live.Budget{}, "--node"}, // the budget is for all requests to the cluster
	} {
		if flag.set {
			args = append(args, flag.text)
		}
	}
	c := sshnode.Client{Binary: sshnode.Self(), Command: "capture", Args: args, Limit: opts.Timeout + 20*time.Second, Logins: sshnode.NewGate()}
	return &sshPlan{s.Hosts, s.Revisit, func(ctx context.Context, host string, how visitStyle) (sshnode.Capture, *collectors.Gap) {
		c, window := c, max(opts.Window, glanceWindow)
		if how.isGlance {
			window = glanceWindow
		}
		if c.Args = append(slices.Clone(args), "--window="+window.String()); how.isBrief {
			c.Args = append(c.Args, "--"+BriefFlag)
		}
		return c.Capture(ctx, host)
	}, opts.Kube.trustedCAs}
}

// A machineEntry is a node as the API lists it.
type machineEntry struct {
	address             string
	controlPlane, ready bool
}

// machines lists the nodes from the API server's cache, which outlasts etcd's quorum.
var machines = &collectors.Fact[map[string]machineEntry]{
	ID: "cluster.machines", Doc: "the names and addresses of the nodes", Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/api/v1/nodes?resourceVersion=0"}}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]machineEntry] {
		all := map[string]machineEntry{}
		return collectors.Folder[map[string]machineEntry]{
			Add: func(_ int, o objects.Object) {
				n := o.(*corev1.Node)
				_, etcd := n.Labels["node-role.kubernetes.io/etcd"]
				m := machineEntry{controlPlane: etcd || cluster.RunsControlPlane(n.Labels)}
				for _, a := range n.Status.Addresses {
					if a.Type == corev1.NodeInternalIP {
						m.address = cmp.Or(m.address, a.Address)
					}
				}
				m.ready = kube.IsNodeReady(n)
				all[n.Name] = m
			},
			Done: func([]collectors.Answered) (map[string]machineEntry, error) { return all, nil },
		}
	},
}

// A tour captures the nodes of one run.
type tour struct {
	*sshPlan
	listed map[string]machineEntry // nil if hosts are named, or the API server does not list them
	style  visitStyle
	tried  map[string]bool
	nodes  []nodeCapture
	done   sync.WaitGroup

	recorded  []healthy.Machine // the control plane of the last healthy run
	addresses map[string]string // of the hosts that the API server has not listed, by name
}

// start begins with the nodes that are known before the diagnosis, so that their windows overlap the run's. record may be nil.
func (p *sshPlan) start(ctx context.Context, api collectors.Source, record *healthy.Record) *tour {
	t := &tour{sshPlan: p, tried: map[string]bool{}, recorded: record.ControlPlane(), addresses: map[string]string{}}
	for _, m := range t.recorded {
		t.addresses[m.Name] = m.Address
	}
	t.done.Go(func() {
		within := 15 * time.Second
		if len(p.hosts) > 0 {
			within = 2 * time.Second // their windows should still overlap the run's
		}
		listing, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		first := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			r.Urgency = math.MaxInt32 // the nodes matter most when the run's other requests are slow
			return api.Fetch(ctx, r)
		})
		listed, gap := machines.One(collectors.Collect(listing, first, time.Now(), 0, collectors.Options{}, machines).Snapshot)
		if t.style.isBrief = gap == nil; len(p.hosts) > 0 {
			t.visit(ctx, p.hosts)
			return
		}
		if gap != nil {
			t.search(ctx, api, gap)
			return
		}
		t.listed = listed
		some := func(most int, is func(machineEntry) bool) []string {
			names := slices.DeleteFunc(slices.Sorted(maps.Keys(t.listed)), func(name string) bool { return !is(t.listed[name]) })
			return names[:min(most, len(names))]
		}
		servers := some(kube.MaxControlPlane, func(m machineEntry) bool { return m.controlPlane })
		if len(servers) == 0 { // no installer has labelled them
			addresses := apiServerAddresses(listing, api)
			servers = some(kube.MaxControlPlane, func(m machineEntry) bool { return slices.Contains(addresses, m.address) })
			for _, name := range servers {
				m := listed[name]
				m.controlPlane = true
				listed[name] = m
			}
		}
		t.visit(ctx, slices.Concat(
			servers,
			some(maxSuspects, func(m machineEntry) bool { return !m.controlPlane && !m.ready }),
			slices.DeleteFunc(slices.Clone(p.revisit), func(name string) bool { _, isListed := listed[name]; return !isListed }),
		))
	})
	return t
}

// visit captures hosts in parallel, and adds them to the nodes in sorted order.
func (t *tour) visit(ctx context.Context, hosts []string) {
	hosts = slices.Compact(slices.Sorted(slices.Values(hosts)))
	hosts = hosts[:min(len(hosts), maxVisited-len(t.nodes))]
	got := make([]nodeCapture, len(hosts))
	var visits errgroup.Group
	visits.SetLimit(maxAtOnce)
	for i, h := range hosts {
		t.tried[h] = true
		visits.Go(func() error {
			got[i] = t.fetch(ctx, h)
			return nil
		})
	}
	_ = visits.Wait() // a failure is a gap
	t.nodes = append(t.nodes, got...)
}

// glanceAt visits hosts after the run's own window.
func (t *tour) glanceAt(ctx context.Context, hosts []string) {
	if t.style.isGlance = true; ctx.Err() == nil {
		t.visit(ctx, hosts)
	}
}

// fetch tries a node's name first, since ssh's configuration and known hosts usually go by it.
func (t *tour) fetch(ctx context.Context, host string) nodeCapture {
	m, listed := t.listed[host]
	if listed && strings.ContainsAny(host, "@/") { // the cluster does not get to choose the user
		return nodeCapture{Node: capture.Node{Name: host, Gap: collectors.Gapf(collectors.Malformed, "%q is not a host name", host)}}
	}
	login, address := host, cmp.Or(m.address, t.addresses[host])
	c, gap := t.capture(ctx, login, t.style)
	if byName := gap; sshnode.TryAddress(byName) && net.ParseIP(address) != nil {
		login = address
		if c, gap = t.capture(ctx, login, t.style); gap != nil {
			gap = gap.Prefix(byName.Detail + "; ")
		}
	}
	name := host[strings.LastIndexAny(host, "@/")+1:]
	if gap != nil {
		return nodeCapture{Node: capture.Node{Name: name, Gap: gap}}
	}
	name = cmp.Or(identify(ctx, c.Capture).node, name)
	if _, taken := t.listed[name]; taken && name != host { // its findings and steps would be shown for that node
		gap = collectors.Gapf(collectors.Malformed, "ssh %s reached a machine that calls itself %s", host, name)
		return nodeCapture{Node: capture.Node{Name: host, Gap: gap.With("check its host name, its DNS record and its entry in ~/.ssh/config")}}
	}
	return nodeCapture{Node: capture.Node{Name: name, AheadSeconds: significant(c.Ahead).Seconds(), Meta: &c.Meta}, rec: c.Capture, login: login, view: new(judge.View)}
}

// finish waits for the nodes, and then captures a few that the run's own problems point at.
func (t *tour) finish(ctx context.Context, env *Env, own Result) []nodeCapture {
	t.done.Wait()
	suspects := t.suspects(own.Diagnosis, own.Snapshot.At)
	t.glanceAt(ctx, suspects[:min(maxSuspects, len(suspects))])
	if len(t.nodes) == 0 {
		env.Note("--ssh: the cluster lists no control-plane node, and no other node is suspect")
	}
	return t.members(ctx, env, own)
}

// members returns the visited nodes. One of another cluster has only a gap.
func (t *tour) members(ctx context.Context, env *Env, own Result) []nodeCapture {
	here := identityIn(own.Snapshot)
	for i, n := range t.nodes {
		if n.rec == nil || n.isIdentified {
			continue
		}
		t.nodes[i].isIdentified = true
		switch there := identify(ctx, n.rec); here.membership(there) {
		case Foreign:
			gap := collectors.Gapf(collectors.Malformed, "ssh reached %s, which is a node of another cluster: its CA certificate differs from the kubeconfig's", n.Name)
			t.nodes[i] = nodeCapture{Node: capture.Node{Name: n.Name, Host: n.Host, FoundIn: n.FoundIn, Gap: gap.With("select its cluster with --context, or name this one's hosts: --ssh=HOST,USER@HOST")}}
		case Unproven:
			if len(here.cas) > 0 && len(there.cas) > 0 {
				env.Note("%s has the name and address of one of the cluster's nodes, but its CA certificate differs from the kubeconfig's", term.Clean(n.Name))
			}
		}
	}
	return distinct(t.nodes, here.node)
}

// apiServerAddresses returns those that the Service kubernetes leads to, or none.
func apiServerAddresses(ctx context.Context, api collectors.Source) (addresses []string) {
	fleet, _ := apiserver.Instances.One(collectors.Collect(ctx, api, time.Now(), 0, collectors.Options{}, apiserver.Instances).Snapshot)
	for _, i := range fleet.Known {
		if ip, _, err := net.SplitHostPort(i.Address()); err == nil {
			addresses = append(addresses, ip)
		}
	}
	return addresses
}
