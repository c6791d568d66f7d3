package machine

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/ktriage/ktriage/collectors/host"
)

// counters are those of a process. When it reaps a child, the kernel adds the child's I/O to its own, and
// the child's CPU time and page faults to reapedCPU and reapedFaults.
type counters struct {
	written, cancelled, read int64 // bytes
	cpu, reapedCPU           int64 // ticks
	faults, reapedFaults     int64
}

func (c counters) minus(d counters) counters {
	return counters{max(c.written-d.written, 0), max(c.cancelled-d.cancelled, 0), max(c.read-d.read, 0),
		max(c.cpu-d.cpu, 0), max(c.reapedCPU-d.reapedCPU, 0), max(c.faults-d.faults, 0), max(c.reapedFaults-d.reapedFaults, 0)}
}

// reaped is what the process adds to the counters of the one that reaps it.
func (c counters) reaped() counters {
	return counters{written: c.written, cancelled: c.cancelled, read: c.read, reapedCPU: c.cpu + c.reapedCPU, reapedFaults: c.faults + c.reapedFaults}
}

// weight compares users of different resources: a CPU second counts as 100 MiB.
func (c counters) weight() int64 { return c.written + c.read + (c.cpu+c.reapedCPU)<<20 }

type process struct {
	pid, ppid int
	start     uint64 // ticks since boot; with pid, its identity
	name      string
	kernel    bool
	denied    bool // its I/O is unknown
	total     counters

	parent *process // in the same table
	step   counters // since the previous sample
	old    bool     // the previous sample saw it
	owner  *host.Owner
}

// A processTable is one sample of /proc.
type processTable struct {
	list   []*process // parents before their children
	byPID  map[int]*process
	newest uint64 // the latest start
	blind  host.Blind
	denied error
	// unreaped have exited, but after their parent was read: the next sample finds them in its counters.
	unreaped []exit
}

// An exit is a process that is gone, and the ancestors that may have reaped it, the nearest first.
type exit struct {
	process
	ancestors []process
}

// find returns the entry of a process from another sample.
func (t processTable) find(p *process) *process {
	if q := t.byPID[p.pid]; q != nil && q.start == p.start {
		return q
	}
	return nil
}

// readProcesses reads parents first, so that a child never counts both as itself and as reaped.
func (s *Sampler) readProcesses() processTable {
	pids := s.node.pids()
	start := func(pid int) uint64 {
		if p := s.processes.byPID[pid]; p != nil {
			return p.start
		}
		return s.processes.newest + 1
	}
	slices.SortStableFunc(pids, func(a, b int) int { return cmp.Compare(start(a), start(b)) })
	t := processTable{byPID: make(map[int]*process, len(pids)), blind: host.Blind{Confined: true}}
	for _, pid := range pids {
		dir := s.node.config.Proc + "/" + strconv.Itoa(pid)
		b, _ := s.read(dir + "/stat") // it may have exited
		p, state := parseProcess(pid, b)
		if p == nil {
			continue
		}
		before := s.processes.find(p)
		if before != nil {
			p.total.written, p.total.cancelled, p.total.read, p.denied = before.total.written, before.total.cancelled, before.total.read, before.denied
		}
		// Most processes sleep throughout, and I/O takes CPU time.
		if before == nil || before.total != p.total || state != 'S' && state != 'I' {
			b, err := s.read(dir + "/io")
			if err == nil {
				p.total.written, p.total.cancelled, p.total.read = field(b, "write_bytes:"), field(b, "cancelled_write_bytes:"), field(b, "read_bytes:")
				p.denied = false
			} else if os.IsPermission(err) && state != 'Z' && !p.kernel {
				p.denied = true
			}
		}
		if p.denied {
			t.blind.Denied++
			t.denied = &fs.PathError{Op: "read", Path: dir + "/io", Err: fs.ErrPermission}
		}
		t.blind.Confined = t.blind.Confined && !p.kernel
		t.list, t.byPID[pid], t.newest = append(t.list, p), p, max(t.newest, p.start)
	}
	for _, p := range t.list {
		if q := t.byPID[p.ppid]; q != nil && q != p && q.start <= p.start {
			p.parent = q
		}
	}
	return t
}

// parseProcess reads /proc/PID/stat; see proc_pid_stat(5). It returns nil for anything else.
func parseProcess(pid int, b []byte) (p *process, state byte) {
	const kernelThread = 0x00200000 // PF_KTHREAD
	open, end := bytes.IndexByte(b, '('), bytes.LastIndexByte(b, ')')
	if open < 0 || end < open {
		return nil, 0
	}
	var f [23]int64 // by the field's number
	i := 3
	for word := range bytes.FieldsSeq(b[end+1:]) {
		if i == 3 {
			state = word[0]
		} else if word[0] != '-' {
			f[i], _ = strconv.ParseInt(string(word), 10, 64)
		}
		if i++; i == len(f) {
			return &process{pid: pid, ppid: int(f[4]), start: uint64(f[22]), name: strings.ToValidUTF8(string(b[open+1:end]), "?"), kernel: f[9]&kernelThread != 0,
				total: counters{faults: f[10], reapedFaults: f[11], cpu: f[14] + f[15], reapedCPU: f[16] + f[17]}}, state
		}
	}
	return nil, 0
}

// field returns the number on the line that starts with key, or 0.
func field(b []byte, key string) int64 {
	for line := range bytes.Lines(b) {
		if v, ok := bytes.CutPrefix(line, []byte(key)); ok {
			n, _ := strconv.ParseInt(string(bytes.TrimSpace(v)), 10, 64)
			return max(n, 0)
		}
	}
	return 0
}

