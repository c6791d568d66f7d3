package condition

import "time"

// A Phase says whether a condition is still happening. Reports show its value as "state".
type Phase string

// The phases.
const (
	PhaseOngoing   Phase = "ongoing"   // the present state shows it, or it lasts to the end of its source
	PhaseRecurring Phase = "recurring" // it keeps coming back, and nothing shows a repair
	PhaseUndated   Phase = "undated"   // its source has no times
	PhaseEnded     Phase = "ended"
)

// A Course is a condition's phase and the evidence for it. The zero value stands
// for a measurement of the present state, which is ongoing.
type Course struct {
	Phase       Phase
	Reason      string
	First, Last time.Time // when it was seen, over all episodes; zero if unknown
	Episodes    int
	Dormant     bool // it is recurring, and between two episodes
}

// Over reports whether the latest episode is over: the trouble has ended or is dormant.
func (o Observation) Over() bool { return o.Ended() || o.Course.Dormant }

// Ended reports whether the observation is about trouble that is over.
func (o Observation) Ended() bool { return o.Course.Phase == PhaseEnded }

// ShowsLostQuorum reports whether etcd itself was seen to lack its quorum. A message in a log may be older.
func (o Observation) ShowsLostQuorum() bool {
	return !o.Logged && (o.Kind == QuorumLost || o.Blames == QuorumLost)
}
