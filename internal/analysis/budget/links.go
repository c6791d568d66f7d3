package budget

import "slices"

// HasKernelRTT reports whether a kernel measured one of the slowest links.
func (e Etcd) HasKernelRTT() bool {
	return slices.ContainsFunc(e.SlowLinks(), func(l Link) bool { return l.Source == Kernel })
}

// SlowLinks returns the links that take at least half as long as the slowest.
func (e Etcd) SlowLinks() []Link {
	worst := 0.0
	for _, l := range e.Links {
		worst = max(worst, l.RTT)
	}
	return slices.DeleteFunc(slices.Clone(e.Links), func(l Link) bool { return l.RTT < worst/2 })
}

// SlowEnds returns the members at which the delay of the links arises.
func (e Etcd) SlowEnds() (members []string) {
	slow := e.SlowLinks()
	if len(slow) == 0 {
		return nil
	}
	own, worst := map[string]float64{}, 0.0
	for _, m := range e.Members {
		own[m.Name] = e.ownDelay(m.Name)
		worst = max(worst, own[m.Name])
	}
	if worst < slow[0].RTT/4 { // no member's own delay accounts for the slow links
		return e.sharedEnds(slow)
	}
	for _, m := range e.Members {
		if own[m.Name] >= worst/3 {
			members = append(members, m.Name)
		}
	}
	return members
}

// sharedEnds returns the members that are an end of every slow link. One without a fast link stands alone.
func (e Etcd) sharedEnds(slow []Link) []string {
	var shared, withoutFastLink []string
	for _, m := range e.Members {
		if slices.ContainsFunc(slow, func(l Link) bool { return !l.Has(m.Name) }) {
			continue
		}
		shared = append(shared, m.Name)
		if !slices.ContainsFunc(e.Links, func(l Link) bool { return l.Has(m.Name) && !slices.Contains(slow, l) }) {
			withoutFastLink = append(withoutFastLink, m.Name)
		}
	}
	if len(withoutFastLink) > 0 {
		return withoutFastLink
	}
	return shared
}

// ownDelay is half of what the way through a member adds to the direct link of two others, at least. It is 0 if no such
// triangle was measured.
func (e Etcd) ownDelay(member string) float64 {
	var detours []float64
	for _, l := range e.Links {
		first, second := e.Link(member, l.Ends[0]).RTT, e.Link(member, l.Ends[1]).RTT
		if first > 0 && second > 0 {
			detours = append(detours, (first+second-l.RTT)/2)
		}
	}
	if len(detours) == 0 {
		return 0
	}
	return slices.Min(detours)
}

// Has reports whether a member is one of the link's ends.
func (l Link) Has(member string) bool { return l.Ends[0] == member || l.Ends[1] == member }
