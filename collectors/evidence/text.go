package evidence

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/logsort"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

const (
	maxLog      = 4 << 30   // ends a text that was packed to unpack for ever
	maxRetained = 256 << 10 // of a document, to search it if it cannot be parsed
	maxNotes    = 3         // parts of one file that are listed as skipped
)

var (
	errNotRecognised = errors.New("no known format or error message")
	errNotText       = errors.New("it is not text")
	errUTF16         = errors.New("it has UTF-16 text without a byte order mark at its start: save all of it as UTF-8")
	errUnreadKind    = errors.New("no check reads objects of kind")
)

// A textFile is the state of reading one file: its log, and what became of its documents.
type textFile struct {
	name       string
	turn       *turn
	log        *logs.Reader
	paste      paste // holds lines before the sorter
	sorter     logsort.Sorter
	session    session
	sections   []logs.Log   // the logs before it, in a file of several
	section    string       // the title of the current one
	inEvents   bool         // the last line was an event of a service
	salvage    *logs.Reader // lines of well-formed JSON or YAML of no known kind
	recognised bool         // it has log lines or a tool's output, not just prose
	firstLine  string       // of those that are in no document
	documents  int          // that were read
	sources    int          // documents that stand for a process, and so need a name
	tools      []string     // whose output it holds
	cluster    string       // the first that a kubectl command names
	notes      []error
	moreNotes  int
	retained   retained       // the start of the current document
	records    []logline.Line // of a log export, not yet sorted
	quoted     *message       // the scheduler's message, pasted without its event
	quotedAt   time.Time
	repeated   *body // the scrape that the next one repeats
	host       hostReader
	signs      signReader
	tails      logs.Tails
	printed    printedLog // by the last command
	dumped     objectRef  // the pod of the current section of a dump
	requests   []logRequest

	headlines    []int // the lines at which a pasted report starts
	afterKtriage bool  // the last command ran ktriage
	inReport     bool  // the lines are of a pasted report

	audit              *audit.Tally // shared by all files
	auditFrom, auditTo time.Time
	throttled          []logline.Line
	truncatedEvents    int
}

// readText runs an unpacked file through the input pipeline.
func (e *Evidence) readText(in *input, head []byte) error {
	if prefix, ok := segment.FindTimePrefix(head); ok {
		in = in.without(prefix)
		head, _ = in.head() // the scanner reports an error
	}
	text, converted := asJournal(in.in, head)
	switch {
	case converted:
		in.again = nil
	case len(head) < headSize && len(bytes.TrimSpace(head)) == 0:
		return errors.New("it is empty")
	case isEncrypted(head):
		return errEncrypted
	case isBinary(head) && isUTF16(head):
		return errUTF16
	case isBinary(head):
		return errNotText
	case isOwnOutput(head):
		return errOwnOutput
	}
	f := &textFile{name: in.name, turn: in.turn, log: e.newLog(in.name), audit: &e.audit, headlines: pastedHeadlines(head)}
	f.sorter.Emit = f.addToLog
	f.signs.signs, f.host.signs = &e.signs, &e.signs
	e.signs.count(func(t *distro.Tally) { t.File(f.name) })
	defer f.signs.flush()
	limit := &io.LimitedReader{R: io.TeeReader(text, io.MultiWriter(&f.signs, f.turn)), N: maxLog}
	s := segment.NewScanner(limit, f.add)
	err := e.readParts(in, f, s)
	if f.flushRecords(); err != nil {
		return e.finish(f, err)
	}
	if s.Lines() == 0 && s.Err() == nil {
		return errors.New("it holds only NUL bytes")
	}
	cut := s.Err()
	switch {
	case cut != nil && !errors.As(cut, new(endedError)):
		cut = fmt.Errorf("it breaks off at line %d: %w", s.Lines(), cut)
	case limit.N <= 0:
		cut = fmt.Errorf("it is over %d bytes", int64(maxLog))
	}
	f.flushThrottled()
	if f.truncatedEvents > 0 {
		f.note(fmt.Errorf("truncated audit events were skipped: %d", f.truncatedEvents))
	}
	if s.LongLines > 0 {
		f.note(fmt.Errorf("lines longer than %d KiB were cut: %d", segment.MaxLine>>10, s.LongLines))
	}
	return e.finish(f, cut)
}

// isBinary reports whether a file's start is full of control characters. A run of NULs
// counts as one: a power loss or copytruncate leaves them in a log.
func isBinary(head []byte) bool {
	controls, text := 0, 0
	for i, c := range head {
		switch {
		case c >= '\a':
			text++
		case c != 0 || i == 0 || head[i-1] != 0:
			controls++
		}
	}
	return controls > 1+text/100
}

