package machine

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v3/cpu"
	"github.com/shirou/gopsutil/v3/disk"
	"github.com/shirou/gopsutil/v3/load"
	"github.com/shirou/gopsutil/v3/mem"
	"github.com/shirou/gopsutil/v3/net"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// load reads the counters of the kernel.
func (s *Source) load(ctx context.Context) (host.Load, *collectors.Gap) {
	l := host.Load{At: time.Now()}
	if _, err := os.Stat(filepath.Join(s.config.Proc, "stat")); err != nil {
		m := missed("the kernel's counters", err)
		return l, m.Gap()
	}
	miss := func(what string, err error) { l.Missed = append(l.Missed, missed(what, err)) }
	if ts, err := cpu.TimesWithContext(ctx, false); err != nil {
		miss("cpu", err)
	} else if len(ts) > 0 {
		t := ts[0]
		// Guests' time is part of the user's.
		l.CPU = &host.CPU{Total: t.User + t.System + t.Idle + t.Nice + t.Iowait + t.Irq + t.Softirq + t.Steal, Idle: t.Idle, IOWait: t.Iowait, Steal: t.Steal}
	}
	if n, err := cpu.CountsWithContext(ctx, true); err == nil {
		l.CPUs = n
	}
	if a, err := load.AvgWithContext(ctx); err != nil {
		miss("average", err)
	} else {
		l.Average = &host.Average{One: a.Load1, Five: a.Load5, Fifteen: a.Load15}
	}
	if m, err := mem.VirtualMemoryWithContext(ctx); err != nil {
		miss("memory", err)
	} else if m.Total == 0 {
		miss("memory", errors.New("the kernel does not report a total"))
	} else {
		l.Memory = &host.Memory{Total: m.Total, Available: m.Available, SwapTotal: m.SwapTotal, SwapFree: m.SwapFree}
		if b, err := readSome(filepath.Join(s.config.Proc, "vmstat"), procFile); err == nil {
			for line := range strings.Lines(string(b)) {
				f := strings.Fields(line)
				if len(f) != 2 {
					continue
				}
				switch n, _ := strconv.ParseUint(f[1], 10, 64); f[0] {
				case "pgmajfault":
					l.Memory.MajorFaults = n
				case "oom_kill":
					l.Memory.OOMKills = n
				}
			}
		}
	}
	for _, kind := range [...]string{"cpu", "io", "memory"} {
		b, err := readSome(filepath.Join(s.config.Proc, "pressure", kind), procFile)
		if err != nil {
			miss("pressure/"+kind, err)
			continue
		}
		if p, ok := host.ParsePressure(b); ok {
			if l.Pressure == nil {
				l.Pressure = map[string]host.Pressure{}
			}
			l.Pressure[kind] = p
		}
	}
	if ds, err := disk.IOCountersWithContext(ctx); err != nil {
		miss("disks", err)
	} else {
		l.Disks = map[string]host.Disk{}
		for name, d := range ds {
			if d.ReadCount+d.WriteCount == 0 {
				continue
			}
			l.Disks[name] = host.Disk{Reads: d.ReadCount, Writes: d.WriteCount, ReadBytes: d.ReadBytes, WriteBytes: d.WriteBytes,
				ReadTime: d.ReadTime, WriteTime: d.WriteTime, BusyTime: d.IoTime, Weighted: d.WeightedIO}
		}
	}
	if ns, err := net.IOCountersByFileWithContext(ctx, true, filepath.Join(s.config.Proc, "net/dev")); err != nil {
		miss("links", err)
	} else {
		l.Links = map[string]host.Link{}
		for _, n := range ns {
			if n.Name == "lo" || len(l.Links) >= maxLinks {
				continue
			}
			l.Links[n.Name] = host.Link{Packets: n.PacketsRecv + n.PacketsSent, Errors: n.Errin + n.Errout, Sent: n.BytesSent, Received: n.BytesRecv}
		}
	}
	if b, err := readSome(filepath.Join(s.config.Proc, "sys/fs/file-nr"), procFile); err != nil {
		miss("files", err)
	} else if f := strings.Fields(string(b)); len(f) == 3 {
		used, _ := strconv.ParseUint(f[0], 10, 64)
		most, _ := strconv.ParseUint(f[2], 10, 64)
		l.Files = &host.Filled{Used: used, Limit: most}
	}
	if s.config.Proc == "/proc" { // or else the counters are not this kernel's
		err := eachConnection(func(c tcpConnection) {
			if betweenNodes(c.local, c.remote) && len(l.Sockets) < maxSockets {
				l.Sockets = append(l.Sockets, c.Socket)
			}
		})
		if err != nil {
			miss("sockets", err)
		}
	}
	l.Conntrack = s.conntrack(miss)
	if c, err := clock(); err != nil {
		miss("clock", err)
	} else {
		l.Clock = c
	}
	s.sampler.fill(&l)
	l.Governors = s.governors()
	l.Queued = s.queued()
	l.Quotas, l.Limits = s.quotas(miss), s.limits()
	return l, nil
}

