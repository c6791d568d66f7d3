package collectors

import "maps"

// next waits for an exchange to be answered, and serves previews meanwhile. Once cut is closed, it returns nil.
func (c *Collection) next(s *Snapshot, cut <-chan struct{}) *exchange {
	for !isClosed(cut) {
		select {
		case <-cut:
		case e := <-c.done:
			return e
		case <-c.o.PreviewAt:
			c.preview(s, c.o.Preview)
		}
	}
	return nil
}

// preview passes the facts that are known so far to a function. Facts over
// the window are read from their first sample. Their values may share memory
// with a Folder, so no object is folded until the call returns.
func (c *Collection) preview(s *Snapshot, show func(*Snapshot)) {
	c.folding.Lock()
	defer c.folding.Unlock()
	early := &Snapshot{At: s.At, answers: maps.Clone(s.answers)}
	for _, p := range c.late {
		early.answers[p.fact.Name()] = p.job.finish(early.only(p.needs))
	}
	show(early)
}
