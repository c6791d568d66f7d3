package host

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Load is what the kernel counts, at one moment. A part that could not be
// read is nil, and Missed says why, under the name of its field in JSON.
type Load struct {
	At        time.Time           `json:"at"`
	CPUs      int                 `json:"cpus"`
	CPU       *CPU                `json:"cpu,omitempty"`
	Average   *Average            `json:"average,omitempty"`
	Memory    *Memory             `json:"memory,omitempty"`
	Pressure  map[string]Pressure `json:"pressure,omitempty"` // cpu, io, memory
	Disks     map[string]Disk     `json:"disks,omitempty"`    // by the kernel's name: "sda"
	Links     map[string]Link     `json:"links,omitempty"`    // network interfaces
	Sockets   []Socket            `json:"sockets,omitempty"`  // to and from the control plane's ports on other machines; older captures lack them
	Files     *Filled             `json:"files,omitempty"`    // open files of the whole machine
	Conntrack *Filled             `json:"conntrack,omitempty"`
	Clock     *Clock              `json:"clock,omitempty"`
	Writers   map[string]Writer   `json:"writers,omitempty"` // processes that have written to disks, by ID
	Usage     History             `json:"usage,omitzero"`    // since the previous Load, and shortly before
	Governors map[string]int      `json:"governors,omitempty"`
	Queued    map[Role]float64    `json:"queued,omitempty"` // seconds that the threads of a component were ready and waited for a processor
	Quotas    map[string]Quota    `json:"quotas,omitempty"` // of the control groups that the components are in
	// Limits are the memory and I/O limits of those cgroups and the ones above them. Older captures lack them.
	Limits map[string]Limits `json:"limits,omitempty"`
	Missed []Missed          `json:"missed,omitempty"`
}

// CPU is how long all processors together were busy with what, in seconds since
// the machine started.
type CPU struct {
	Total  float64 `json:"total"`
	Idle   float64 `json:"idle"`
	IOWait float64 `json:"iowait"`
	Steal  float64 `json:"steal"`
}

// Average is the number of tasks that run or wait, over 1, 5 and 15 minutes.
type Average struct {
	One     float64 `json:"one"`
	Five    float64 `json:"five"`
	Fifteen float64 `json:"fifteen"`
}

// Memory is in bytes; MajorFaults and OOMKills count since the machine started.
type Memory struct {
	Total       uint64 `json:"total"`
	Available   uint64 `json:"available"`
	SwapTotal   uint64 `json:"swapTotal"`
	SwapFree    uint64 `json:"swapFree"`
	MajorFaults uint64 `json:"majorFaults"`
	OOMKills    uint64 `json:"oomKills"`
}

// A Pressure tells which part of the time some, or all, tasks waited for
// something: over the last 10, 60 and 300 s, in percent, and the total in µs.
type Pressure struct {
	Some Stall `json:"some"`
	Full Stall `json:"full"`
}

// A Stall is one line of a Pressure.
type Stall struct {
	Avg10  float64 `json:"avg10"`
	Avg60  float64 `json:"avg60"`
	Avg300 float64 `json:"avg300"`
	Total  uint64  `json:"total"`
}

// A Disk counts since the machine started. Times are in ms.
type Disk struct {
	Reads      uint64 `json:"reads"`
	Writes     uint64 `json:"writes"`
	ReadBytes  uint64 `json:"readBytes"`
	WriteBytes uint64 `json:"writeBytes"`
	ReadTime   uint64 `json:"readTime"`
	WriteTime  uint64 `json:"writeTime"`
	BusyTime   uint64 `json:"busyTime"`
	Weighted   uint64 `json:"weighted"` // the time of each request, added up
}

// A Link counts packets of a network interface, both ways.
type Link struct {
	Packets uint64 `json:"packets"`
	Errors  uint64 `json:"errors"`
	// Sent and Received are bytes. Older captures lack them.
	Sent     uint64 `json:"sent,omitempty"`
	Received uint64 `json:"received,omitempty"`
}

// A Socket counts the segments of a TCP connection since it was established.
type Socket struct {
	Cookie uint64 `json:"cookie"` // the kernel's ID for it
	Peer   string `json:"peer"`   // an IP address
	Sent   uint32 `json:"sent"`   // segments with data
	Lost   uint32 `json:"lost"`   // retransmissions, without those that the peer got twice
	// RTT is the kernel's smoothed round-trip time, in seconds. Older captures lack it.
	RTT float64 `json:"rtt,omitempty"`
}

