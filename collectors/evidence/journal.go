package evidence

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

const (
	verboseEntry = `\w{3} (\d{4}-\d\d-\d\d [\d:.]+) (\S+) \[s=[^\]]*\]`
	journalTime  = "__REALTIME_TIMESTAMP"
	journalText  = "MESSAGE"
)

var (
	// journalStart may follow a prompt and journalctl's own first line.
	journalStart  = lazyregexp.New(`^(?:.*\n){0,2}(?:(__CURSOR=s=)|` + verboseEntry + `)`)
	verboseHeader = lazyregexp.New(`^` + verboseEntry)
	cursorTime    = lazyregexp.New(`;t=([0-9a-f]+)`) // in microseconds, like journalTime
)

// A journalReader turns the output of journalctl -o export or -o verbose, which has a line for each field, into that of -o json.
// Empty lines keep each message at its line number.
type journalReader struct {
	in      *bufio.Reader
	verbose bool
	out     bytes.Buffer
	err     error

	entry         map[string]string
	key           string // of the last field
	lines, textAt int    // of the entry, and before its message
}

// asJournal returns a journalReader if the input has one of those formats, or else the input.
func asJournal(in *bufio.Reader, head []byte) (_ io.Reader, converted bool) {
	if !bytes.Contains(head[:min(len(head), 1000)], []byte("s=")) {
		return in, false
	}
	m := journalStart().FindSubmatch(head)
	if m == nil {
		return in, false
	}
	return &journalReader{in: bufio.NewReaderSize(in, segment.MaxLine), verbose: m[1] == nil, entry: map[string]string{}}, true
}

func (j *journalReader) Read(p []byte) (int, error) {
	for j.out.Len() == 0 && j.err == nil {
		if j.readLine(); j.err != nil {
			j.endEntry()
		}
	}
	if j.out.Len() == 0 {
		return 0, j.err
	}
	return j.out.Read(p)
}

func (j *journalReader) readLine() {
	b, err := j.in.ReadSlice('\n')
	line := logline.Clean(strings.TrimRight(string(b), "\r\n"))
	for err == bufio.ErrBufferFull {
		_, err = j.in.ReadSlice('\n')
	}
	j.err = err
	key, value, isField := strings.Cut(line, "=")
	switch {
	case j.verbose && strings.HasPrefix(line, "     "): // the next line of a value
		if j.key == journalText && len(j.entry[j.key]) < logline.MaxLength {
			j.entry[j.key] += " " + strings.TrimSpace(line)
		}
	case j.verbose && strings.HasPrefix(line, " "):
		j.set(strings.TrimSpace(key), value)
	case j.verbose:
		j.endEntry()
		if m := cursorTime().FindStringSubmatch(line); m != nil {
			micros, _ := strconv.ParseUint(m[1], 16, 64)
			j.set(journalTime, strconv.FormatUint(micros, 10))
		} else if m := verboseHeader().FindStringSubmatch(line); m != nil && m[2] == "UTC" { // the name of another zone is ambiguous
			j.set(journalTime, m[1])
		}
	case line == "":
		j.endEntry()
	case isField:
		j.set(key, value)
	case strings.Trim(line, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == "" && err == nil:
		j.readBinary(key)
	}
	j.lines++
}

// readBinary reads a value with control characters: its length as 64 bits, its bytes and a newline (systemd.io/JOURNAL_EXPORT_FORMATS).
func (j *journalReader) readBinary(key string) {
	var size int64
	if j.err = binary.Read(j.in, binary.LittleEndian, &size); j.err != nil {
		return
	}
	var value strings.Builder
	kept, _ := io.CopyN(&value, j.in, min(size, segment.MaxLine)) // an error comes again
	_, j.err = io.CopyN(io.Discard, j.in, size-kept+1)
	j.set(key, strings.ReplaceAll(value.String(), "\n", " "))
	j.lines += 1 + strings.Count(value.String(), "\n")
}

func (j *journalReader) set(key, value string) {
	if j.key = key; key == journalText {
		j.textAt = j.lines
	}
	if logline.FieldOf(key) != logline.OtherField {
		j.entry[key] = value
	}
}

func (j *journalReader) endEntry() {
	if j.entry[journalText] != "" {
		b, _ := json.Marshal(j.entry) // of strings
		j.out.WriteString(strings.Repeat("\n", j.textAt))
		j.out.Write(b)
		j.lines -= j.textAt
	}
	j.out.WriteString(strings.Repeat("\n", j.lines))
	j.lines = 0
	clear(j.entry)
}
