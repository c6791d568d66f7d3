package edit

import "time"

// RecipeOptions are what an operator decides. They are part of a plan.
type RecipeOptions struct {
	Members []string `json:"members,omitempty"` // the only ones that may be touched; all if empty
	Rule    string   `json:"rule,omitempty"`    // which members are worth it, in CEL
	To      string   `json:"to,omitempty"`      // who is to lead
	File    string   `json:"file,omitempty"`    // of a snapshot
	Objects []string `json:"objects,omitempty"` // the only ones that may be touched, as kind/name; all if empty
	SaveTo  string   `json:"saveTo,omitempty"`  // the folder where objects are saved before they are changed

	OlderThan  Duration `json:"olderThan,omitempty"`  // of Events
	Namespaces []string `json:"namespaces,omitempty"` // the only ones whose Events are meant; all if empty
	Reasons    []string `json:"reasons,omitempty"`    // the only ones for which Events are meant; all if empty
	Rate       int      `json:"rate,omitempty"`       // of deletions a second
	// DeleteEvents lets etcd-nospace delete all Events of Namespaces.
	DeleteEvents bool `json:"deleteEvents,omitempty"`

	// Compact makes etcd-defrag compact first, as far as it can without waiting.
	Compact    bool     `json:"compact,omitempty"`
	Keep       Duration `json:"keep,omitempty"` // how much history stays
	Aggressive bool     `json:"aggressive,omitempty"`
	// Seen are the last revisions that ktriage saw, by the clock of this machine.
	Seen []Sight `json:"seen,omitempty"`

	Window      string   `json:"window,omitempty"` // when a step may begin
	MinInterval Duration `json:"minInterval,omitempty"`
	MaxStall    Duration `json:"maxStall,omitempty"`
	Settle      Duration `json:"settle"`        // the least pause after a step that clients notice
	SettleLimit Duration `json:"settleTimeout"` // when waiting for the cluster to be whole is given up

	RequireSnapshot Duration  `json:"requireSnapshot,omitempty"` // the greatest age of the last snapshot
	SnapshotAt      time.Time `json:"snapshotAt,omitzero"`       // when the last that is known was made
	NoSnapshot      bool      `json:"noSnapshot,omitempty"`
	// Retain is how many snapshots of the cluster stay in the directory of File. Zero deletes none.
	Retain int `json:"retain,omitempty"`

	Quota      int64   `json:"quota,omitempty"`      // bytes, for members that do not report theirs
	DefragRate float64 `json:"defragRate,omitempty"` // seconds per byte in use, measured by an earlier run

	AllowSmall        bool `json:"allowSingleMember,omitempty"` // fewer than three voters
	AllowDown         bool `json:"allowDown,omitempty"`         // a voter is down, and the margin is there all the same
	WithoutKubernetes bool `json:"withoutKubernetes,omitempty"`
	AssumeDown        bool `json:"assumeDown,omitempty"` // the leader's metrics need not confirm that a member is down
	// DiscardLocalWrites lets a replacement join a cluster that lacks writes of the local database.
	DiscardLocalWrites bool `json:"discardLocalWrites,omitempty"`
}

// The defaults.
const (
	// DefaultRule is from when on OpenShift defragments by itself (45% and
	// 100 MB, cluster-etcd-operator defragcontroller), and what gives a
	// database that is close to its quota room again.
	DefaultRule = "fragmentation >= 0.45 && size >= 100*MiB || usage >= 0.8 && free >= 16*MiB"
	// DefaultKeep is twice what API servers themselves keep at least.
	DefaultKeep = Duration(10 * time.Minute)
	// KubeletDelay is the pause after a member is stopped for its replacement. A crash-looping etcd holds no lock between
	// restarts, and one that the kubelet was just starting would bootstrap a new cluster in the emptied directory.
	KubeletDelay = Duration(10 * time.Second)
	// DefaultSettleLimit is far above what a member needs to catch up.
	DefaultSettleLimit = Duration(5 * time.Minute)
	// DefaultOlderThan is how long API servers keep Events by themselves: --event-ttl.
	DefaultOlderThan = Duration(time.Hour)
	// DefaultRate of deletions a second is a small part of what a busy control plane writes.
	DefaultRate = 50
)

// A Sight is the last revision of a cluster at some time, as ktriage saw it.
type Sight struct {
	At       time.Time `json:"at"` // by the clock of this machine
	Revision int64     `json:"revision"`
}

// A Duration is a time.Duration that JSON writes as "36s". It is also the value of a flag.
type Duration time.Duration

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(b []byte) error { return d.Set(string(b)) }

func (d Duration) String() string { return time.Duration(d).String() }

// Set implements pflag.Value.
func (d *Duration) Set(text string) error {
	v, err := time.ParseDuration(text)
	*d = Duration(v)
	return err
}

// Type implements pflag.Value.
func (*Duration) Type() string { return "duration" }
