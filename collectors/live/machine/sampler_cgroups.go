package machine

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// podCgroup matches the cgroup of a pod under the cgroupfs and systemd drivers. A static pod's UID has no separators.
var podCgroup = lazyregexp.New(`[/-]pod([0-9a-f][0-9a-f_-]{31,35})(?:\.slice|/|\n|$)`)

// ownerIn returns the pod, by its UID, or else the outermost unit in a cgroup path or in /proc/PID/cgroup.
func ownerIn(paths string) host.Owner {
	if m := podCgroup().FindStringSubmatch(paths); m != nil {
		return host.Owner{Pod: strings.ReplaceAll(m[1], "_", "-")}
	}
	for name := range strings.FieldsFuncSeq(paths, func(r rune) bool { return r == '/' || r == '\n' }) {
		if strings.HasSuffix(name, ".service") || strings.HasSuffix(name, ".scope") {
			return host.Owner{Unit: strings.Clone(strings.ToValidUTF8(name, "?"))}
		}
	}
	return host.Owner{}
}

func (s *Sampler) ownerOf(p *process) host.Owner {
	if p.owner == nil {
		b, _ := s.read(s.node.config.Proc + "/" + strconv.Itoa(p.pid) + "/cgroup") // it may have exited
		p.owner = new(ownerIn(string(b)))
		// A process that exits has left its cgroup. No child of a pod's process runs outside that pod.
		if *p.owner == (host.Owner{}) && p.parent != nil {
			p.owner.Pod = s.ownerOf(p.parent).Pod
		}
	}
	return *p.owner
}

// namePods replaces UIDs by the names in the kubelet's log directories, NAMESPACE_NAME_UID.
func (s *Sampler) namePods(lists ...[]host.User) {
	listed := false
	for _, users := range lists {
		for i, u := range users {
			if u.Pod != "" && s.pods[u.Pod] == "" && !listed {
				s.pods, listed = map[string]string{}, true
				dirs, _ := os.ReadDir(s.node.at(podLogs)) // without them the UID stays
				for _, d := range dirs {
					if f := strings.Split(d.Name(), "_"); len(f) == 3 && f[2] != "" {
						s.pods[f[2]] = f[0] + "/" + f[1]
					}
				}
			}
			users[i].Pod = cmp.Or(s.pods[u.Pod], u.Pod)
		}
	}
}

// cgroupCounters are those of a pod or unit. They outlive its processes, and anybody may read them.
type cgroupCounters struct {
	cpu   float64             // seconds
	disks map[string]transfer // by device number
	slice string
}

type transfer struct{ written, read int64 }

// readCgroups reads the cgroups of all pods and units, of version 2 or else 1.
func (s *Sampler) readCgroups() map[host.Owner]cgroupCounters {
	out := map[host.Owner]cgroupCounters{}
	root := filepath.Join(s.node.config.Sys, "fs/cgroup")
	if _, err := os.Stat(root + "/cgroup.controllers"); err == nil {
		walkOwners(root, 0, func(o host.Owner, dir string) {
			b, _ := s.read(dir + "/cpu.stat") // here and below, a controller may be off
			cpu := float64(field(b, "usage_usec")) / 1e6
			b, _ = s.read(dir + "/io.stat")
			out[o] = cgroupCounters{cpu, parseTransfers(string(b)), sliceOf(dir)}
		})
		return out
	}
	walkOwners(root+"/cpuacct", 0, func(o host.Owner, dir string) {
		b, _ := s.read(dir + "/cpuacct.usage")
		out[o] = cgroupCounters{cpu: float64(field(b, "")) / 1e9, slice: sliceOf(dir)}
	})
	walkOwners(root+"/blkio", 0, func(o host.Owner, dir string) {
		b, _ := s.read(dir + "/blkio.throttle.io_service_bytes_recursive")
		out[o] = cgroupCounters{out[o].cpu, parseTransfers(string(b)), out[o].slice}
	})
	return out
}

