package host

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// UsageURL is answered by a History.
const UsageURL = "host:/usage"

// Histories is the usage that a long-running command sampled before its run.
var Histories = fact[History]("host.usage", "the processes, pods and systemd units that used the node's disks and CPUs", UsageURL)

// A History is who used a node's disks and CPUs, oldest step first.
type History struct {
	Node  string `json:"node"`
	Steps []Step `json:"steps,omitempty"`
}

// A Step holds the heaviest users between two samples.
type Step struct {
	From      time.Time `json:"from"`
	To        time.Time `json:"to"`
	Processes []User    `json:"processes,omitempty"`
	Cgroups   []User    `json:"cgroups,omitempty"` // of pods and units; they include the processes
	Blind     Blind     `json:"blind,omitzero"`
}

// Blind says what the sampler was not allowed to see.
type Blind struct {
	Denied   int  `json:"denied,omitempty"`   // processes whose I/O counters are unreadable
	Confined bool `json:"confined,omitempty"` // /proc lists only some processes: a PID namespace, or hidepid
}

// An Owner is the pod or the systemd unit of a cgroup, or neither.
type Owner struct {
	Pod  string `json:"pod,omitempty"` // namespace/name, or the UID if the name is unknown
	Unit string `json:"unit,omitempty"`
	// Starter is what starts a service. It is empty in older captures.
	Starter Starter `json:"starter,omitempty"`
	// Slice is the systemd slice that holds a unit's cgroup. It is empty if that is unknown.
	Slice string `json:"slice,omitempty"`
}

// A Starter is what starts a systemd service.
type Starter string

// The starters.
const (
	ByTimer  Starter = "timer"
	ByHand   Starter = "systemd-run"
	BySystem Starter = "system" // the boot, a socket or another unit: it is a daemon, for which others may wait
)

// A User is a process, several children of one process, or a whole cgroup, which has no
// name and no parent. It never holds command-line arguments, as they can be secrets.
type User struct {
	Name      string `json:"name,omitempty"`
	PID       int    `json:"pid,omitempty"` // 0 for several processes
	Parent    string `json:"parent,omitempty"`
	ParentPID int    `json:"parentPID,omitempty"`
	// Brief is set if it includes children that exited between two samples. Name is then one that was seen, if any.
	Brief bool `json:"brief,omitempty"`
	Owner

	Written int64   `json:"written,omitempty"` // bytes
	Read    int64   `json:"read,omitempty"`
	CPU     float64 `json:"cpu,omitempty"` // seconds
	// Sent and Received are the bytes of its busy TCP connections with other machines, in the node's own network namespace.
	Sent     int64 `json:"sent,omitempty"`
	Received int64 `json:"received,omitempty"`
	// Near and Far are the bytes of its cgroup on etcd's disk and on another. Both are 0 if that is unknown.
	Near int64 `json:"near,omitempty"`
	Far  int64 `json:"far,omitempty"`
}

// MaintainsEtcd reports whether the user is a program that can defragment a running etcd.
func (u User) MaintainsEtcd() bool { return u.Name == "etcdctl" || u.Name == "etcd-defrag" }

// Bytes is what the user wrote and read.
func (u User) Bytes() int64 { return u.Written + u.Read }

// Traffic is what the user sent and received.
func (u User) Traffic() int64 { return u.Sent + u.Received }

// OnEtcdDisk reports whether most of the user's I/O is known to have gone to etcd's disk.
func (u User) OnEtcdDisk() bool { return u.Near > 0 && u.Near-u.Far >= u.Bytes()/2 }

// OnOtherDisk reports whether nearly all of it is known to have gone elsewhere.
func (u User) OnOtherDisk() bool { return u.Far >= u.Bytes()/2 && u.Near < u.Bytes()/10 }

func (u *User) add(v User) {
	if u.PID != v.PID {
		u.PID = 0
	}
	u.Brief = u.Brief || v.Brief
	u.Sent, u.Received = u.Sent+v.Sent, u.Received+v.Received
	u.Written, u.Read, u.CPU, u.Near, u.Far = u.Written+v.Written, u.Read+v.Read, u.CPU+v.CPU, u.Near+v.Near, u.Far+v.Far
}

func (u *User) subtract(v User) {
	u.Written, u.Read, u.CPU = max(u.Written-v.Written, 0), max(u.Read-v.Read, 0), max(u.CPU-v.CPU, 0)
}