// isUTF16 reports whether a file's start would be text without the NUL beside each ASCII character.
func isUTF16(head []byte) bool {
	return utf16Words().Match(head) && !isBinary(bytes.ReplaceAll(head, []byte{0}, nil))
}

var utf16Words = lazyregexp.New(`(?:[ -~]\x00){8}`)

// readParts reads the documents of a file, or of a string in one of its documents.
func (e *Evidence) readParts(in *input, f *textFile, s *segment.Scanner) error {
	s.Filter, s.Prompt = auditLines{f}, f.prompt
	buffer := bufio.NewReaderSize(nil, headSize)
	for n, doc := 0, s.Next(); doc != nil; n, doc = n+1, s.Next() {
		if in.doc != nil {
			doc.Line, doc.Host = in.doc.Line, cmp.Or(doc.Host, in.doc.Host)
		}
		if f.afterKtriage || f.ofAnotherCluster(doc) {
			continue
		}
		f.session.addDocument()
		f.turn.wait()
		f.retained = f.retained[:0]
		buffer.Reset(io.TeeReader(doc, &f.retained))
		part := *in
		part.file, part.doc, part.in, part.again = f, doc, buffer, reopenDocument(in.again, n)
		if err := e.readPart(&part); err != nil {
			return err
		}
	}
	return nil
}

// ofAnotherCluster reports whether kubectl printed a document for another context than
// the file's first. Merged, one cluster's objects would hide those of the other.
func (f *textFile) ofAnotherCluster(doc *segment.Document) bool {
	named := doc.Command.Cluster
	if f.cluster = cmp.Or(f.cluster, strings.Clone(named)); named == "" || named == f.cluster {
		return false
	}
	f.note(fmt.Errorf("line %d: the output for %s was skipped, as the file starts with %s; pass one cluster at a time",
		doc.Line, clip(named), clip(f.cluster)))
	return true
}

// finish keeps the file's log and lists what was not read. It returns an error if nothing was.
func (e *Evidence) finish(f *textFile, cut error) error {
	f.releasePaste()
	f.session.endCommand()
	if f.sorter.Flush(); f.sorter.Late > 0 {
		f.note(fmt.Errorf("it is too large to sort by time, and %d older lines were read after newer ones; pass its pieces as separate files, each oldest line first", f.sorter.Late))
	}
	l := f.endLog()
	f.sorter, f.log = logsort.Sorter{}, nil
	f.turn.textDropped()
	f.turn.wait()
	if e.keepHostStates(f) {
		f.documents++
	}
	if f.quoted != nil {
		e.quoted = f.quoted
		f.documents++
	}
	if f.salvage != nil {
		if l := f.salvage.Log(); len(l.Hits) > 0 {
			e.salvaged = append(e.salvaged, l)
		}
	}
	if f.moreNotes > 0 {
		f.notes = append(f.notes, fmt.Errorf("%d more parts were skipped", f.moreNotes))
	}
	if cut != nil {
		e.Incomplete = true
		f.notes = append([]error{cut}, slices.DeleteFunc(f.notes, func(err error) bool { return errors.Is(err, cut) })...)
	}
	e.requests = append(e.requests, f.requests...)
	switch {
	case f.recognised || len(l.Versions) > 0 || reportsError(l) || slices.ContainsFunc(f.sections, reportsError):
		l.Truncated, l.Emitters = cut != nil, append(l.Emitters, f.tools...)
		if l.Period && l.Lines == 0 && len(f.sections) == 0 {
			e.skip(f.name, "it has no line in the chosen period")
		}
		for _, l := range append(f.sections, l) {
			if l.Last.Year() != 0 {
				e.logged(l.Last)
			}
			f.session.markMistakes(&l)
			e.logs = append(e.logs, l)
		}
	case f.documents > 0:
	case len(f.notes) > 0:
		return f.notes[0]
	case f.firstLine != "":
		return fmt.Errorf("%w; it starts with %q", errNotRecognised, f.firstLine)
	default:
		return errNotRecognised
	}
	for _, err := range f.notes {
		e.partly(f.name, err.Error())
	}
	return nil
}