// sliceOf returns the slice that holds a cgroup, or "".
func sliceOf(dir string) string {
	if parent := filepath.Base(filepath.Dir(dir)); strings.HasSuffix(parent, ".slice") {
		return strings.ToValidUTF8(parent, "?")
	}
	return ""
}

// addSlices names the slice of each user that is in a unit.
func addSlices(cgroups map[host.Owner]cgroupCounters, lists ...[]host.User) {
	for _, users := range lists {
		for i, u := range users {
			users[i].Slice = cgroups[host.Owner{Unit: u.Unit}].slice
		}
	}
}

// walkOwners visits the cgroups of pods and units, whose counters include the cgroups below them.
func walkOwners(dir string, depth int, visit func(host.Owner, string)) {
	const maxDepth = 5            // kubelet.slice/kubepods.slice/burstable.slice/pod.slice is 4
	entries, _ := os.ReadDir(dir) // it may have been removed
	for _, e := range entries {
		if ext := filepath.Ext(e.Name()); !e.IsDir() || ext == ".mount" || ext == ".socket" {
			continue
		}
		if o := ownerIn("/" + e.Name()); o != (host.Owner{}) {
			visit(o, dir+"/"+e.Name())
		} else if depth < maxDepth {
			walkOwners(dir+"/"+e.Name(), depth+1, visit)
		}
	}
}

// parseTransfers reads io.stat ("8:0 rbytes=1 wbytes=2 ...") or its version 1 form ("8:0 Read 1").
func parseTransfers(text string) map[string]transfer {
	out := map[string]transfer{}
	for line := range strings.Lines(text) {
		f := strings.Fields(strings.ReplaceAll(line, "=", " "))
		for i := 1; i+1 < len(f); i++ {
			switch t := out[f[0]]; f[i] {
			case "wbytes", "Write":
				t.written, _ = strconv.ParseInt(f[i+1], 10, 64)
				out[f[0]] = t
			case "rbytes", "Read":
				t.read, _ = strconv.ParseInt(f[i+1], 10, 64)
				out[f[0]] = t
			}
		}
	}
	return out
}

// cgroupUsers returns what each pod and unit used between two samples. I/O counts on a logical
// volume and again on the disk below it, so devices are compared and never added.
func (s *Sampler) cgroupUsers(before, now map[host.Owner]cgroupCounters) []host.User {
	if len(before) == 0 {
		return nil
	}
	var out []host.User
	for _, o := range slices.SortedFunc(maps.Keys(now), func(a, b host.Owner) int { return cmp.Compare(a.Pod+a.Unit, b.Pod+b.Unit) }) {
		c, then := now[o], before[o]
		if c.cpu < then.cpu { // a restarted unit has a new cgroup
			then = cgroupCounters{}
		}
		u := host.User{Owner: o, CPU: c.cpu - then.cpu}
		for device, t := range c.disks {
			written, read := max(t.written-then.disks[device].written, 0), max(t.read-then.disks[device].read, 0)
			u.Written, u.Read = max(u.Written, written), max(u.Read, read)
			switch {
			case written+read == 0 || len(s.etcdDisks()) == 0:
			case slices.Contains(s.etcdDisks(), device):
				u.Near = max(u.Near, written+read)
			default:
				u.Far = max(u.Far, written+read)
			}
		}
		if u.Far <= u.Near { // it may be the same I/O, on a volume above etcd's disk
			u.Far = 0
		}
		out = append(out, u)
	}
	return out
}

// etcdDisks returns the numbers of the devices under etcd's data and WAL.
func (s *Source) etcdDisks() (numbers []string) {
	n := s.node()
	b, _ := readSome(ownMounts, maxMounts) // without it no device is known
	for _, dir := range []string{s.dataDir(n), n.Flag(host.Etcd, "wal-dir", "")} {
		if dir == "" {
			continue
		}
		p, _ := s.place(context.Background(), host.ParseMounts(b), dir, "")
		for _, name := range append(p.Disks, p.Device) {
			if number := s.numberOf(name); name != "" && number != "" {
				numbers = append(numbers, number)
			}
		}
	}
	return numbers
}
