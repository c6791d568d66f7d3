package evidence

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// maxSections bounds the logs that one file is split into. The rest stay one log.
const maxSections = 10_000

var (
	// Of minikube logs, head and tail; and of kubectl cluster-info dump.
	sectionHeader = lazyregexp.New(`^(?:\* )?==> (.{1,300}) <==$|^==== START logs for container (\S+) of pod (\S+) ====$`)
	// A row of talosctl service, which lists the newest event first.
	serviceEvent = lazyregexp.New(`^(EVENTS\s+)?\[[A-Z]\w+\]: .* \(\S+ ago\)$`)
)

// startSection begins a new log if the line is the header of one, and reports whether it is.
func (f *textFile) startSection(text string) bool {
	if !strings.HasSuffix(text, "==") || len(f.sections) == maxSections {
		return false
	}
	m := sectionHeader().FindStringSubmatch(text)
	if m == nil {
		return false
	}
	f.flushOrder()
	if l := f.log.Log(); l.Lines > 0 {
		f.sections = append(f.sections, l)
	}
	title := m[1]
	if title == "" {
		title = "pods/" + m[3] + "/" + m[2]
	}
	f.log = f.log.Next(strings.Clone(title))
	return true
}

// superseded reports whether a line is an older event of a service whose newest one was read.
func (f *textFile) superseded(text string) bool {
	if !strings.HasSuffix(text, " ago)") {
		f.inEvents = false
		return false
	}
	m := serviceEvent().FindStringSubmatch(text)
	older := f.inEvents && m != nil && m[1] == ""
	f.inEvents = m != nil && (f.inEvents || m[1] != "")
	return older
}