// Merge adds up the users that have one name, parent and owner.
func Merge(users []User) []User {
	var out []User
	index := map[User]int{}
	for _, u := range users {
		key := User{Name: u.Name, Parent: u.Parent, ParentPID: u.ParentPID, Owner: u.Owner}
		if i, ok := index[key]; ok {
			out[i].add(u)
			continue
		}
		index[key] = len(out)
		out = append(out, u)
	}
	return out
}

// A Usage is who used a node's disks and CPUs in some steps. Nothing is counted twice.
type Usage struct {
	Seconds float64 // that were sampled; 0 if none were
	Users   []User
	Blind   Blind
}

// Between adds up the steps that overlap a period.
func (h History) Between(from, to time.Time) Usage {
	return h.During(func(s Step) bool { return s.To.After(from) && s.From.Before(to) })
}

// During adds up the selected steps.
func (h History) During(selected func(Step) bool) (u Usage) {
	var cgroups []User
	for _, s := range h.Steps {
		if selected(s) {
			u.Seconds += s.To.Sub(s.From).Seconds()
			u.Users, cgroups = append(u.Users, s.Processes...), append(cgroups, s.Cgroups...)
			u.Blind = Blind{max(u.Blind.Denied, s.Blind.Denied), u.Blind.Confined || s.Blind.Confined}
		}
	}
	for i, p := range u.Users { // children that no sample saw go with those that one did
		sibling := func(q User) bool { return q.Brief && q.Name != "" && q.ParentPID == p.ParentPID && q.Owner == p.Owner }
		if p.Name != "" {
			continue
		}
		if j := slices.IndexFunc(u.Users, sibling); j >= 0 {
			u.Users[i].Name = u.Users[j].Name
		}
	}
	u.Users = Merge(u.Users)
	for _, c := range Merge(cgroups) {
		u.addCgroup(c)
	}
	return u
}

// addCgroup gives a cgroup's processes its disks, and lists the cgroup itself where they explain less than half of it:
// the others were too many, unreadable, or reaped from outside the cgroup.
func (u *Usage) addCgroup(c User) {
	rest := c
	for i, p := range u.Users {
		if p.Owner == c.Owner {
			u.Users[i].Near, u.Users[i].Far = c.Near, c.Far
			rest.subtract(p)
		}
	}
	if rest.Bytes() <= c.Bytes()/2 {
		rest.Written, rest.Read = 0, 0
	}
	if rest.CPU <= c.CPU/2 {
		rest.CPU = 0
	}
	if rest.Bytes() == 0 && rest.CPU == 0 {
		return
	}
	for i, p := range u.Users {
		if p.Brief && p.Owner == (Owner{}) { // systemd, say, counts them as its children
			u.Users[i].subtract(rest)
		}
	}
	u.Users = append(u.Users, rest)
}

// ByDisk returns the users in the order of their I/O, with those of other disks than etcd's last.
func (u Usage) ByDisk() []User {
	rank := func(x User) int64 {
		if x.OnOtherDisk() {
			return -1
		}
		return min(x.Bytes(), 1)
	}
	return slices.SortedStableFunc(slices.Values(u.Users), func(a, b User) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(b.Bytes(), a.Bytes()))
	})
}

// ByCPU returns the users in the order of their CPU time.
func (u Usage) ByCPU() []User {
	return slices.SortedStableFunc(slices.Values(u.Users), func(a, b User) int { return cmp.Compare(b.CPU, a.CPU) })
}

// ByNetwork returns the users in the order of their traffic.
func (u Usage) ByNetwork() []User {
	return slices.SortedStableFunc(slices.Values(u.Users), func(a, b User) int { return cmp.Compare(b.Traffic(), a.Traffic()) })
}

// Usage is who used the disks and CPUs in the window. Older captures have only the writes of processes that outlasted it.
func (s Span) Usage() (Usage, *collectors.Gap) {
	if s.First == nil {
		return Usage{}, collectors.Gapf(collectors.NotAsked, "a rate needs two samples; only one was taken")
	}
	if u := s.Last.Usage.Between(s.First.At, s.Last.At); u.Seconds > 0 {
		return u, missing(s.Last.Missed, "writers")
	}
	u := Usage{Seconds: s.Seconds()}
	for _, id := range slices.Sorted(maps.Keys(s.Last.Writers)) {
		now := s.Last.Writers[id]
		if then, ok := s.First.Writers[id]; ok && then.Start == now.Start && now.Bytes > then.Bytes {
			pid, _ := strconv.Atoi(id) // 0 if the capture is damaged
			u.Users = append(u.Users, User{Name: now.Name, PID: pid, Written: int64(now.Bytes - then.Bytes)})
		}
	}
	return u, missing(s.Last.Missed, "writers")
}
