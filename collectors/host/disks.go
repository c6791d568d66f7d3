package host

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// Disks is where the files of the node are that matter to its control plane.
type Disks struct {
	Places []Place   `json:"places"`
	Etcd   *EtcdData `json:"etcd,omitempty"`
	Missed []Missed  `json:"missed,omitempty"`
	// Plugins is the place of the CNI plugins, or nil. Nothing is written there.
	Plugins *Place `json:"plugins,omitempty"`
	// Emptied is set, with its Path and Bootstrapped, if etcd's data directory has neither a database nor a WAL.
	// [Node.EtcdDataDir] says whether that directory is known to be etcd's.
	Emptied *EtcdData `json:"emptied,omitempty"`
	// Reset is kubeadm's data directory for etcd, if it is empty on a node without a control plane or kubelet.conf.
	// kubeadm reset leaves a node so. Older captures do not tell.
	Reset string `json:"reset,omitempty" cel:"-"`
	// Saved has the largest backups in etcd's data directory, up to [MostSavedSnapshots]. Older captures have none.
	Saved []SavedSnapshots `json:"saved,omitempty"`
	// Backups is the place of [BackupsDir], or of its parent. It is set only with Saved.
	Backups *Place `json:"backups,omitempty"`
	// Largest has what takes most of etcd's file system besides etcd, the largest first. It is set only if that is nearly full.
	Largest []LargeFiles `json:"largest,omitempty"`
	// Images is the container runtime's image store. It is set only if it is on etcd's file system, and that is nearly full.
	Images *LargeFiles `json:"images,omitempty"`
	// Restorable has the snapshots on the node. They are looked for only if etcd does not run, or has started empty.
	Restorable *FoundSnapshots `json:"restorable,omitempty"`
}

// LargeFiles is one file, or the files in and below a directory.
type LargeFiles struct {
	Path  string `json:"path"`
	Files int    `json:"files"`
	Size  int64  `json:"size"` // bytes on disk
}

// FoundSnapshots is the result of a search for etcd snapshots. Any field may be empty.
type FoundSnapshots struct {
	// Best is the newest one that is not known to be damaged or of another cluster.
	Best *SnapshotFile `json:"best,omitempty"`
	// Rival is an older file with a higher revision. Either Best is a copy of an old snapshot, or the cluster was restored
	// between the two. Only the operator knows which.
	Rival *SnapshotFile `json:"rival,omitempty"`
	// Skipped has a few newer ones.
	Skipped []SnapshotFile `json:"skipped,omitempty"`
	// Incomplete says that the search ran out of time, so the node may have a newer one.
	Incomplete bool `json:"incomplete,omitempty"`
}

// A SnapshotFile is a file that looks like a snapshot of etcd.
type SnapshotFile struct {
	Path     string        `json:"path"`
	Saved    time.Time     `json:"saved"` // its mtime
	State    SnapshotState `json:"state"`
	Revision int64         `json:"revision,omitempty"`
}

// A SnapshotState is the result of verifying a snapshot. Its value completes "the file is".
type SnapshotState string

// The states.
const (
	SnapshotIntact     SnapshotState = "intact"
	SnapshotUnverified SnapshotState = "not verified yet" // that would have taken too long
	SnapshotDamaged    SnapshotState = "damaged"
	SnapshotForeign    SnapshotState = "from another cluster"
	SnapshotCompressed SnapshotState = "compressed"
	SnapshotAfterLoss  SnapshotState = "from after etcd had started empty"
)

// A Place is a folder and the file system that it is in.
type Place struct {
	Path  string `json:"path"` // as the node has it
	What  string `json:"what"` // "etcd's data"
	Mount string `json:"mount"`
	// Whole is where more of the file system is mounted, if Mount shows only one of its directories, as a bind mount does.
	Whole string `json:"whole,omitempty"`
	// InWhole is Path as it appears below Whole.
	InWhole string `json:"inWhole,omitempty"`
	Type    string `json:"type"`             // of the file system: ext4
	Source  string `json:"source"`           // /dev/sda1
	Device  string `json:"device,omitempty"` // the disk, as the kernel counts it: "sda"; empty if there is none
	// Disks are those that the device is made of, where that is one of several
	// or a part of one, as of LVM: "sda". Empty if it is a disk itself.
	Disks      []string `json:"disks,omitempty"`
	Rotating   *bool    `json:"rotating,omitempty"`
	Size       uint64   `json:"size"`   // bytes
	Free       uint64   `json:"free"`   // bytes that any user may use
	Inodes     uint64   `json:"inodes"` // 0: the file system has no fixed number
	FreeInodes uint64   `json:"freeInodes"`
	ReadOnly   bool     `json:"readOnly,omitempty"`
	// OnlyMount says that the file system itself is writable, so that no disk error made the place read-only.
	OnlyMount bool `json:"onlyMount,omitempty"`
	NoExec    bool `json:"noExec,omitempty"`
}

// Top returns the directory below which to look for what fills the file system.
func (p Place) Top() string { return cmp.Or(p.Whole, p.Mount) }

