package report

import "strings"

// pastTense has the verbs of summaries that are never nouns there.
var pastTense = func() map[string]string {
	m := map[string]string{}
	for pair := range strings.FieldsSeq(`is:was are:were has:had have:had does:did do:did cannot:could_not can:could
		keeps:kept keep:kept fails:failed fail:failed rejects:rejected reject:rejected blocks:blocked needs:needed uses:used
		requires:required refuses:refused lacks:lacked hangs:hung exists:existed denies:denied exits:exited matches:matched
		throttles:throttled starts:started refers:referred drops:dropped continues:continued answers:answered waits:waited
		takes:took supports:supported stays:stayed serves:served sends:sent sees:saw runs:ran responds:responded
		listens:listened kills:killed ignores:ignored holds:held grows:grew forbids:forbade falls:fell differs:differed
		depends:depended connects:connected breaks:broke belongs:belonged`) {
		present, past, _ := strings.Cut(pair, ":")
		m[present] = strings.ReplaceAll(past, "_", " ")
	}
	return m
}()

// PastSummary returns the summary in the past tense.
func (p Problem) PastSummary() string { return inPast(p.Summary) }

// inPast puts a summary into the past tense. From the first quotation on, it is the cluster's text and stays.
func inPast(summary string) string {
	own, quoted, found := strings.Cut(summary, `"`)
	own = strings.NewReplacer(" time out", " timed out", " times out", " timed out").Replace(own)
	words := strings.Split(own, " ")
	for i, w := range words {
		verb := strings.TrimRight(w, ",:;")
		infinitive := i > 0 && strings.Contains(" to not may ", " "+words[i-1]+" ") || i > 0 && strings.HasSuffix(words[i-1], " not")
		if past := pastTense[verb]; past != "" && !infinitive {
			words[i] = past + w[len(verb):]
		}
	}
	if own = strings.Join(words, " "); found {
		return own + `"` + quoted
	}
	return own
}
