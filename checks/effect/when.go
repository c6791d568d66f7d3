package effect

// A When is the condition under which a remedy helps. A report drops the remedy if the run shows that the condition
// is false, and states the condition in the title if the run cannot tell. The zero value always holds.
type When string

// The conditions.
const (
	QuorumHolds  When = "quorum-holds"
	QuorumGone   When = "quorum-gone"
	TimedOut     When = "timed-out"
	Unauthorized When = "unauthorized"
	Forbidden    When = "forbidden"
	DiskSound    When = "disk-sound"
	NodeGone     When = "node-gone"
)

var clauses = map[When]string{
	QuorumHolds:  "the other members have quorum",
	QuorumGone:   "no quorum of healthy members can be recovered",
	TimedOut:     "the call times out",
	Unauthorized: "requests get 401",
	Forbidden:    "requests get 403",
	NodeGone:     "its node is gone for good or will never join",
	DiskSound:    "there were no disk or file system errors since the node booted",
}

// Valid reports whether w is one of the conditions.
func (w When) Valid() bool { return clauses[w] != "" }

// Clause returns the condition as it follows "if".
func (w When) Clause() string { return clauses[w] }