// maxSockets bounds a Load. An API server has a connection to etcd for each resource.
const maxSockets = 2000

// betweenNodes reports whether a connection is one of etcd or an API server with another machine.
func betweenNodes(local, remote netip.AddrPort) bool {
	ports := []uint16{2379, 2380, 6443}
	return local.Addr() != remote.Addr() && !remote.Addr().IsLoopback() &&
		(slices.Contains(ports, remote.Port()) || slices.Contains(ports[:2], local.Port()))
}

// maxLinks bounds the interfaces: a node of many pods has one for each.
const maxLinks = 300

func (s *Source) number(path string) (uint64, error) {
	b, err := readSome(path, procFile)
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	return n, nil
}

func (s *Source) conntrack(miss func(string, error)) *host.Filled {
	used, err := s.number(filepath.Join(s.config.Proc, "sys/net/netfilter/nf_conntrack_count"))
	if err == nil {
		var most uint64
		if most, err = s.number(filepath.Join(s.config.Proc, "sys/net/netfilter/nf_conntrack_max")); err == nil {
			return &host.Filled{Used: used, Limit: most}
		}
	}
	miss("conntrack", err)
	return nil
}

// governors counts the processors by how their frequency is chosen.
func (s *Source) governors() map[string]int {
	files, err := filepath.Glob(filepath.Join(s.config.Sys, "devices/system/cpu/cpu[0-9]*/cpufreq/scaling_governor"))
	if err != nil || len(files) == 0 {
		return nil
	}
	out := map[string]int{}
	for _, f := range files {
		if b, err := readSome(f, procFile); err == nil {
			out[strings.TrimSpace(string(b))]++
		}
	}
	return out
}

// maxProcesses bounds a walk over all processes.
const maxProcesses = 20000

func (s *Source) pids() []int {
	d, err := os.Open(s.config.Proc)
	if err != nil {
		return nil
	}
	defer d.Close()
	names, err := d.Readdirnames(-1)
	if err != nil {
		return nil
	}
	var out []int
	for _, n := range names {
		if pid, err := strconv.Atoi(n); err == nil && pid > 0 {
			out = append(out, pid)
		}
	}
	slices.Sort(out)
	return out[:min(len(out), maxProcesses)]
}

// quotas reads how often the groups of the components, and those around them,
// were held back: the limit may be the container's, the pod's or one of all pods.
func (s *Source) quotas(miss func(string, error)) map[string]host.Quota {
	out := map[string]host.Quota{}
	n := s.node()
	for _, r := range n.Limitable() {
		for _, p := range n.Of(r) {
			for g := p.Shares; g != "" && g != "/" && g != "."; g = path.Dir(g) {
				if _, ok := out[g]; ok {
					break
				}
				b, err := readSome(filepath.Join(s.config.Sys, "fs/cgroup", g, "cpu.stat"), procFile)
				if errors.Is(err, fs.ErrNotExist) { // version 1
					b, err = readSome(filepath.Join(s.config.Sys, "fs/cgroup/cpu", g, "cpu.stat"), procFile)
				}
				if err != nil {
					if g == p.Shares && slices.Contains(n.Parts(), r) {
						miss("quotas", err)
					}
					continue
				}
				if q, ok := host.ParseQuota(b); ok {
					if q.Periods > 0 {
						q.Cores = s.cpuLimit(g)
					}
					out[g] = q
				}
			}
		}
	}
	return out
}

// cpuLimit returns the CPU limit of a cgroup of either version, or 0.
func (s *Source) cpuLimit(group string) float64 {
	read := func(controller, file string) string {
		b, _ := readSome(filepath.Join(s.config.Sys, "fs/cgroup", controller, group, file), procFile) // the limit only adds detail
		return string(b)
	}
	if limit := read("", "cpu.max"); limit != "" {
		return host.ParseCPULimit(limit)
	}
	return host.ParseCPULimit(read("cpu", "cpu.cfs_quota_us") + " " + read("cpu", "cpu.cfs_period_us"))
}

// maxThreads bounds the threads that are looked at of a process.
const maxThreads = 5000

// queued adds up how long the threads of each component were ready to run and
// waited for a processor.
func (s *Source) queued() map[host.Role]float64 {
	out := map[host.Role]float64{}
	n := s.node()
	for _, r := range n.Parts() {
		for _, p := range n.Of(r) {
			dir := filepath.Join(s.config.Proc, strconv.Itoa(p.PID), "task")
			tasks, err := os.ReadDir(dir)
			if err != nil {
				continue
			}
			for _, t := range tasks[:min(len(tasks), maxThreads)] {
				b, err := readSome(filepath.Join(dir, t.Name(), "schedstat"), procFile)
				if f := strings.Fields(string(b)); err == nil && len(f) == 3 {
					ns, _ := strconv.ParseFloat(f[1], 64)
					out[r] += ns / 1e9
				}
			}
		}
	}
	return out
}
