// Package lookup finds checks by word, metric, error message or alert name.
package lookup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/config/permissions"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Scores by where a query matches.
const (
	inPage  = 1
	inTitle = 4
	inID    = 8
	exact   = 1000 // an alert's name, or an error message that the check recognizes
)

// Search returns the checks that match a query, the best first.
func Search(all []*checks.Check, query string) []*checks.Check {
	if IsSchedulingFailure(query) {
		return ranked(all, map[checks.ID]int{pods.Unschedulable.ID: exact})
	}
	score := map[checks.ID]int{}
	if a, ok := FindAlert(query); ok {
		for i, id := range a.Checks {
			score[id] = exact - i
		}
		return ranked(all, score)
	}
	if m := metricName().FindStringSubmatch(query); m != nil {
		query = m[1]
		scoreMetric(all, query, score)
	}
	words := strings.Fields(strings.ToLower(query))
	if r, ok := interpret.Message("", redact.Quote(query)); ok && r.Entry.Check != nil {
		score[checks.ID(r.Entry.Check.ID)] = inPage
		if len(words) > 2 { // fewer are more likely search terms than a message
			score[checks.ID(r.Entry.Check.ID)] = exact
		}
	}
	for _, c := range all {
		score[c.ID] += scoreWords(c, words)
	}
	return ranked(all, score)
}

// metricName matches a series and captures its family.
var metricName = lazyregexp.New(`^([a-z]+_\w+?)(?:_bucket|_sum|_count)?(?:\{.*)?$`)

var nodeTally = lazyregexp.New(`\b0/\d+ nodes are available`)

// IsSchedulingFailure reports whether a query has the scheduler's tally of nodes, which is parsed apart from the error catalogue.
func IsSchedulingFailure(query string) bool { return nodeTally().MatchString(query) }

// scoreMetric finds the checks whose facts scrape a metric, whether or not their pages name it.
func scoreMetric(all []*checks.Check, family string, score map[checks.ID]int) {
	walk := permissions.NewWalk(checks.Facts(all))
	for _, c := range all {
		for _, r := range walk.Requests(c.Needs) {
			for _, w := range r.Want {
				if strings.HasPrefix(w.Name, family) {
					score[c.ID] = inPage
				}
			}
		}
	}
}

// scoreWords is 0 unless the check has every word.
func scoreWords(c *checks.Check, words []string) int {
	title := strings.ToLower(c.Title + " " + string(c.Component) + " " + strings.Join(AlertsOf(c.ID), " "))
	page := strings.ToLower(strings.Join(strings.Fields(c.Doc), " "))
	score := 0
	for _, w := range words {
		switch {
		case hasWord(string(c.ID), w):
			score += inID
		case hasWord(title, w):
			score += inTitle
		case !hasWord(page, w):
			return 0
		}
		if hasWord(page, w) {
			score += inPage
		}
	}
	phrase := strings.Contains(page, strings.Join(words, " ")) || strings.Contains(string(c.ID), strings.Join(words, "-"))
	if len(words) > 1 && phrase {
		score += inID
	}
	return score
}

// hasWord reports whether a word of text starts with w: "oom" finds "oomkilled" but not "room".
func hasWord(text, w string) bool {
	for from := 0; ; from++ {
		i := strings.Index(text[from:], w)
		if i < 0 {
			return false
		}
		if from += i; from == 0 || text[from-1] < 'a' || text[from-1] > 'z' {
			return true
		}
	}
}

func ranked(all []*checks.Check, score map[checks.ID]int) []*checks.Check {
	out := slices.DeleteFunc(slices.Clone(all), func(c *checks.Check) bool { return score[c.ID] == 0 })
	slices.SortStableFunc(out, func(a, b *checks.Check) int { return cmp.Compare(score[b.ID], score[a.ID]) })
	return out
}
