package interpret

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// exitMessages are logged at error level just before a process exits.
var exitMessages = needle.All(
	`"command failed"`, `"Failed to run kubelet"`, `"Failed to start ContainerManager"`, "Shutdown request received: ",
	"failed to run Kubelet: ", `"Error starting controllers"`, `"Error building controller context"`, `"Leaderelection lost"`,
	`"leaderelection lost"`, `"Error building controllers"`,
)

// normalStop is the error with which a scheduler without leader election exits when it is told to stop.
var normalStop = needle.New("finished without leader elect")

// fatalAsPanic matches a fatal klog line that k3s has turned into a panic.
var fatalAsPanic = lazyregexp.New(`Observed a panic: F\d{4} `)

// IsFatal reports whether a process exits with a failure after writing the line.
func IsFatal(by Emitter, l *logline.Line) bool {
	switch l.Level {
	case logline.Fatal:
		return !normalStop.In(l.Text)
	case logline.Info:
		return false
	case logline.Warning:
		return strings.Contains(l.Text, `"failed to verify flags"`) // etcd exits next
	}
	exits := (by.Daemon() && isCommandError(l) && !ByKubectl(l.Text)) ||
		strings.HasPrefix(l.Text, "exec /") ||
		needle.Any(exitMessages, l.Text) ||
		(l.Format == logline.Klog && fatalAsPanic().MatchString(l.Text))
	return exits && !normalStop.In(l.Text)
}

var failureWord = &pattern{source: `fail|error|unable|cannot|can't|could not|couldn't|not ready|timed out|killed|` +
	`invalid|unknown|no such|not found|denied`}

// ReportsFailure goes by a line's level, or by its words where it has no log header.
func ReportsFailure(l *logline.Line) bool {
	worded := l.Level == logline.NoLevel || l.Level == logline.Warning && EmitterOf(l) == Events
	return l.Level >= logline.Error || worded && failureWord.index(lowerASCII(l.Text)) != nil
}

// MayBeError reports whether a line is at least a warning, or has a word of failure at any level.
func MayBeError(l *logline.Line) bool {
	return l.Level >= logline.Warning || failureWord.index(lowerASCII(l.Text)) != nil
}

// SoundsLikeError reports whether a line of a log without levels, such as the kernel's or
// systemd's, has one of the plainest words of failure. It runs on every such line.
func SoundsLikeError(text string) bool {
	return hasWord(text, "ailed", 'f') || hasWord(text, "rror", 'e') || hasWord(text, "nable to", 'u')
}

// StartsLikeError reports whether a message opens with such a word. klog has no warning level for
// structured lines, so controllers log failures that they retry as information.
func StartsLikeError(message string) bool {
	message = strings.TrimLeft(message, ` "`)
	return (hasLowerPrefix(message, "error ") || hasLowerPrefix(message, "failed to ") || hasLowerPrefix(message, "unable to ")) &&
		!strings.Contains(message, "try again") // a conflict
}

// hasWord looks for a word in either case of its initial, but not as a key or a part of a name.
func hasWord(text, rest string, initial byte) bool {
	i := strings.Index(text, rest)
	if i < 1 || lowerByte(text[i-1]) != initial || i > 1 && text[i-2] != ' ' {
		return false
	}
	after := text[i+len(rest):]
	return after == "" || strings.IndexByte(" :,.", after[0]) >= 0
}

// persistentEvent is how often a warning Event recurs before it counts as a failure.
const persistentEvent = 10

func isFailureEvent(l *logline.Line) bool {
	return l.Format == logline.Event && l.Level >= logline.Warning &&
		(l.Count >= persistentEvent || failureWord.index(lowerASCII(l.Reason)) != nil)
}

// goLogTime matches a level before the time of Go's log package, as gRPC writes it.
var goLogTime = lazyregexp.New(`^\w+: \d{4}/\d\d/\d\d `)

// isCommandError reports whether the line is how a command reports its failure.
func isCommandError(l *logline.Line) bool {
	if l.Format != logline.Text || l.Level != logline.Error {
		return false
	}
	return hasLowerPrefix(l.Text, "error: ") && !goLogTime().MatchString(l.Text) || hasLowerPrefix(l.Text, "error from server")
}