// keepSalvaged adds the errors found in unknown JSON and YAML, unless the evidence
// is a bundle: there such files are alerting rules and configuration, which quote
// errors that never happened.
func (e *Evidence) keepSalvaged() {
	if e.bundled {
		return
	}
	read, added := map[string]bool{}, map[string]bool{}
	for _, name := range e.Read {
		read[name] = true
	}
	for _, l := range e.salvaged {
		if e.logs = append(e.logs, l); !read[l.Name] {
			e.Read, read[l.Name], added[l.Name] = append(e.Read, l.Name), true, true
		}
	}
	e.Left = slices.DeleteFunc(e.Left, func(s Skipped) bool { return added[s.Name] })
}

// toolOutput are starts of lines that make a file evidence even if it reports no error.
var toolOutput = []struct{ prefix, tool string }{{"PASS: ", "etcdctl"}, {"CERTIFICATE ", "kubeadm"}, {"[preflight] ", "kubeadm"}}

func (f *textFile) sawTool(tool string) {
	if f.recognised = true; !slices.Contains(f.tools, tool) {
		f.tools = append(f.tools, tool)
	}
}

// add passes a line to the error interpreter.
func (f *textFile) add(l logline.Line) {
	if f.isOwnLine(&l) {
		if len(f.notes) == 0 {
			f.note(errOwnOutput)
		}
		return
	}
	if f.signs.line(&l); f.host.read(&l) {
		return
	}
	if l.Format == logline.Text {
		if l.Text = strings.TrimSpace(l.Text); l.Text == "" || f.startSection(l.Text) || f.superseded(l.Text) || f.readLogRequest(&l) {
			return
		}
		if !f.recognised && len(f.notes) == 0 && isQueryResult(l.Text) {
			f.note(errQueryResult)
		}
		for _, o := range toolOutput {
			if strings.HasPrefix(l.Text, o.prefix) {
				f.sawTool(o.tool)
			}
		}
	}
	if !f.recognised {
		f.recognised = l.Format != logline.Text || l.Level != logline.NoLevel || l.Emitter != "" || !l.At.IsZero()
		if f.firstLine == "" && !strings.ContainsAny(l.Text, "=:") && strings.Contains(l.Text, " ") { // a sentence, not a setting
			f.firstLine = collectors.OneLine(redact.Quote(l.Text), 60)
		}
	}
	f.session.addLine(&l)
	f.hold(&l)
}

// noteSchedulerMessage keeps the last message about an unschedulable pod, until a later line shows that it is over.
func (f *textFile) noteSchedulerMessage(l *logline.Line, onTopic bool) {
	switch {
	case onTopic && strings.Contains(l.Text, interpret.NodesAvailable):
		f.quoted, f.quotedAt = quotedSchedulerMessage(f.name, *l), l.At
	case f.quoted == nil:
	case onTopic && strings.Contains(l.Text, interpret.PodBound),
		!f.quotedAt.IsZero() && !l.At.IsZero() && l.At.Sub(f.quotedAt) > maxApart: // the scheduler retries every five minutes
		f.quoted = nil
	}
}

func (f *textFile) note(err error) {
	if len(f.notes) == maxNotes {
		f.moreNotes++
		return
	}
	f.notes = append(f.notes, err)
}

// search treats line n of the document, counted from 0, as a log line.
func (in *input) search(n int, text string) {
	l := logline.ParseClean(text)
	l.Number, l.Instance = in.doc.Line+n, cmp.Or(l.Instance, in.doc.Host)
	in.file.add(l)
}

// These match a list of nodes or pods, in any client's spelling.
var (
	objectList = lazyregexp.New(`(?m)"[iI]tems" ?:|^[iI]tems:`)
	nodeOrPod  = lazyregexp.New(`(?i)kind"?: ?"?(node|pod)(list)?\b"?,?\s*"?(metadata|apiVersion|items)|(node_?info|container_?statuses)"?:`)
)

