package host

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// usage is what a disk did in the window.
type usage struct {
	host.DiskUse
	device     string
	name, kind string // the name includes the disks under the device
	seconds    float64
	shared     []string // what else is on it
	busiest    string
	unseen     *collectors.Gap // why busiest may be missing
	free       float64         // share of the file system
}

// fewOps are too few requests for a mean.
const fewOps = 50

// etcdDisk is what the disk under etcd's data did in the window.
func etcdDisk(p *checks.Pass) (collectors.Target, usage, *collectors.Gap) {
	t := placeNamed(p, "etcd-data")
	d, gap := checks.One(p, host.Storage)
	if gap != nil {
		return t, usage{}, gap
	}
	x, ok := d.Data()
	if !ok {
		for _, m := range d.Missed {
			if m.What == host.DataPlace {
				return t, usage{}, m.Gap()
			}
		}
		return t, usage{}, collectors.Gapf(collectors.OutOfScope, "no etcd data directory on this node")
	}
	s, gap := checks.One(p, host.Loads)
	if x.Device != "" && gap != nil {
		return t, usage{}, gap
	}
	u, gap := diskOf(x, d, s)
	u.busiest, u.unseen = busiest(s)
	return t, u, gap
}

// diskOf is what the disk under a place did in the window.
func diskOf(x host.Place, d host.Disks, s host.Span) (usage, *collectors.Gap) {
	if x.Device == "" {
		return usage{}, collectors.Gapf(collectors.OutOfScope, "%s (%s) is not on a block device", x.Mount, x.Type)
	}
	use, gap := s.Disk(x.Device)
	if gap != nil {
		return usage{}, gap
	}
	name := x.Device
	if len(x.Disks) > 0 {
		name += " on " + checks.List(x.Disks, 3)
	}
	u := usage{DiskUse: use, device: x.Device, name: name, seconds: s.Seconds(), kind: "unknown type",
		free: float64(x.Free) / float64(max(x.Size, 1))}
	if x.Rotating != nil {
		u.kind = "SSD"
		if *x.Rotating {
			u.kind = "rotational"
		}
	}
	for _, y := range d.Places {
		if y.What != x.What && !strings.HasPrefix(y.What, "etcd's") && y.Shares(x) && !slices.Contains(u.shared, y.What) {
			u.shared = append(u.shared, y.What)
		}
	}
	return u, nil
}

// judgedDisk is etcdDisk, if that is known; else it says of the check why not.
func judgedDisk(p *checks.Pass) (collectors.Target, usage, bool) {
	t, u, gap := etcdDisk(p)
	if gap != nil {
		p.Unknown(t, gap)
		return t, u, false
	}
	return t, u, true
}

// isBurst reports whether the disk was mostly idle and had a deep queue while it was not.
// One page cache writeback does that to a fast disk, and dominates its means.
func (u usage) isBurst() bool {
	const mostlyIdle, deepQueue = 0.2, 16 // project defaults
	return u.Busy < mostlyIdle && u.Queue > deepQueue*u.Busy
}

// noteFaults adds what a disk under etcd should not be.
func (u usage) noteFaults(v *checks.Verdict) *checks.Verdict {
	if len(u.shared) > 0 {
		v.Note(checks.NoteReason, "the disk also holds %s", phrase.And(u.shared))
	}
	if u.free < spaceWarn {
		v.Note(checks.NoteReason, "the disk is nearly full (%s free)", checks.Percent(u.free))
	}
	return v
}

// noteTraffic adds the disk's load as iostat -x shows it.
func (u usage) noteTraffic(v *checks.Verdict) *checks.Verdict {
	return v.Note(checks.NoteDetail, "disk %s (%s) served %.0f reads and %.0f writes per second (%s/s read, %s/s written), with a queue of %.1f and %s utilisation over %s",
		u.name, u.kind, u.Reads, u.Writes, checks.Bytes(int64(u.ReadRate)), checks.Bytes(int64(u.WriteRate)), u.Queue,
		checks.Percent(u.Busy), checks.Seconds(u.seconds))
}

// busiest is the user other than etcd that wrote most in the window, if it was much and not to another disk.
// Without one, the gap says why one may have been missed.
func busiest(s host.Span) (string, *collectors.Gap) {
	u, gap := s.Usage()
	for _, x := range u.ByDisk() {
		isEtcd := x.Name == string(host.Etcd) || strings.HasPrefix(x.Pod, "kube-system/etcd-") || x.Unit == "etcd.service"
		if rate := float64(x.Written) / u.Seconds; rate > muchBytes && !isEtcd && !x.OnOtherDisk() {
			return who(x, checks.Bytes(int64(rate))+"/s"), nil
		}
	}
	return "", gap
}
