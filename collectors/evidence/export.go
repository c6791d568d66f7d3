package evidence

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/jsontree"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

// isExportKey knows the arrays in which CloudWatch, Azure and Cloud Logging export records.
func isExportKey(name string) bool {
	return name == "events" || name == "logEvents" || name == "records" || name == "entries"
}

// maxRecords is how many records of an export are sorted at a time. Query tools
// list the newest first, and only a later line can clear an error.
const maxRecords = 10_000

func (f *textFile) addRecord(l logline.Line) {
	if f.records = append(f.records, l); len(f.records) == maxRecords || len(l.Text) > 4<<10 {
		f.flushRecords()
	}
}

func (f *textFile) flushRecords() {
	slices.SortStableFunc(f.records, func(a, b logline.Line) int { return a.At.Compare(b.At) })
	for _, l := range f.records {
		f.add(l)
	}
	f.records = f.records[:0]
}

// record reports whether a JSON value is a log record, and if so adds it to the log.
func (in *input) record(raw []byte, number int) bool {
	var b bytes.Buffer
	if json.Compact(&b, raw) != nil {
		return false
	}
	text := b.String()
	if in.file.auditEvent(text, number) {
		return true
	}
	l := logline.ParseClean(text)
	if l.Format == logline.Text && strings.HasPrefix(l.Text, text[:min(len(text), 100)]) {
		return false
	}
	l.Number = number
	in.file.addRecord(l)
	return true
}

// row adds a record that is given as column names and values.
func (in *input) row(names, values []string, number int) {
	var outer logline.Line
	text := ""
	for i, v := range values[:min(len(names), len(values))] {
		if outer.SetField(names[i], v); text == "" && logline.FieldOf(names[i]) == logline.MessageField {
			text = v
		}
	}
	if in.file.auditEvent(text, number) {
		return
	}
	for _, line := range lines(text) {
		l := logline.Parse(line)
		l.Inherit(logline.Origin{At: outer.At, Emitter: outer.Emitter, Instance: outer.Instance})
		l.Number = number
		in.file.addRecord(l)
	}
}

// readArray reads a JSON array: log records, objects or etcdctl's replies.
func (e *Evidence) readArray(in *input, s *jsontree.Stream) error {
	read, unknown := 0, 0
	err := s.Elements(func() error {
		line := s.Line()
		element, err := s.Next()
		switch {
		case err != nil:
			return err
		case element.Oversized():
			return errOversized
		case element.Has("apiVersion") && element.Has("kind") && element.Has("spec"):
			read++
			_, err := e.readParsed(in, element, "", "")
			return err
		case in.record(element.Raw(), in.doc.Line+line):
			read++
			return nil
		}
		var fields map[string]json.RawMessage
		err = errNotRecognised
		if json.Unmarshal(element.Raw(), &fields) == nil && read <= maxObjects {
			err = e.readItem(in, fields)
		}
		switch {
		case err == nil:
			read++
		case errors.Is(err, errNotRecognised):
			unknown++
		default:
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	if read == 0 {
		return errNotRecognised
	}
	if unknown > 0 {
		in.file.note(fmt.Errorf("%d of %d array elements are of no known kind", unknown, read+unknown))
	}
	return nil
}

// readQueryResult reads the response of Loki, Elasticsearch, Azure Log Analytics or
// CloudWatch Logs Insights.
func readQueryResult(in *input, v map[string]json.RawMessage) error {
	var (
		loki struct {
			Result []struct {
				Stream map[string]string
				Values [][]string
			}
		}
		elastic struct{ Hits []json.RawMessage }
		azure   []struct {
			Columns []struct{ Name string }
			Rows    [][]string
		}
		insights [][]struct{ Field, Value string }
	)
	// Values of other types stay empty, and are not needed.
	json.Unmarshal(v["data"], &loki)
	json.Unmarshal(v["hits"], &elastic)
	json.Unmarshal(v["tables"], &azure)
	json.Unmarshal(v["results"], &insights)
	err := errNotRecognised
	row := func(names, values []string) {
		in.row(names, values, in.doc.Line)
		err = nil
	}
	for _, r := range loki.Result {
		names, labels := slices.Sorted(maps.Keys(r.Stream)), []string{}
		for _, name := range names {
			labels = append(labels, r.Stream[name])
		}
		names = append(names, "time", "line")
		for _, entry := range r.Values {
			if r.Stream != nil {
				row(names, slices.Concat(labels, entry))
			}
		}
	}
	for _, hit := range elastic.Hits {
		if in.record(hit, in.doc.Line) {
			err = nil
		}
	}
	for _, table := range azure {
		var names []string
		for _, c := range table.Columns {
			names = append(names, c.Name)
		}
		for _, values := range table.Rows {
			row(names, values)
		}
	}
	for _, fields := range insights {
		var names, values []string
		for _, f := range fields {
			names, values = append(names, f.Field), append(values, f.Value)
		}
		row(names, values)
	}
	return err
}

// A guard ends a stream of which more is read than one row may have: the
// reader keeps a row whole. Rest is told at the end of each.
type guard struct {
	r    io.Reader
	read int
}

func (g *guard) Read(p []byte) (int, error) {
	if g.read > maxValue {
		return 0, errLongValue
	}
	n, err := g.r.Read(p)
	g.read += n
	return n, err
}

func (g *guard) rest() { g.read = 0 }

// readCSV reads a log export with a header row.
func readCSV(in *input) error {
	head, _ := in.head() // an error comes again when the rest is read
	header, _, _ := bytes.Cut(head, []byte{'\n'})
	g := &guard{r: in.in}
	r := csv.NewReader(g)
	r.Comma, r.LazyQuotes, r.FieldsPerRecord = segment.Delimiter(string(header)), true, -1
	names, err := r.Read()
	for i := range names {
		names[i] = logline.ColumnName(names[i])
	}
	for err == nil {
		var values []string
		if values, err = r.Read(); err != nil {
			break
		}
		g.rest()
		if n, _ := r.FieldPos(0); len(values) == len(names) {
			in.row(names, values, in.doc.Line+n-1)
		} else {
			in.search(n-1, strings.Join(values, string(r.Comma)))
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	in.file.retained = nil // its rows have been searched
	return fmt.Errorf("read CSV: %w", err)
}
