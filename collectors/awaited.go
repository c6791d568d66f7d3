package collectors

// IsDeferred reports whether the run may end without the answer. See [Request.Awaited].
func (r Request) IsDeferred() bool { return r.Awaited != nil && !isClosed(r.Awaited) }

// A precedence tells the requests of the awaited facts from the others. A nil one defers nothing.
type precedence struct {
	awaited map[string]bool          // by the name of a fact
	keys    map[string][]string      // of the requests so far, by the name of their fact
	signals map[string]chan struct{} // by key, since requests with one key wait for each other
}

func newPrecedence(ahead []Any) *precedence {
	if len(ahead) == 0 {
		return nil
	}
	p := &precedence{map[string]bool{}, map[string][]string{}, map[string]chan struct{}{}}
	p.await(ahead)
	return p
}

// signal returns the [Request.Awaited] of a fact's request.
func (p *precedence) signal(f Any, r Request) <-chan struct{} {
	if p == nil {
		return nil
	}
	key := r.Key()
	if p.signals[key] == nil {
		p.signals[key] = make(chan struct{})
	}
	p.keys[f.Name()] = append(p.keys[f.Name()], key)
	if p.awaited[f.Name()] {
		p.release(key)
	}
	return p.signals[key]
}

// await stops deferring the facts and all that they need.
func (p *precedence) await(facts []Any) {
	for _, f := range facts {
		if p == nil || p.awaited[f.Name()] {
			continue
		}
		p.awaited[f.Name()] = true
		for _, key := range p.keys[f.Name()] {
			p.release(key)
		}
		p.await(f.Requires())
	}
}

func (p *precedence) release(key string) {
	if !isClosed(p.signals[key]) {
		close(p.signals[key])
	}
}

func isClosed(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	default:
		return false
	}
}
