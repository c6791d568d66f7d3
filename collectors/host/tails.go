package host

import (
	"time"

	"github.com/ktriage/ktriage/collectors/lastwords"
)

// Tails are the last lines that each component wrote.
type Tails struct {
	Logs   []Tail   `json:"logs,omitempty"`
	Missed []Missed `json:"missed,omitempty"`
}

// A Tail is the end of a component's log.
type Tail struct {
	Role Role `json:"role"`
	Runs int  `json:"runs,omitempty"` // how often the container was started, as its log's name tells
	// Unit is the service whose journal this is, if it is a container runtime's, or that of a kubelet that does not run.
	Unit *Unit `json:"unit,omitempty"`
	// Times has the journal's time of each line, or is empty.
	Times []time.Time `json:"-"`
	lastwords.Tail
}

// Of returns the end of the log of a role.
func (t Tails) Of(r Role) (Tail, bool) {
	for _, x := range t.Logs {
		if x.Role == r {
			return x, true
		}
	}
	return Tail{}, false
}

// Ends is what each wrote last.
var Ends = fact[Tails]("host.logs", "the last lines of each component's log on the node", TailsURL)

// KubeletLog is What of the kubelet's log, if it was missed.
const KubeletLog = "the kubelet's log"
