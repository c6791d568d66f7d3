package timeline

import "time"

// Group joins short episodes at the longest pause that leaves a rhythm, or else a recurrence. Twelve bad spells of
// two minutes are twelve episodes, however many stalls each has; three stalls in one spell are three.
func Group(episodes []Episode) []Episode {
	coarse, fine := joinWithin(episodes, 10*time.Minute), joinWithin(episodes, time.Minute)
	switch {
	case len(fine) < Recurrent:
		return episodes
	case len(coarse) < Recurrent, len(fine) > len(coarse) && !PatternOf(coarse, 0).Regular && PatternOf(fine, 0).Regular:
		return fine
	}
	return coarse
}

func joinWithin(episodes []Episode, pause time.Duration) (out []Episode) {
	for _, e := range episodes {
		n := len(out) - 1
		if n < 0 || e.Approximate || out[n].Approximate || e.First.Sub(out[n].Last) >= pause {
			out = append(out, e)
		} else if e.Last.After(out[n].Last) {
			out[n].Last = e.Last
		}
	}
	return out
}