// read returns a kernel file's content until the next call. It makes a third of readSome's system calls.
func (s *Sampler) read(path string) ([]byte, error) {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(fd)
	n, err := syscall.Read(fd, s.buf)
	return s.buf[:max(n, 0)], err
}

// processUsers returns what each process used between two samples.
func (s *Sampler) processUsers(before processTable, now *processTable) []host.User {
	children := map[*process][]*process{}
	for _, p := range now.list {
		switch q := before.find(p); {
		case q != nil:
			p.step, p.old = p.total.minus(q.total), true
			if q.denied {
				p.step.written, p.step.cancelled, p.step.read = 0, 0, 0
			}
		case p.start >= before.newest && len(before.list) > 0: // else it was missed, and its counters are older than the step
			p.step = p.total
		}
		children[p.parent] = append(children[p.parent], p)
	}
	reaped := now.settle(before)
	var out []host.User
	for _, p := range now.list {
		own := p.step
		if own.reapedFaults > 0 || own.reapedCPU > 0 || len(reaped[p]) > 0 {
			var theirs host.User
			theirs, own = s.exitedChildren(p, reaped[p], children[p])
			out = append(out, theirs)
		}
		if own.weight() > 0 {
			out = append(out, s.user(p, p.parent, own))
		}
	}
	return out
}

// settle takes what exited processes had used by the previous sample out of the step of the ancestor that reaped them.
// That is the parent, or for an orphan a subreaper or init, or nobody if the parent ignores SIGCHLD.
func (t *processTable) settle(before processTable) map[*process][]*process {
	reaped := map[*process][]*process{}
	settled := func(e exit) bool {
		sum := e.total.reaped()
		for _, a := range e.ancestors {
			if p := t.find(&a); p != nil && p.step.reapedFaults >= sum.reapedFaults && (p.denied || p.step.written >= sum.written && p.step.read >= sum.read) {
				p.step, reaped[p] = p.step.minus(sum), append(reaped[p], &e.process)
				return true
			}
		}
		return false
	}
	for _, e := range before.unreaped {
		settled(e)
	}
	const maxAncestors = 64
	for _, p := range before.list {
		if t.find(p) != nil || p.kernel {
			continue
		}
		e := exit{process: *p}
		for a := p.parent; a != nil && len(e.ancestors) < maxAncestors; a = a.parent {
			e.ancestors = append(e.ancestors, process{pid: a.pid, start: a.start})
		}
		if !settled(e) {
			t.unreaped = append(t.unreaped, e)
		}
	}
	return reaped
}

// exitedChildren splits the step of a process that reaped children into their part and its own.
func (s *Sampler) exitedChildren(p *process, reaped, alive []*process) (u host.User, own counters) {
	theirs := p.step
	theirs.cpu, own.cpu = 0, p.step.cpu
	for _, c := range reaped { // the end of a child that ran on as before
		if c.old && c.owner != nil && theirs.weight() <= 2*c.step.weight() {
			return s.user(c, c.parent, theirs), own
		}
	}
	owner := s.ownerOfChildren(p, alive)
	if owner == s.ownerOf(p) && own.cpu > theirs.reapedCPU { // the I/O cannot be split, and goes with the CPU time
		own, theirs = p.step, counters{reapedCPU: theirs.reapedCPU}
		own.reapedCPU = 0
	}
	u = s.user(&process{owner: &owner}, p, theirs)
	u.Brief = true
	most := int64(1 << 20) // more than a sleep in the same loop uses
	for _, c := range slices.Concat(reaped, alive) {
		if w := c.step.weight(); w > most && !c.old && (c.owner == nil || *c.owner == owner) {
			u.Name, most = c.name, w
		}
	}
	return u, own
}

// ownerOfChildren tells from the children that run where the others ran: a shell's run in its cgroup, a
// containerd-shim's in one pod, and systemd's anywhere.
func (s *Sampler) ownerOfChildren(p *process, alive []*process) host.Owner {
	const enough = 8
	owner := s.ownerOf(p)
	for i, c := range alive[:min(len(alive), enough)] {
		switch o := s.ownerOf(c); {
		case i == 0 && o.Pod != "" && p.parent != nil:
			owner = o
		case o != owner:
			return host.Owner{}
		}
	}
	return owner
}

func (s *Sampler) user(p, parent *process, c counters) host.User {
	u := host.User{Name: p.name, PID: p.pid, Owner: s.ownerOf(p),
		Written: max(c.written-c.cancelled, 0), Read: c.read, CPU: float64(c.cpu+c.reapedCPU) / ticks}
	if parent != nil {
		u.Parent, u.ParentPID = parent.name, parent.pid
	}
	return u
}

// maxWriters is how many of the processes that wrote most are kept.
const maxWriters = 200

// writers lists the processes that have written to disks, by PID.
func (t processTable) writers() map[string]host.Writer {
	all := slices.SortedFunc(slices.Values(t.list), func(a, b *process) int { return cmp.Compare(b.total.written, a.total.written) })
	out := map[string]host.Writer{}
	for _, p := range all[:min(len(all), maxWriters)] {
		if p.total.written > 0 {
			out[strconv.Itoa(p.pid)] = host.Writer{Name: p.name, Bytes: uint64(p.total.written), Start: p.start}
		}
	}
	return out
}
