package bottleneck

// These values are attached to a bottleneck, and decide its steps.
type (
	// NextLeader is the follower that would be a faster leader than the finding's member.
	NextLeader struct{ Member string }
	// SlowLink says that the network link of the finding's member is the bottleneck.
	SlowLink struct{}
	// DefragmentationOver says that a defragmentation blocked requests during the run, and has finished.
	DefragmentationOver struct{}
)
