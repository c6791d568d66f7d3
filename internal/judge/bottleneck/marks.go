package bottleneck

import c "github.com/ktriage/ktriage/checks/condition"

// These attributes of a bottleneck decide its steps.
const (
	// NextLeader names the follower that would be a faster leader than the finding's member.
	NextLeader c.Key = "next-leader"
	// SlowLink marks the finding of a member whose network link is the bottleneck.
	SlowLink c.Flag = "slow-link"
	// DefragmentationOver marks a defragmentation that blocked requests during the run, and has finished.
	DefragmentationOver c.Flag = "defragmentation-over"
)
