package lookup

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
)

// IsStrongMatch reports whether a result of Search is about the query. A page that has the query's words in
// unrelated sentences is not.
func IsStrongMatch(c *checks.Check, query string) bool {
	if IsSchedulingFailure(query) || metricName().MatchString(query) {
		return true
	}
	name := strings.ToLower(string(c.ID) + " " + c.Title)
	return !slices.ContainsFunc(strings.Fields(strings.ToLower(query)), func(word string) bool { return !hasWord(name, word) })
}

var fillerWords = strings.Fields("a an and are be can cannot do does for has have in is it my no not of on the to why with")

// Candidates returns the checks that a description may mean, the best first. Unlike Search, it ignores filler words
// and endings, and a check may lack some of the words. It includes every result of Search.
func Candidates(all []*checks.Check, query string) []*checks.Check {
	found, words := Search(all, query), strings.Fields(strings.ToLower(query))
	if len(words) < 2 {
		return found
	}
	var stems []string
	for _, word := range words {
		if word = strings.TrimRight(word, ".,?!"); word != "" && !slices.Contains(fillerWords, word) {
			stems = append(stems, stem(word))
		}
	}
	score := map[checks.ID]int{}
	for _, c := range all {
		score[c.ID] = scoreMostWords(c, stems)
	}
	for _, c := range found {
		score[c.ID] += inPage
	}
	return ranked(all, score)
}

// scoreMostWords is 0 unless the check has more than half of the words. An ID may join words, as Kubernetes' reasons do.
func scoreMostWords(c *checks.Check, words []string) (score int) {
	matched := 0
	for _, word := range words {
		points := 0
		if strings.Contains(string(c.ID), word) {
			points += inID
		}
		if hasWord(strings.ToLower(c.Title), word) {
			points += inTitle
		}
		if hasWord(strings.ToLower(c.Doc), word) {
			points += inPage
		}
		score, matched = score+points, matched+min(points, 1)
	}
	if 2*matched <= len(words) {
		return 0
	}
	return score * matched
}

func stem(word string) string {
	const shortest = 3
	for _, ending := range []string{"ing", "es", "ed", "s"} {
		if rest, ok := strings.CutSuffix(word, ending); ok && len(rest) >= shortest {
			return rest
		}
	}
	return word
}
