package budget

import "slices"

// HasKernelRTT reports whether a kernel measured one of the slowest links.
func (e Etcd) HasKernelRTT() bool {
	slow, _ := e.SlowLinks()
	return slices.ContainsFunc(slow, func(l Link) bool { return l.Source == Kernel })
}

// SlowLinks returns the links that take at least half as long as the slowest, and the member that they and no others share.
// That is "" if there is none.
func (e Etcd) SlowLinks() (slow []Link, shared string) {
	worst := 0.0
	for _, l := range e.Links {
		worst = max(worst, l.RTT)
	}
	slowOf, fastOf := map[string]int{}, map[string]int{}
	for _, l := range e.Links {
		count := fastOf
		if l.RTT >= worst/2 {
			count, slow = slowOf, append(slow, l)
		}
		count[l.Ends[0]]++
		count[l.Ends[1]]++
	}
	candidates := slices.DeleteFunc(slices.Clone(e.Members), func(m Member) bool { return slowOf[m.Name] < len(slow) || fastOf[m.Name] > 0 })
	if len(candidates) != 1 {
		return slow, ""
	}
	return slow, candidates[0].Name
}

// SlowEnds returns the members at which the delay of the links arises. With two other members, a member's own delay is half
// of what the way through it adds to their direct link. Without two, it is that of its slowest link.
func (e Etcd) SlowEnds() (members []string) {
	if _, shared := e.SlowLinks(); shared != "" && len(e.Links) < len(e.Members) { // too few links to form a triangle
		return []string{shared}
	}
	own, worst := map[string]float64{}, 0.0
	for _, m := range e.Members {
		var detours, direct []float64
		for _, l := range e.Links {
			first, second := e.Link(m.Name, l.Ends[0]).RTT, e.Link(m.Name, l.Ends[1]).RTT
			if slices.Contains(l.Ends[:], m.Name) {
				direct = append(direct, l.RTT)
			} else if first > 0 && second > 0 {
				detours = append(detours, (first+second-l.RTT)/2)
			}
		}
		if len(detours) > 0 {
			own[m.Name] = slices.Min(detours)
		} else if len(direct) > 0 {
			own[m.Name] = slices.Max(direct)
		}
		worst = max(worst, own[m.Name])
	}
	for _, m := range e.Members {
		if worst > 0 && own[m.Name] >= worst/3 {
			members = append(members, m.Name)
		}
	}
	return members
}