// Filled is how much is used of what there is.
type Filled struct {
	Used  uint64 `json:"used"`
	Limit uint64 `json:"limit"`
}

// A Clock is what the kernel says of its own.
type Clock struct {
	Synced   bool          `json:"synced"`
	Offset   time.Duration `json:"offset"`
	MaxError time.Duration `json:"maxError"`
}

// A Quota tells how often a control group has used up the processor time that it
// may have. A group without a limit has no periods.
type Quota struct {
	Periods   uint64  `json:"periods"`
	Throttled uint64  `json:"throttled"` // periods in which it was held back
	Seconds   float64 `json:"seconds"`   // that it was held back for
	// Cores is the limit, or 0 if it is unknown.
	Cores float64 `json:"cores,omitempty"`
}

// ParseCPULimit reads "QUOTA PERIOD", as in cpu.max, and returns the limit in cores. It is 0 if there is none.
func ParseCPULimit(text string) float64 {
	var quota, period float64
	if _, err := fmt.Sscan(text, &quota, &period); err != nil || quota <= 0 || period <= 0 {
		return 0
	}
	return quota / period
}

// ParseQuota reads the cpu.stat of a control group, of version 1 or 2.
func ParseQuota(b []byte) (q Quota, ok bool) {
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) != 2 {
			continue
		}
		n, err := strconv.ParseUint(f[1], 10, 64)
		if err != nil {
			continue
		}
		switch f[0] {
		case "nr_periods":
			q.Periods, ok = n, true
		case "nr_throttled":
			q.Throttled = n
		case "throttled_usec":
			q.Seconds = float64(n) / 1e6
		case "throttled_time":
			q.Seconds = float64(n) / 1e9
		case "usage_usec": // a group of version 2 that no limit can be set of tells nothing more
			ok = true
		}
	}
	return q, ok
}

// A Writer is a process that writes to disks.
type Writer struct {
	Name  string `json:"name"`
	Bytes uint64 `json:"bytes"` // written since it started
	Start uint64 `json:"start"` // its start, to tell it from another of the same ID
}

// A Span is a Load at the beginning and at the end of the window; First is nil
// if there was one look only.
type Span struct {
	First *Load
	Last  Load
}

// Seconds is how long the window was; 0 if there is none.
func (s Span) Seconds() float64 {
	if s.First == nil {
		return 0
	}
	return s.Last.At.Sub(s.First.At).Seconds()
}

// A Flow is what the node sent to a peer in the window, in TCP segments.
type Flow struct{ Sent, Lost float64 }

// Flows adds up the connections that lasted through the window, by the peer's IP address.
func (s Span) Flows() map[string]Flow {
	if s.First == nil {
		return nil
	}
	before, out := map[uint64]Socket{}, map[string]Flow{}
	for _, x := range s.First.Sockets {
		before[x.Cookie] = x
	}
	for _, x := range s.Last.Sockets {
		if was, ok := before[x.Cookie]; ok && x.Sent >= was.Sent {
			f := out[x.Peer]
			out[x.Peer] = Flow{f.Sent + float64(x.Sent-was.Sent), f.Lost + max(0, float64(x.Lost)-float64(was.Lost))}
		}
	}
	return out
}

// RoundTrips returns the RTT to each peer's IP address, in seconds. It is the least among the busy connections that lasted through the
// window, each with the worse of its two samples. Two etcd followers have no busy connection. Their RTT is the least among the new
// connections, or the least among the quiet ones if that is higher and delayed ACKs do not explain it.
func (s Span) RoundTrips() map[string]float64 {
	const (
		busySegments = 10   // the smoothed RTT follows a change within about eight
		delayedACK   = 0.05 // on a fast link, Linux delays an ACK by up to 40 ms
	)
	if s.First == nil {
		return nil
	}
	before := map[uint64]Socket{}
	busy, quiet, all := map[string]float64{}, map[string]float64{}, map[string]float64{}
	for _, x := range s.First.Sockets {
		before[x.Cookie] = x
	}
	for _, x := range s.Last.Sockets {
		rtt := max(x.RTT, before[x.Cookie].RTT)
		switch was, lasted := before[x.Cookie]; {
		case x.RTT == 0:
		case !lasted:
			all[x.Peer] = min(cmp.Or(all[x.Peer], rtt), rtt)
		case x.Sent >= was.Sent+busySegments:
			busy[x.Peer] = min(cmp.Or(busy[x.Peer], rtt), rtt)
		case x.Sent > was.Sent && x.RTT >= 0.9*was.RTT: // one that falls still remembers a delay that has ended
			quiet[x.Peer] = min(cmp.Or(quiet[x.Peer], rtt), rtt)
		}
	}
	for peer, rtt := range quiet {
		if rtt > delayedACK {
			all[peer] = max(all[peer], rtt)
		}
	}
	maps.Copy(all, busy)
	return all
}