// readPart reads one document. One that cannot be parsed is searched for errors.
// It returns an error only if the rest of the file is not to be read.
func (e *Evidence) readPart(in *input) error {
	f, messages, sources := in.file, len(e.messages), len(e.bodies)+len(e.statuses)
	if kind := in.doc.Kind; in.doc.Host != "" && (kind == segment.Metrics || kind == segment.Health) {
		in.name = f.name + "/" + in.doc.Host
	} else if f.sources > 0 {
		in.name = fmt.Sprintf("%s#%d", in.name, f.sources+1)
	}
	err := e.parse(in)
	if len(e.bodies)+len(e.statuses) > sources {
		f.sources++
	}
	if err == nil || len(e.messages) > messages {
		f.documents++
		e.stateful[in.rank] = true
		if in.doc.At.Year() > 1 {
			e.saw(in.doc.At)
		}
	}
	structured := in.doc.Kind == segment.JSON || in.doc.Kind == segment.YAML
	lost := err != nil && structured && objectList().Match(f.retained) && nodeOrPod().Match(f.retained)
	if lost && !slices.Contains(e.LostObjects, f.name) {
		e.LostObjects = append(e.LostObjects, f.name)
	}
	if err == nil || errors.As(err, new(limitError)) {
		return err
	}
	io.CopyN(io.Discard, in.in, maxRetained) // an error ends the scanner too
	unknown := errors.Is(err, errNotRecognised)
	switch {
	case structured && audit.HasBodies(string(f.retained)): // never searched
	case structured && unknown:
		if f.salvage == nil {
			f.salvage = e.newLog(f.name)
		}
		for n, text := range lines(string(f.retained)) {
			f.salvage.AddLine(logline.Line{Text: strings.TrimSpace(text[:min(len(text), logline.MaxLength)]), Number: in.doc.Line + n})
		}
	case !structured && in.doc.Kind != segment.Metrics || errors.As(err, new(syntaxError)):
		for n, text := range lines(string(f.retained)) {
			in.search(n, text)
		}
	}
	if in.doc.Line > 2 { // not just after "---"
		err = fmt.Errorf("document at line %d: %w", in.doc.Line, err)
	}
	quoted := errors.Is(err, errUnreadKind) && f.recognised && in.doc.Command.Resource == "" // by a log, as its configuration
	if !unknown && !quoted || lost || len(f.retained) == maxRetained {
		f.note(err)
	}
	return nil
}

func (e *Evidence) parse(in *input) error {
	switch in.doc.Kind {
	case segment.Metrics:
		return e.readMetrics(in)
	case segment.JSON:
		return e.readJSON(in)
	case segment.YAML:
		return e.readYAML(in)
	case segment.CSV:
		return readCSV(in)
	}
	b, err := in.text()
	if err != nil {
		return err
	}
	switch in.doc.Kind {
	case segment.Table:
		return e.readTable(in, withoutWatchEvents(string(b)))
	case segment.Describe:
		return e.readDescribe(in, string(b))
	}
	var flat strings.Builder // indentation means nothing in the other kinds
	for line := range bytes.Lines(b) {
		flat.Write(bytes.TrimLeft(line, " \t"))
	}
	switch text := flat.String(); in.doc.Kind {
	case segment.Health:
		return e.readHealth(in, []byte(text))
	case segment.EtcdTable:
		return e.readEtcdTable(in, text)
	case segment.EtcdStatus:
		return e.readEtcdSimple(in, text)
	case segment.EtcdFields:
		return e.readEtcdFields(in, text)
	case segment.EtcdLines:
		return e.readEtcdLines(in, text)
	case segment.PriorityLevels:
		return e.readLevels(in, text)
	case segment.Fio:
		return e.readFio(in, text)
	case segment.Iostat:
		return e.readIostat(in, text)
	}
	return errNotRecognised
}

// reopenDocument returns a function that opens the nth document of a file again.
func reopenDocument(open func() (io.ReadCloser, error), n int) func() (io.ReadCloser, error) {
	if open == nil {
		return nil
	}
	return func() (io.ReadCloser, error) {
		file, err := open()
		if err != nil {
			return nil, err
		}
		s := segment.NewScanner(file, func(logline.Line) {})
		s.Filter = auditLines{}
		for range n {
			s.Next()
		}
		if doc := s.Next(); doc != nil {
			return closer{doc, func() { file.Close() }}, nil
		}
		file.Close()
		return nil, errors.New("the file changed while it was read")
	}
}

// retained keeps the first maxRetained bytes written to it.
type retained []byte

func (r *retained) Write(p []byte) (int, error) {
	*r = append(*r, p[:min(len(p), maxRetained-len(*r))]...)
	return len(p), nil
}

// lineOf finds the line of the file that has a message of the named object, or 0.
// It looks for the message's start, which neither YAML nor JSON escapes or folds.
func (in *input) lineOf(name, message string) int {
	start := message[:min(len(message), 30)]
	if i := strings.IndexAny(start, "\"'\\\n<>&"); i >= 0 {
		start = start[:i]
	}
	text, first := []byte(in.file.retained), in.doc.Line
	if in.item.text != nil {
		text, first = in.item.text[:min(len(in.item.text), maxRetained)], first+in.item.line
	}
	from := bytes.Index(text, []byte(name))
	if from < 0 {
		return 0
	}
	at := bytes.Index(text[from:], []byte(start))
	return first + bytes.Count(text[:from+max(0, at)], []byte{'\n'})
}
