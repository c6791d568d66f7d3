package machine

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

const (
	// maxSteps is half an hour at a sample every 5 s.
	maxSteps = 360
	// maxUsers is how many processes, and how many cgroups, a step keeps for the disk and for the CPU.
	maxUsers = 5
	// Users below both rates explain no stall, and are not kept.
	idleBytes = 16 << 10
	idleCores = 0.02
	// samplePatience is how long Sample waits. Reading /proc/PID blocks while that process execs from a stalled disk.
	samplePatience = time.Second
)

// A Sampler keeps a bounded history of who uses a node's disks and CPUs. It is safe for use by several goroutines.
type Sampler struct {
	node *Source
	busy chan struct{} // held while a sample is taken; it guards the fields up to mu

	at          time.Time
	processes   processTable
	cgroups     map[host.Owner]cgroupCounters
	connections map[uint64]tcpConnection
	pods        map[string]string // namespace/name by UID
	etcdDisks   func() []string   // device numbers
	buf         []byte

	mu      sync.Mutex
	history host.History
}

// NewSampler returns a Sampler without history.
func NewSampler(c Config) *Sampler { return newSource(c, nil).sampler }

func newSampler(s *Source) *Sampler {
	return &Sampler{node: s, busy: make(chan struct{}, 1), etcdDisks: sync.OnceValue(s.etcdDisks), buf: make([]byte, 32<<10)}
}

// Sample adds the step since the previous call. A sample that hangs finishes in the background, and calls until then do nothing.
func (s *Sampler) Sample() {
	select {
	case s.busy <- struct{}{}:
	default:
		return
	}
	done := make(chan struct{})
	go func() {
		s.sample(time.Now())
		<-s.busy
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(samplePatience):
	}
}

// History returns the steps so far.
func (s *Sampler) History() host.History {
	s.mu.Lock()
	defer s.mu.Unlock()
	return host.History{Node: s.history.Node, Steps: slices.Clone(s.history.Steps)}
}

// Fetch answers [host.UsageURL], as collectors.Source says.
func (s *Sampler) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.URL != host.UsageURL {
		return nil, collectors.Gapf(collectors.NotAsked, "%s: unknown usage request", r.URL)
	}
	b, err := json.Marshal(s.History())
	return &collectors.Reply{At: time.Now(), Status: 200, From: r.URL, Media: "application/json", Body: io.NopCloser(bytes.NewReader(b))}, err
}

// sample must be called with busy held.
func (s *Sampler) sample(now time.Time) {
	processes, cgroups, connections := s.readProcesses(), s.readCgroups(), s.readConnections()
	step := host.Step{From: s.at, To: now, Blind: processes.blind}
	if !s.at.IsZero() {
		seconds := now.Sub(s.at).Seconds()
		step.Processes = heaviest(append(s.processUsers(s.processes, &processes), s.networkUsers(s.connections, connections, processes, seconds)...), seconds)
		step.Processes = append(step.Processes, s.etcdTools(s.processes, processes)...)
		step.Cgroups = heaviest(s.cgroupUsers(s.cgroups, cgroups), seconds)
		s.namePods(step.Processes, step.Cgroups)
		s.addStarters(step.Processes, step.Cgroups)
		addSlices(cgroups, step.Processes, step.Cgroups)
	}
	s.at, s.processes, s.cgroups, s.connections = now, processes, cgroups, connections
	if step.From.IsZero() {
		s.etcdTools(processes) // their owners can be read only while they run
		name := s.node.name()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.history.Node = name
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history.Steps = append(slices.Delete(s.history.Steps, 0, max(len(s.history.Steps)+1-maxSteps, 0)), step)
}

// etcdTools returns the processes that may be defragmenting etcd. They only wait meanwhile, so no usage shows them.
func (s *Sampler) etcdTools(tables ...processTable) (tools []host.User) {
	for _, t := range tables {
		for _, p := range t.list {
			if (host.User{Name: p.name}).MaintainsEtcd() && len(tools) < maxUsers {
				tools = append(tools, s.user(p, p.parent, counters{}))
			}
		}
	}
	return host.Merge(tools)
}

// heaviest returns the top users of the disk, and then of the CPU and the network.
func heaviest(users []host.User, seconds float64) []host.User {
	all := host.Usage{Users: host.Merge(users)}
	disk := slices.DeleteFunc(all.ByDisk(), func(u host.User) bool { return float64(u.Bytes()) < idleBytes*seconds })
	out := slices.Clone(disk[:min(len(disk), maxUsers)])
	for i, u := range all.ByCPU() {
		if i < maxUsers && u.CPU >= idleCores*seconds && !slices.Contains(out, u) {
			out = append(out, u)
		}
	}
	for i, u := range all.ByNetwork() {
		if i < maxUsers && u.Traffic() > 0 && !slices.Contains(out, u) {
			out = append(out, u)
		}
	}
	return out
}

// loadHistory is how far back a Load has steps besides its own: a window that grows is sampled more than twice.
const loadHistory = time.Minute

// fill samples for a Load.
func (s *Sampler) fill(l *host.Load) {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	s.sample(l.At)
	l.Usage, l.Writers = s.History(), s.processes.writers()
	l.Usage.Steps = slices.DeleteFunc(l.Usage.Steps, func(x host.Step) bool { return l.At.Sub(x.To) > loadHistory })
	if err := s.processes.denied; err != nil {
		l.Missed = append(l.Missed, missed("writers", err))
	}
}