// A DiskUse is what a disk did in the window, as iostat -x shows it.
type DiskUse struct {
	Ops                 float64 // requests in all
	Reads, Writes       float64 // a second
	ReadRate, WriteRate float64 // bytes a second
	Await               float64 // seconds that a request took, in the mean
	Queue               float64 // requests at a time, in the mean
	Busy                float64 // share of the time
}

// Disk is what a disk did, by the kernel's name for it.
func (s Span) Disk(name string) (u DiskUse, gap *collectors.Gap) {
	sec := s.Seconds()
	if sec <= 0 {
		return u, collectors.Gapf(collectors.NotAsked, "a rate needs two samples; only one was taken")
	}
	a, b := s.First.Disks[name], s.Last.Disks[name]
	if b.Reads+b.Writes == 0 {
		if g := s.Gap("disks"); g.Reason != collectors.Absent {
			return u, g
		}
	}
	if b.Reads < a.Reads || b.Writes < a.Writes {
		return u, collectors.Gapf(collectors.Malformed, "the counters of %s went back", name)
	}
	u.Ops = float64(b.Reads - a.Reads + b.Writes - a.Writes)
	u.Reads, u.Writes = float64(b.Reads-a.Reads)/sec, float64(b.Writes-a.Writes)/sec
	u.ReadRate, u.WriteRate = float64(b.ReadBytes-a.ReadBytes)/sec, float64(b.WriteBytes-a.WriteBytes)/sec
	if u.Ops > 0 {
		u.Await = float64(b.ReadTime-a.ReadTime+b.WriteTime-a.WriteTime) / u.Ops / 1000
	}
	u.Queue = float64(b.Weighted-a.Weighted) / 1000 / sec
	u.Busy = min(float64(b.BusyTime-a.BusyTime)/1000/sec, 1)
	return u, nil
}

// Gap tells why a part of the last look is not there.
func (s Span) Gap(part string) *collectors.Gap {
	if g := missing(s.Last.Missed, part); g != nil {
		return g
	}
	if part == "links" {
		part = "network interfaces"
	}
	return collectors.Gapf(collectors.Absent, "no kernel statistics on %s were collected", part)
}

// Loads is what the kernel counts, over the window.
var Loads = &collectors.Fact[Span]{
	ID:      "host.load",
	Doc:     "kernel counters for CPU, memory, disks, network and files, at both ends of the window",
	Targets: collectors.Single(Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{
			{Verb: collectors.Get, URL: LoadURL, Sample: collectors.First},
			{Verb: collectors.Get, URL: LoadURL, Sample: collectors.Last},
		}
	},
	Partial: true,
	Read: func(rs []collectors.Answered) (s Span, err error) {
		last, err := answer[Load](rs[1:])
		if err != nil {
			return s, err
		}
		s.Last = last
		if rs[0].Gap == nil {
			var first Load
			if err := json.Unmarshal(rs[0].Body, &first); err != nil {
				return s, err
			}
			if first.At.Before(last.At) {
				s.First = &first
			}
		}
		return s, nil
	},
}

// ParsePressure reads a file of /proc/pressure.
func ParsePressure(b []byte) (p Pressure, ok bool) {
	for line := range bytes.Lines(b) {
		words := strings.Fields(string(line))
		if len(words) < 5 {
			continue
		}
		var s *Stall
		switch words[0] {
		case "some":
			s = &p.Some
		case "full":
			s = &p.Full
		default:
			continue
		}
		for _, w := range words[1:] {
			key, value, _ := strings.Cut(w, "=")
			x, err := strconv.ParseFloat(value, 64)
			if err != nil || x < 0 {
				return Pressure{}, false
			}
			switch key {
			case "avg10":
				s.Avg10 = x
			case "avg60":
				s.Avg60 = x
			case "avg300":
				s.Avg300 = x
			case "total":
				s.Total = uint64(x)
			}
		}
		ok = true
	}
	return p, ok
}
