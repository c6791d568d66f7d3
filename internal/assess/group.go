package assess

import "time"

// Group joins short episodes at the longest pause that leaves a recurrence. Twelve bad spells of
// two minutes are twelve episodes, however many stalls each has; three stalls in one spell are three.
func Group(episodes []Episode) []Episode {
	for _, pause := range []time.Duration{10 * time.Minute, time.Minute} {
		var out []Episode
		for _, e := range episodes {
			n := len(out) - 1
			if n < 0 || e.Approximate || out[n].Approximate || e.First.Sub(out[n].Last) >= pause {
				out = append(out, e)
			} else if e.Last.After(out[n].Last) {
				out[n].Last = e.Last
			}
		}
		if len(out) >= Recurrent {
			return out
		}
	}
	return episodes
}
