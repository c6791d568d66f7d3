package phrase

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	passedCheck = lazyregexp.New(`\[\+\][\w./-]+ (?:excluded: )?ok(?:\\+n|\s)*`)
	// cutCheck is what remains of a check that passed, in a message that has lost its middle.
	cutCheck    = lazyregexp.New(`(?:\[\+?\]?[\w./-]* ?o?)?…(?:\+?\]?[\w./-]* )?ok\b(?:\\+n|\s)*`)
	traceHeader = lazyregexp.New(`(Trace\[\d+\]: "[^"]*")(.*?) (\(total time: [^)]+\)):?`)
	traceField  = lazyregexp.New(`[ ,](?:url|key|type|user-agent|client):[^ ,]+`)
)

// Essence removes the parts of a message that say nothing about the failure: the health checks that passed,
// and the parameters of a trace that name neither the object nor the client.
func Essence(message string) string {
	if strings.Contains(message, "[-]") {
		message = passedCheck().ReplaceAllString(message, "")
		message = cutCheck().ReplaceAllString(message, "")
	}
	if strings.Contains(message, "Trace[") {
		message = traceHeader().ReplaceAllStringFunc(message, briefTrace)
	}
	return message
}

func briefTrace(header string) string {
	parts := traceHeader().FindStringSubmatch(header)
	operation, fields, duration := parts[1], traceField().FindAllString(parts[2], -1), parts[3]
	for i, field := range fields {
		fields[i] = strings.TrimLeft(field, " ,")
	}
	return strings.Join(slices.Concat([]string{operation}, fields, []string{duration}), " ")
}