// Shares reports whether two places are on one disk.
func (p Place) Shares(q Place) bool {
	mine, its := p.disks(), q.disks()
	return slices.ContainsFunc(mine, func(d string) bool { return slices.Contains(its, d) })
}

func (p Place) disks() []string {
	if len(p.Disks) == 0 && p.Device != "" {
		return []string{p.Device}
	}
	return p.Disks
}

// DataPlace is What of the place of etcd's data.
const DataPlace = "etcd's data"

// What the places are that the kubelet and the container runtime write to for every pod.
const (
	KubeletPlace   = "the kubelet's files"
	RuntimePlace   = "the container runtime's files"
	PodLogsPlace   = "the logs of pods"
	AddressesPlace = "the CNI plugins' state"
)

// Data is the place of etcd's data.
func (d Disks) Data() (Place, bool) {
	i := slices.IndexFunc(d.Places, func(p Place) bool { return p.What == DataPlace })
	if i < 0 {
		return Place{}, false
	}
	return d.Places[i], true
}

// EtcdData is what is in etcd's data folder.
type EtcdData struct {
	Path      string    `json:"path"`
	DB        int64     `json:"db"`  // bytes
	WAL       int64     `json:"wal"` // bytes
	WALFiles  int       `json:"walFiles"`
	Snapshot  time.Time `json:"snapshot,omitzero"` // when the newest was written
	Snapshots int       `json:"snapshots"`

	// Damage is the first flaw in the database of a stopped member. It is empty if a short reading found none.
	Damage string `json:"damage,omitempty"`
	// LacksWAL says that member/wal does not exist. Older captures do not tell.
	LacksWAL bool `json:"lacksWAL,omitempty"`
	// Initialized is when etcd created the directory with an empty database. It is zero
	// if the data was restored or copied, or if its history is no longer on disk.
	Initialized time.Time `json:"initialized,omitzero"`
	// Bootstrapped is when kubeadm finished setting up the kubelet, which takes a working cluster.
	Bootstrapped time.Time `json:"bootstrapped,omitzero"`
}

// SavedSnapshots is a backup file, or a directory that holds only such files. etcd does not use it.
type SavedSnapshots struct {
	Path  string `json:"path"`
	Files int    `json:"files"`
	Size  int64  `json:"size"` // bytes
}

// BackupsDir is where a repair moves saved snapshots.
const BackupsDir = "/var/backups"

// MostSavedSnapshots bounds [Disks.Saved].
const MostSavedSnapshots = 8

// Storage is where the files are.
var Storage = &collectors.Fact[Disks]{
	ID:      "host.disks",
	Doc:     "the file systems and disks that the control plane's files are on, and the contents of etcd's data directory",
	Needs:   []collectors.Any{reportedNode},
	Targets: collectors.Single(Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: DisksURL}}
	},
	Partial: true,
	Fold:    foldDisks,
}

// A MountLine is one file system of /proc/self/mountinfo.
type MountLine struct {
	Device  string // "8:1"
	Root    string // the directory of the file system that is mounted
	Point   string
	Type    string
	Source  string
	Options string
	// ReadOnly is the state of the file system itself, whatever the options of this mount.
	ReadOnly bool
}

var octal = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// ParseMounts reads /proc/self/mountinfo.
func ParseMounts(b []byte) []MountLine {
	var out []MountLine
	for line := range strings.Lines(strings.ToValidUTF8(string(b), "?")) {
		left, right, ok := strings.Cut(line, " - ")
		f, g := strings.Fields(left), strings.Fields(right)
		if !ok || len(f) < 6 || len(g) < 2 {
			continue
		}
		out = append(out, MountLine{
			Device: f[2], Root: octal.Replace(f[3]), Point: octal.Replace(f[4]), Type: g[0], Source: octal.Replace(g[1]), Options: f[5],
			ReadOnly: len(g) > 2 && slices.ContainsFunc(strings.Split(g[2], ","), func(o string) bool { return o == "ro" || o == "emergency_ro" }),
		})
	}
	return out
}

// WidestMount returns the visible mount that shows all that m shows, and the most of its file system besides.
func WidestMount(mounts []MountLine, m MountLine) MountLine {
	for _, other := range mounts {
		if other.Device != m.Device || other.Root == m.Root || !strings.HasPrefix(m.Root, strings.TrimSuffix(other.Root, "/")+"/") {
			continue
		}
		if visible, _ := MountOf(mounts, other.Point); visible == other {
			m = other
		}
	}
	return m
}

// MountOf is the file system that a path is in: of those at the same point, the
// last, which hides the others.
func MountOf(mounts []MountLine, path string) (MountLine, bool) {
	best, ok := MountLine{}, false
	for _, m := range mounts {
		if (path == m.Point || m.Point == "/" || strings.HasPrefix(path, m.Point+"/")) && len(m.Point) >= len(best.Point) {
			best, ok = m, true
		}
	}
	return best, ok
}
