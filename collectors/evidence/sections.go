package evidence

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

// maxSections bounds the logs that one file is split into. The rest stay one log.
const maxSections = 10_000

var (
	// Of minikube logs, head and tail; and of kubectl cluster-info dump.
	sectionHeader = lazyregexp.New(`^(?:\* )?==> (.{1,300}) <==$|^==== START logs for container (\S+) of pod (\S+) ====$`)
	// A row of talosctl service, which lists the newest event first.
	serviceEvent = lazyregexp.New(`^(EVENTS\s+)?\[[A-Z]\w+\]: .* \(\S+ ago\)$`)
)

// startSection begins a new log if the line is the header of one, and reports whether it is a header or a footer.
func (f *textFile) startSection(text string) bool {
	if strings.HasPrefix(text, "==== END logs for ") {
		return true
	}
	if !strings.HasSuffix(text, "==") || len(f.sections) == maxSections {
		return false
	}
	m := sectionHeader().FindStringSubmatch(text)
	if m == nil {
		return false
	}
	f.releasePaste()
	f.paste.first, f.paste.lastKlog = "", ""
	f.sorter.Flush()
	if l := f.endLog(); l.Lines > 0 {
		f.sections = append(f.sections, l)
	}
	title := m[1]
	if title == "" {
		title = "pods/" + m[3] + "/" + m[2]
		namespace, pod, _ := strings.Cut(strings.Clone(m[3]), "/")
		f.dumped = objectRef{podKind, namespace, pod}
		f.documents++ // even if the log is empty
	}
	f.section = strings.Clone(title)
	f.log = f.log.Next(f.section)
	return true
}

// A printedLog is the log that a command prints, as far as the command tells.
type printedLog struct{ cluster, machine, namespace, pod, program string }

// identified reports whether the command names the pod or the program whose log it prints.
func (p printedLog) identified() bool {
	return p.pod != "" || interpret.EmitterNamed(p.program).Daemon()
}

// prompt starts the output of a command. Outputs of one log, as with and without --previous, are sorted together.
func (f *textFile) prompt(c segment.Command) {
	f.releasePaste()
	f.session.startCommand(c)
	f.afterKtriage, f.inReport = runsKtriage(c), false
	f.host.prompt(c)
	printed := printedLog{strings.Clone(c.Cluster), f.host.machine, strings.Clone(c.Namespace), strings.Clone(c.LogOf), strings.Clone(c.Emitter)}
	if printed.identified() && printed == f.printed {
		f.sorter.StartOutput()
	} else {
		f.sorter.Flush()
	}
	f.printed = printed
	f.log.Prompt(logs.Container{Namespace: printed.namespace, Pod: printed.pod})
}

// addToLog receives the lines in the order of their times.
func (f *textFile) addToLog(l logline.Line) {
	f.tails.Add(f.printed.pod, &l)
	f.log.AddLine(l)
	f.noteSchedulerMessage(&l, f.log.Topics().Has(interpret.HasScheduling))
}

// endLog returns the log of the current section.
func (f *textFile) endLog() logs.Log {
	l := f.log.Log()
	if !l.Period {
		l.LastErrors = f.tails.LastErrors()
	}
	f.tails = logs.Tails{}
	return l
}

// reportsError reports whether text without log headers has a known error, or any error of a known pod.
func reportsError(l logs.Log) bool {
	return len(l.Hits) > 0 || slices.ContainsFunc(l.LastErrors, func(e logs.LastError) bool { return e.Writer != "" || l.Container.Known() })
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
