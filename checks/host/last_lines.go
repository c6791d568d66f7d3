package host

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// downReason returns the best explanation of why a component is not running. Its own
// log comes before the kubelet's, unless that log is of a pod that has been replaced.
func downReason(x program.Program, ends host.Tails, last program.Exit) reason.Reason {
	r := x.Role
	tail, _ := x.Log()
	tail.Lines = x.Output(tail)
	kubelet, _ := ends.Of(host.Kubelet)
	own, start := reason.Exit(r, strconv.Itoa(last.Code), tail.Lines), startError(r, kubelet)
	replaced := strings.Contains(start, "podUID=") && !strings.Contains(start, podUID(tail.Path))
	switch {
	case own.IsKnown() && !replaced:
		return own
	case last.Message != "" && !replaced:
		return interpretOrQuote("the container runtime", last.Message)
	case start != "":
		return interpretOrQuote("kubelet", start)
	case len(tail.Lines) > 0:
		return lastLine(tail.Lines)
	}
	return reason.Reason{}
}

// startError returns the kubelet's latest error in starting a component, or "" if the
// container did start.
func startError(r host.Role, kubelet host.Tail) string {
	for _, line := range slices.Backward(kubelet.Lines) {
		namesPod := strings.Contains(line, "kube-system/"+string(r)+"-") || strings.Contains(line, `"`+string(r)+"-")
		if namesPod && interpret.PodNotStarted.In(line) {
			if interpret.CrashLoop.In(line) {
				return ""
			}
			return line
		}
	}
	return ""
}

// interpretOrQuote explains a component by the message of the program that should start it.
func interpretOrQuote(writer, message string) reason.Reason {
	r := reason.Logged(condition.Kubelet, message)
	if !r.IsKnown() {
		r.Quote = quoteLine(message)
	}
	r.Quote.Writer = writer
	return r
}

// lastLine quotes the end of a log that has no known error. A stack trace or a usage text can follow the line that says why.
func lastLine(lines []string) reason.Reason {
	if fatal := (lastwords.Tail{Lines: lines}).Died(); fatal != "" {
		return reason.Reason{Quote: reason.Verbatim(fatal)}
	}
	return reason.Reason{Quote: quoteLine(lines[len(lines)-1]), Caveat: "the quoted line is only the last one in the log, and may not be the cause"}
}

func quoteLine(text string) checks.Quote {
	line := logline.Parse(text)
	return reason.Verbatim(line.Message())
}

const maxOneLine = 200

func oneLine(s string) string { return collectors.OneLine(s, maxOneLine) }
