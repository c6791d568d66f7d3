package effect

// A When is the condition under which a remedy helps. A report drops the remedy if the run shows that the condition
// is false, and states the condition in the title if the run cannot tell. The zero value always holds.
type When string

// The conditions.
const (
	QuorumHolds  When = "quorum-holds"
	TimedOut     When = "timed-out"
	Unauthorized When = "unauthorized"
	Forbidden    When = "forbidden"
	DiskSound    When = "disk-sound"
	// ServersHaveRoom is the condition of a remedy that lets a client send more requests.
	ServersHaveRoom When = "servers-have-room"
	// StoppableJob is the condition for stopping a systemd service. ktriage fix unit checks it before it stops one.
	StoppableJob When = "stoppable-job"
	// RoomForQuota is the condition for a higher etcd quota. ktriage fix manifest checks it on each member's node.
	RoomForQuota When = "room-for-quota"
	// Fragmented is the condition of a defragmentation. The recipe skips each member that has little free space.
	Fragmented When = "fragmented"
	// PodCIDRsFit is the condition of an edit that sets --cluster-cidr.
	PodCIDRsFit When = "pod-cidrs-fit"
	// OwnCertExpired is the condition for renewing the certificates of an API server that cannot connect to etcd.
	OwnCertExpired When = "own-cert-expired"
	// HolderIdle is the condition for taking a Lease from a holder that is not a known replica.
	HolderIdle When = "holder-idle"

	// These are the conditions of a revert that loses nothing and weakens no protection.
	// They hold if the change has stopped its component or a function of the cluster.
	SettingByMistake  When = "setting-by-mistake"
	ChangeByMistake   When = "change-by-mistake"
	DeletionByMistake When = "deletion-by-mistake"
)

var clauses = map[When]string{
	QuorumHolds:  "the other members have quorum",
	TimedOut:     "the call times out",
	Unauthorized: "requests get 401",
	Forbidden:    "requests get 403",
	DiskSound:    "there were no disk or file system errors since the node booted",

	ServersHaveRoom: "the API server and etcd can take more requests",
	StoppableJob:    "a timer starts it and the cluster does not depend on it",
	RoomForQuota:    "each member's disk has room for the database to grow to the new quota",
	Fragmented:      "much of the database is free space",
	PodCIDRsFit:     "a node has a pod CIDR outside the new range",
	OwnCertExpired:  "one of the API server's certificates has expired",
	HolderIdle:      "the holder still runs elsewhere, and is meant to renew it so rarely",

	SettingByMistake:  "the setting was changed on purpose",
	ChangeByMistake:   "the change was made on purpose",
	DeletionByMistake: "the object was deleted on purpose",
}

// AsksIntent reports whether the condition is that a change was a mistake.
func (w When) AsksIntent() bool {
	return w == SettingByMistake || w == ChangeByMistake || w == DeletionByMistake
}

// IsUnless reports whether the condition's clause describes the case in which the remedy is wrong.
func (w When) IsUnless() bool { return w.AsksIntent() || w == PodCIDRsFit || w == HolderIdle }

// Valid reports whether w is one of the conditions.
func (w When) Valid() bool { return clauses[w] != "" }

// Clause returns the condition as it follows "if", or "unless" if [When.IsUnless] says so.
func (w When) Clause() string { return clauses[w] }
