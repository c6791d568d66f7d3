package segment

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A TimePrefix is the time that a CI job, or ts, puts before each line of output.
// It says when a line was printed, and not when anything happened.
type TimePrefix struct {
	format prefixFormat
	spaces int // between the prefix and the line
}

type prefixFormat struct {
	// pattern may have one group, which marks the continuation of the previous line.
	pattern func() *regexp.Regexp
	// isShared says that programs date their own logs in this format too.
	isShared bool
}

const (
	date  = `\d{4}-\d\d-\d\d`
	clock = `\d\d:\d\d:\d\d(?:\.\d+)?`
)

var prefixFormats = []prefixFormat{
	// Jenkins' console, and ts -s.
	{pattern: prefixPattern(clock + `(?: |\r?$)`)},
	// TeamCity, with the severity and the step.
	{pattern: prefixPattern(`\[` + clock + `\](?:[ A-Za-z]:)?(?:\t+ \[[^\]]*\]|\t* ?\[Step \d+/\d+\])?(?:[ \t]|\r?$)`)},
	// GitHub Actions and Azure Pipelines. gh run view --log adds the job and the step.
	{pattern: prefixPattern(`(?:[^\t]+\t[^\t]+\t\x{FEFF}?)?` + date + `T\d\d:\d\d:\d\d\.\d{7}Z(?: |\r?$)`)},
	// GitLab, with the stream.
	{pattern: prefixPattern(date + `T` + clock + `Z [0-9a-f]{2}[OE](?:(\+)| |\r?$)`)},
	// Jenkins' raw log.
	{pattern: prefixPattern(`\[` + date + `[T ]` + clock + `Z?\](?: |\r?$)`), isShared: true},
	// ts, by default and with '%F %T'.
	{pattern: prefixPattern(`(?:[A-Z][a-z]{2} \d\d|` + date + `) ` + clock + `(?: |\r?$)`), isShared: true},
}

func prefixPattern(prefix string) func() *regexp.Regexp { return lazyregexp.New(`^\x{FEFF}?` + prefix) }

// find returns the length of a line's prefix, or 0.
func (f prefixFormat) find(line []byte) (length int, continues bool) {
	m := f.pattern().FindSubmatchIndex(line[:min(len(line), maxMargin)])
	if m == nil {
		return 0, false
	}
	return m[1], len(m) > 2 && m[2] >= 0
}

// FindTimePrefix returns the prefix of a file's lines, given its first bytes.
func FindTimePrefix(head []byte) (TimePrefix, bool) {
	const sampled = 100
	lines := slices.DeleteFunc(bytes.Split(head, []byte("\n")), func(line []byte) bool { return len(bytes.TrimSpace(line)) == 0 })
	for _, format := range prefixFormats {
		if format.isUsualIn(lines[:min(len(lines), sampled)]) && (!format.isShared || format.wrapsOutput(lines)) {
			return TimePrefix{format, format.spacesIn(lines)}, true
		}
	}
	return TimePrefix{}, false
}

// isUsualIn allows for the lines that a CI server or a ticket adds without a prefix.
func (f prefixFormat) isUsualIn(lines [][]byte) bool {
	prefixed := 0
	for _, line := range lines {
		if n, _ := f.find(line); n > 0 {
			prefixed++
		}
	}
	return prefixed > 0 && (prefixed == len(lines) || prefixed >= max(2, len(lines)/4))
}

// syslogTag matches the host and the program that follow syslog's time.
var syslogTag = lazyregexp.New(`^\w\S* [a-z(/][\w./()-]*(?:\[\d+\])?: `)

// wrapsOutput tells a job's output from a log with its own time. Output has commands, documents,
// or log lines of another time. A prefix that agrees with a line's header is the log's, and may give it its year.
func (f prefixFormat) wrapsOutput(lines [][]byte) bool {
	ofJob, ofLog := 0, 0
	for _, line := range lines {
		n, _ := f.find(line)
		text := logline.Clean(string(line[n:]))
		if n == 0 || text == "" {
			continue
		}
		printed := logline.ParseTime(strings.TrimLeft(string(line[:n]), "\ufeff["))
		_, isCommand := parsePrompt(text)
		switch l := logline.ParseClean(text); {
		case line[0] != '[' && syslogTag().MatchString(text), !l.At.IsZero() && isSameTime(printed, l.At):
			ofLog++
		case !l.At.IsZero():
			ofJob++
		case l.Level != logline.NoLevel:
		case isCommand, strings.HasPrefix(text, "[Pipeline] "):
			return true
		case startsContent(text):
			ofJob++
		}
	}
	return ofJob > ofLog
}

// isSameTime allows for another zone, and for a missing year.
func isSameTime(a, b time.Time) bool {
	_, ok := logline.ZoneBetween(a.AddDate(-a.Year(), 0, 0), b.AddDate(-b.Year(), 0, 0))
	return ok
}

// spacesIn returns the indentation that all prefixed lines share. Jenkins separates its prefix by two spaces.
func (f prefixFormat) spacesIn(lines [][]byte) int {
	spaces := maxMargin
	for _, line := range lines {
		n, continues := f.find(line)
		if text := line[n:]; n > 0 && !continues && len(bytes.TrimSpace(text)) > 0 {
			spaces = min(spaces, len(text)-len(bytes.TrimLeft(text, " ")))
		}
	}
	return spaces
}

// Remove returns a text without the prefix.
func (p TimePrefix) Remove(text io.Reader) io.Reader {
	return &unprefixed{prefix: p, in: bufio.NewReaderSize(text, 64<<10)}
}

type unprefixed struct {
	prefix TimePrefix
	in     *bufio.Reader
	out    bytes.Buffer
	err    error

	isMidLine    bool // of a line that is longer than the buffer
	holdsNewline bool // until it is known that the next line is no continuation
}

func (u *unprefixed) Read(p []byte) (int, error) {
	for u.out.Len() < len(p) && u.err == nil {
		u.readLine()
	}
	if u.out.Len() == 0 {
		return 0, u.err
	}
	return u.out.Read(p)
}

func (u *unprefixed) readLine() {
	line, err := u.in.ReadSlice('\n')
	line, hasNewline := bytes.CutSuffix(line, []byte("\n"))
	continues := false
	if !u.isMidLine {
		line, continues = u.prefix.cut(line)
	}
	if u.holdsNewline && !continues {
		u.out.WriteByte('\n')
	}
	u.out.Write(line)
	u.holdsNewline, u.isMidLine = hasNewline, errors.Is(err, bufio.ErrBufferFull)
	if !u.isMidLine {
		u.err = err
	}
}

func (p TimePrefix) cut(line []byte) (text []byte, continues bool) {
	n, continues := p.format.find(line)
	text = line[n:]
	if n > 0 && !continues {
		text = text[min(p.spaces, len(text)-len(bytes.TrimLeft(text, " "))):]
	}
	return text, continues
}
