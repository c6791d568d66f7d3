package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	kind "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// maxFailedCommands bounds what a session remembers.
const maxFailedCommands = 100

// A session follows the commands of a terminal record, to tell a user's mistakes from the cluster's errors.
type session struct {
	current  commandRun
	failed   []commandRun
	apiWorks bool // the last kubectl get or describe succeeded
}

type commandRun struct {
	place   string   // the host and the cluster
	text    string   // as typed
	request []string // the result of requestOf
	isQuery bool     // it is kubectl get or describe

	first, last int    // the lines of its output
	printed     bool   // any line or document
	failure     string // its first error
	apiWorked   bool   // just before it
	corrected   bool   // a later command that asks for the same succeeded
}

func (s *session) startCommand(c segment.Command) {
	// A paste may leave out the output of a command. All that a shell in a pod prints is its prompt.
	s.current.printed = s.current.printed || slices.Contains(s.current.request, "exec")
	s.endCommand()
	text := strings.Clone(c.Text)
	s.current = commandRun{place: c.Host + "\x00" + c.Cluster, text: text, request: requestOf(text), isQuery: c.Resource != "", apiWorked: s.apiWorks}
}

func (s *session) addDocument() { s.current.printed = true }

func (s *session) addLine(l *logline.Line) {
	run := &s.current
	run.printed, run.first, run.last = true, cmp.Or(run.first, l.Number), l.Number
	if l.Level >= logline.Error && run.failure == "" {
		run.failure = strings.Clone(l.Text)
	}
}

func (s *session) endCommand() {
	run := s.current
	s.current = commandRun{}
	if run.isQuery && run.printed {
		s.apiWorks = run.failure == ""
	}
	switch {
	case len(run.request) == 0:
	case run.failure != "":
		if len(s.failed) < maxFailedCommands {
			s.failed = append(s.failed, run)
		}
	case run.printed:
		for i := range s.failed {
			s.failed[i].corrected = s.failed[i].corrected || run.corrects(s.failed[i])
		}
	}
}

// requestOf reduces a command to what it asks for, without wrappers, options and paths: "sudo k3s crictl ps -a" is "crictl ps".
func requestOf(command string) []string {
	words := slices.DeleteFunc(strings.Fields(command), func(w string) bool { return w[0] == '-' || strings.Contains(w, "=") })
	for len(words) > 1 && slices.Contains([]string{"sudo", "k3s", "k0s", "microk8s", "minikube"}, words[0]) {
		words = words[1:]
	}
	for i := range words {
		words[i] = path.Base(words[i])
	}
	return words
}

// corrects reports whether a command asks for all that an earlier one did. It may add words, such as a namespace, or correct a typo.
func (run commandRun) corrects(earlier commandRun) bool {
	isMissing := func(word string) bool {
		return !slices.ContainsFunc(run.request, func(w string) bool { return w == word || isTypoOf(word, w) })
	}
	addsFilter := slices.Contains(run.request, "|") && !slices.Contains(earlier.request, "|") // which may only hide the error
	return run.place == earlier.place && !addsFilter && !slices.ContainsFunc(earlier.request, isMissing)
}

// isTypoOf reports whether two words differ in one letter. Names such as web-1 and web-2 are no words.
func isTypoOf(a, b string) bool {
	const letters, shortest = "abcdefghijklmnopqrstuvwxyz", 4
	if strings.Trim(a+b, letters) != "" || max(len(a), len(b)) < shortest {
		return false
	}
	return spelling.Distance(a, b) <= 1
}

// rejectedWord matches how cobra and pflag reject a word of the command line.
var rejectedWord = lazyregexp.New(`^[Ee]rror: (?:unknown (?:shorthand )?flag:|unknown command|flag needs an argument:) (?:'.' in )?"?([^\s"]+)`)

// clients are the programs that only send requests. A flag that another program rejects may be in its configuration too.
var clients = []string{"kubectl", "k", "oc", "etcdctl", "etcdutl", "crictl", "helm"}

// isMistyped reports whether a client rejected its own command line.
func (run commandRun) isMistyped() bool {
	m := rejectedWord().FindStringSubmatch(run.failure)
	return m != nil && slices.Contains(clients, run.request[0]) && strings.Contains(run.text, " "+m[1])
}

// excuse says why the errors of a command are not the cluster's, or returns "". A known error may be intermittent, and stays.
func (run commandRun) excuse(h *logs.Hit, all []logs.Hit) string {
	failsHandshake := func(h logs.Hit) bool { return run.wrote(h) && conditionOf(h) == kind.TLSFailing }
	isUnknownType := conditionOf(*h) == kind.APIRemoved && interpret.ByKubectl(h.Sample)
	switch {
	case run.isMistyped():
		return "the command was mistyped"
	case run.corrected && (h.Entry == "unclassified-error" || isUnknownType):
		return "the command succeeded later, as it was or with a correction"
	case run.request[0] == "etcdctl" && run.apiWorked && slices.ContainsFunc(all, failsHandshake):
		return "the API server could read from etcd, so the error concerns the TLS options of this command"
	}
	return ""
}

func (run commandRun) wrote(h logs.Hit) bool { return run.first <= h.Line && h.Line <= run.last }

func conditionOf(h logs.Hit) kind.Kind {
	if e := interpret.Lookup(h.Entry); e != nil {
		return e.Condition
	}
	return ""
}

// markMistakes marks the errors that are about a user's command. An error that several commands printed needs an excuse for each.
func (s *session) markMistakes(l *logs.Log) {
	for i := range l.Hits {
		h := &l.Hits[i]
		n := slices.IndexFunc(s.failed, func(run commandRun) bool { return run.wrote(*h) })
		if n < 0 {
			continue
		}
		excused := 0
		for _, run := range s.failed[n:] {
			if run.failure == s.failed[n].failure && run.excuse(h, l.Hits) != "" {
				excused++
			}
		}
		if excused >= h.Count {
			h.Incidental = s.failed[n].excuse(h, l.Hits)
		}
	}
}
