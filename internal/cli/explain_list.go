package cli

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// maxCandidates keeps the list within one screen.
const maxCandidates = 7

// topics are the words for which a command says more than a page.
var topics = []struct{ words, purpose, command string }{
	{"pending unschedulable failedscheduling", "See why your cluster's pods are Pending:", "pending"},
	{"cert certs certificate certificates x509", "See when your cluster's certificates expire:", "certs"},
	{"429 throttled throttling overload overloaded", "See which clients cause the load:", "load"},
}

// drawChecks draws checks with the healthy state that each verifies. The query may be empty.
func drawChecks(s *layout.Screen, program, query string, found []*checks.Check) {
	conclusion := "To read about one, run: " + program + " explain CHECK"
	if query != "" {
		conclusion = fmt.Sprintf("The best match for %q comes first", query)
	}
	s.Headline(layout.Strong, checks.Count(len(found), "check"), conclusion)
	drawCheckTable(s, found)
}

// drawCandidates draws the best of the checks that a query may mean, and what to run next.
func drawCandidates(s *layout.Screen, program, query string, found []*checks.Check) {
	shown := found[:min(len(found), maxCandidates)]
	s.Headline(layout.Unknown, "NO EXACT MATCH", fmt.Sprintf("These checks are the closest to %q", query))
	drawCheckTable(s, shown)
	purpose, command := "See which of them apply to your cluster:", "doctor"
	words := strings.FieldsFunc(strings.ToLower(query), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for _, topic := range slices.Backward(topics) {
		if slices.ContainsFunc(strings.Fields(topic.words), func(word string) bool { return slices.Contains(words, word) }) {
			purpose, command = topic.purpose, topic.command
		}
	}
	s.Row("Next", purpose)
	s.Command("", program+" "+command)
	s.Row("More", "Read about one with: "+program+" explain CHECK")
	if len(shown) < len(found) {
		s.Row("", "List all that mention a word with: "+program+" checks WORD")
	}
}

func drawCheckTable(s *layout.Screen, found []*checks.Check) {
	t := layout.Table{Title: "Check", Headings: []string{"passes when"}, Prose: true}
	for _, c := range found {
		t.Add(string(c.ID), c.Title)
	}
	s.Gap()
	s.Table(t)
	s.Gap()
}
