package drift

import (
	"cmp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A NodeSetting holds what comparing the programs on the nodes has shown about a Setting, or about a file of which only
// the time of the edit is known.
type NodeSetting struct {
	Aspect Aspect
	// GoodFrom names the source for the operator: the nodes of the replicas, or one other source.
	GoodFrom []string
	// Theirs is set if the good value has a replica's own name or address in it, or a stand-in, and so is none for this instance.
	Theirs bool
	// Assumed is set if the good value is a default, and the cluster's configuration could not be read or does not cover it.
	Assumed bool
	// Healthy is the time of the last healthy run, if that had another value.
	Healthy time.Time
	// ChangedTogether is set if a previous state of this very file, from the record or a backup, had another value.
	// Reverting all such drifts of a file restores that state. A replica or kubeadm may be the Source, if it agrees.
	ChangedTogether bool
	// WasUsual is set if the last healthy run or a backup already had the present value.
	WasUsual bool
	// Unproven is set if nothing says that the edit of its file was of this setting.
	Unproven bool

	// Flag names the file, if the change is to its content.
	Flag string
	// Modified holds the mtime of the file on each of the nodes. A node is absent if that is unknown.
	Modified map[string]time.Time
	// Mounts are the volumeMounts that were added with a flag, which names a path in them.
	Mounts []string
	// Broken says what the setting refers to and is not there. It is then a fault, and not only a difference.
	Broken string
	// Needed is set if the functions that the setting serves cannot do without it, and no other flag has taken its place.
	Needed bool
	// Behind is the minor version of the binary, if the setting makes it emulate another.
	Behind int
	// Unit is the systemd service that has to be restarted for it, if that is known.
	Unit string
	// Loaded is set if the drift is dated by the start of the process that loaded it, and not by the edit.
	Loaded bool
	// Beside has the present values of the other settings of its aspect, on the first of the nodes.
	Beside setup.Values
	Fit    Fit
	// FollowsOtherEdit is set if its file seems to have been edited and loaded between the last healthy run and its last write.
	FollowsOtherEdit bool
	// List is set if only some entries of a list are to be taken back.
	List setup.ListRepair
	// Others are all drifts that the same comparison found. Some may have to be taken back together with this one.
	Others List
}

// The names in [NodeSetting.GoodFrom] that are no node and no backup.
const (
	Kubeadm     = "kubeadm"
	LastHealthy = "the last healthy run"
	UnitFile    = "its unit file"
	Upstream    = "default"
)

// A Fit says how a changed value goes with the others of its [setup.Group].
type Fit int

// The fits.
const (
	Fits      Fit = iota // the program is not known to reject the group's values
	Conflicts            // it rejects them, and this change may be the reason
	Bystander            // it rejects them, because of another change, or of a later one
)

// Program returns the program that has a setting on a node.
func (d Drift) Program() condition.Program { return cmp.Or(d.Programs...) }

// IsRoutine is [setup.IsRoutine].
func (d Drift) IsRoutine() bool {
	return d.Fit != Conflicts && setup.IsRoutine(d.Program(), d.Forward())
}

// Forward leads from the good value to the present one.
func (d Drift) Forward() setup.Change {
	return setup.Change{Setting: d.Setting, From: d.Good.Text, To: d.Present.Text}
}

// Back leads from the present value to the good one.
func (d Drift) Back() setup.Change {
	return setup.Change{Setting: d.Setting, From: d.Present.Text, To: d.Good.Text}
}

// ServerOf, followed by a flag, names the server of the kubeconfig in that flag. Its value is HOST:PORT.
const ServerOf = "the server of --"

// IsServer reports whether the drift is in the server of a kubeconfig.
func (d Drift) IsServer() bool { return d.Aspect == Files && strings.HasPrefix(d.Setting, ServerOf) }
