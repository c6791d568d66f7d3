package audit

import (
	"bufio"
	"bytes"
	"io"
	"strings"
)

// maxEvent is far above an event with two bodies of the API server's limit, 3 MiB.
const maxEvent = 16 << 20

// Read counts the events of an audit log, or of a CRI container log that has them on
// stdout. It skips other lines, such as the partial first line of a tail.
func (t *Tally) Read(r io.Reader) error {
	var event []byte
	in := bufio.NewReaderSize(r, 64<<10) // CRI runtimes split lines at 16 KiB
	for {
		line, err := in.ReadSlice('\n')
		stream, text, partial := cutCRI(line)
		if stream != stderr {
			if len(event) < maxEvent {
				event = append(event, text...)
			}
			if !partial && err != bufio.ErrBufferFull {
				if e, ok := Parse(string(event)); ok && !e.Truncated {
					t.Add(&e)
				}
				event = event[:0]
			}
		}
		if err == io.EOF {
			return nil
		} else if err != nil && err != bufio.ErrBufferFull {
			return err
		}
	}
}

const (
	stdout = "stdout"
	stderr = "stderr"
)

// cutCRI splits "TIMESTAMP stdout P text". Any other line has no stream.
func cutCRI(line []byte) (stream string, text []byte, partial bool) {
	const longestPrefix = len("2006-01-02T15:04:05.999999999+07:00 stdout P ")
	if len(line) == 0 || line[0] == '{' {
		return "", line, false
	}
	f := strings.SplitN(string(line[:min(len(line), longestPrefix)]), " ", 4)
	if len(f) < 4 || f[1] != stdout && f[1] != stderr || f[2] != "P" && f[2] != "F" {
		return "", line, false
	}
	return f[1], bytes.TrimSuffix(line[len(f[0])+len(" stdout P "):], []byte("\n")), f[2] == "P"
}

// Blank overwrites with spaces the audit events in the log of an API server with
// --audit-log-path=-, including split and cut-off ones. Their bodies can hold Secrets.
func Blank(log []byte) {
	isEvent := func(b []byte) bool { // by its first or its last fields, which Docker escapes
		return bytes.Contains(b, []byte(`"audit.k8s.io/v1`)) && bytes.Contains(b, []byte(`"auditID`)) ||
			bytes.Contains(b, []byte(`"stageTimestamp`))
	}
	if !isEvent(log) {
		return
	}
	for line := range bytes.Lines(log) {
		if stream, _, _ := cutCRI(line); stream == stdout || isEvent(line) ||
			bytes.Contains(line, []byte(`"stream":"stdout"`)) {
			for i := range bytes.TrimSuffix(line, []byte("\n")) {
				line[i] = ' '
			}
		}
	}
}
