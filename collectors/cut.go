package collectors

// awaitsOnlyTheWindow reports whether the first sample is complete, and the window is still open.
func (c *Collection) awaitsOnlyTheWindow() bool { return c.awaited == 0 && !c.closed }

// dropWindow discards the open last looks, which have been cancelled, and leaves the collection as one with a window
// of 0 would be: each first scrape is the only one, and the other last looks are still to be taken.
func (c *Collection) dropWindow(s *Snapshot, open int) {
	for range open {
		<-c.done
		c.progress(1, 0)
	}
	c.forgetLast()
	s.Window, c.blind = 0, nil
	for _, p := range c.late {
		p.again, p.open = false, 0
		for _, t := range p.job.tasks() {
			for i, r := range t.requests {
				if r.Sample != First || !isCompared(r) {
					continue
				}
				only := *c.kept[r.Key()]
				only.req.Sample = Last
				c.kept[only.req.Key()], t.answers[i] = &only, Answered{Gap: notYet}
			}
		}
	}
}
