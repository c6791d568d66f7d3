package metrics

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/ktriage/ktriage/collectors/redact"
)

// Limits of what is read. A control plane's largest bodies are some 100 MB, its
// longest lines some kilobytes; what is beyond is not metrics, or not sane.
const (
	MaxBody = 1 << 30
	maxLine = 1 << 20
	// maxSeries bounds memory where the wanted labels of a broken or hostile
	// endpoint have endless values.
	maxSeries = 2_000_000
)

// Parse reads the text format and keeps what the selections want; without any
// it keeps everything. It returns an error, and no part of the body, where the
// body is no metrics, is broken off or is over the limits: half a scrape would
// pass for a quiet component.
func Parse(r io.Reader, want []Select) (*Set, error) {
	p := parser{
		in:   bufio.NewReaderSize(io.LimitReader(r, MaxBody+1), 1<<16),
		want: map[string]*keep{},
		all:  len(want) == 0,
		out:  map[string]*family{},
		set:  &Set{series: map[string][]Series{}, types: map[string]string{}},
	}
	for _, s := range want {
		k := &keep{all: slices.Contains(s.By, All), by: s.By}
		for _, suffix := range [...]string{"", "_bucket", "_sum", "_count"} {
			p.want[s.Name+suffix] = k
		}
	}
	if err := p.run(); err != nil {
		return nil, err
	}
	for name, f := range p.out {
		p.set.series[name] = f.series()
	}
	return p.set, nil
}

type keep struct {
	all bool
	by  []string
}

type parser struct {
	in     *bufio.Reader
	want   map[string]*keep
	all    bool
	out    map[string]*family
	set    *Set
	names  map[string]string // sample and label names, interned
	labels []Label           // but le
	le     string
	key    []byte

	// Most lines differ from the one before in their last label or two: passed is
	// the name of that one, if nobody wants it, and before the line up to the value
	// of its le, if that was the last label, in which case it is of group.
	passed, before []byte
	group          *group

	total  int
	line   int
	read   int64
	series int
}

var everything = &keep{all: true}

func (p *parser) run() error {
	p.names = map[string]string{}
	for {
		b, err := p.next()
		switch {
		case err == io.EOF:
			if p.total == 0 {
				return errors.New("the body holds no metrics")
			}
			return nil
		case err != nil:
			return err
		}
		for len(b) > 0 && (b[len(b)-1] == '\r' || b[len(b)-1] == ' ') { // bytes.TrimRight builds a set for each line
			b = b[:len(b)-1]
		}
		if len(b) == 0 {
			continue
		}
		if b[0] == '#' {
			p.comment(b)
			continue
		}
		if p.total == 0 && (b[0] == '<' || b[0] == '{') {
			what := map[byte]string{'<': "HTML or XML", '{': "JSON"}[b[0]]
			return fmt.Errorf("the body is %s, not metrics: %s", what, excerpt(b))
		}
		if err := p.sample(b); err != nil {
			return fmt.Errorf("line %d: %w: %s", p.line, err, excerpt(b))
		}
	}
}

// next returns the next line without its end. A last line that has no end was
// broken off.
func (p *parser) next() ([]byte, error) {
	b, err := p.in.ReadSlice('\n')
	p.line++
	p.read += int64(len(b))
	if err == bufio.ErrBufferFull {
		long := slices.Clone(b)
		for err == bufio.ErrBufferFull {
			b, err = p.in.ReadSlice('\n')
			p.read += int64(len(b))
			long = append(long, b...)
			if len(long) > maxLine {
				return nil, fmt.Errorf("line %d is over %d bytes", p.line, maxLine)
			}
		}
		b = long
	}
	switch {
	case p.read > MaxBody:
		return nil, fmt.Errorf("the body is over %d bytes", int64(MaxBody))
	case err == io.EOF && len(b) == 0:
		return nil, io.EOF
	case err == io.EOF && p.total == 0 && len(bytes.TrimSpace(b)) > 0 && (b[0] == '<' || b[0] == '{'):
		return b, nil // named as what it is by run
	case err == io.EOF:
		return nil, fmt.Errorf("the body breaks off in line %d: %s", p.line, excerpt(b))
	case err != nil:
		return nil, fmt.Errorf("the body breaks off after line %d: %w", p.line-1, err)
	}
	return b[:len(b)-1], nil
}

func (p *parser) comment(b []byte) {
	rest, ok := bytes.CutPrefix(b, []byte("# TYPE "))
	if !ok {
		return
	}
	name, typ, ok := bytes.Cut(rest, []byte(" "))
	if !ok || !p.all && p.want[string(name)] == nil || !validName(name) {
		return
	}
	switch t := string(typ); t {
	case "counter", "gauge", "histogram", "summary", "untyped":
		p.set.types[string(name)] = t
	}
}

func (p *parser) sample(b []byte) error {
	if n := len(p.passed); n > 0 && n < len(b) && (b[n] == '{' || b[n] == ' ') && bytes.Equal(b[:n], p.passed) {
		return nil
	}
	if rest, ok := bytes.CutPrefix(b, p.before); ok && len(p.before) > 0 {
		le, rest, _ := bytes.Cut(rest, []byte(`"`))
		if rest, ok := bytes.CutPrefix(rest, []byte("} ")); ok && bytes.IndexByte(le, '\\') < 0 {
			v, err := value(rest)
			if err != nil {
				return err
			}
			return p.put(p.group, unsafe.String(unsafe.SliceData(le), len(le)), v)
		}
	}
	p.before = p.before[:0]
	end := bytes.IndexAny(b, "{ \t")
	if end <= 0 || !validName(b[:end]) {
		return errors.New("not a sample")
	}
	p.total++
	name := b[:end]
	k := everything
	if !p.all {
		if k = p.want[string(name)]; k == nil {
			p.passed = append(p.passed[:0], name...)
			return nil
		}
	}
	rest := bytes.TrimLeft(b[end:], " \t")
	if len(rest) == 0 {
		return errors.New("no value")
	}
	p.labels, p.le = p.labels[:0], ""
	if rest[0] == '{' {
		var err error
		if rest, err = p.readLabels(rest[1:], k); err != nil {
			return err
		}
	}
	v, err := value(rest)
	if err != nil {
		return err
	}
	if err := p.add(name, v); err != nil {
		return err
	}
	const last = `,le="`
	if i := bytes.LastIndex(b, []byte(last)); i > 0 && p.le != "" {
		p.before = append(p.before, b[:i+len(last)]...)
	}
	return nil
}

// value reads what follows the labels.
func value(b []byte) (float64, error) {
	if n, ok := smallInteger(bytes.TrimPrefix(b, []byte(" "))); ok {
		return n, nil
	}
	b = bytes.TrimLeft(b, " \t")
	if i := bytes.IndexAny(b, " \t"); i >= 0 {
		b = b[:i] // a timestamp follows
	}
	v, err := strconv.ParseFloat(unsafe.String(unsafe.SliceData(b), len(b)), 64)
	if err != nil || len(b) == 0 {
		return 0, errors.New("no value")
	}
	return v, nil
}

// smallInteger reads digits that a float64 holds exactly. Most samples are such counts.
func smallInteger(b []byte) (float64, bool) {
	const mostDigits = 15
	if len(b) == 0 || len(b) > mostDigits {
		return 0, false
	}
	var n int64
	for _, c := range b {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = 10*n + int64(c-'0')
	}
	return float64(n), true
}

// readLabels reads up to the closing brace, keeps the wanted labels in p.labels and
// p.le, and returns what follows the brace.
func (p *parser) readLabels(b []byte, k *keep) ([]byte, error) {
	for {
		for len(b) > 0 && (b[0] == ',' || b[0] == ' ' || b[0] == '\t') {
			b = b[1:]
		}
		if len(b) > 0 && b[0] == '}' {
			return b[1:], nil
		}
		eq := bytes.IndexByte(b, '=')
		if eq <= 0 {
			return nil, errors.New("broken labels")
		}
		name := b[:eq]
		if b = b[eq+1:]; name[eq-1] <= ' ' || len(b) > 0 && b[0] <= ' ' {
			name, b = bytes.TrimRight(name, " \t"), bytes.TrimLeft(b, " \t")
		}
		if len(b) == 0 || b[0] != '"' || !validName(name) {
			return nil, errors.New("broken labels")
		}
		b = b[1:]
		end, escaped := 0, false
		for end < len(b) && b[end] != '"' {
			if b[end] == '\\' {
				escaped = true
				end++
			}
			end++
		}
		if end >= len(b) {
			return nil, errors.New("broken labels")
		}
		if string(name) == "le" {
			p.le = unsafe.String(unsafe.SliceData(b), end)
		} else if k.all || string(name) == "quantile" || slices.Contains(k.by, unsafe.String(unsafe.SliceData(name), len(name))) {
			value := b[:end]
			if escaped {
				value = unescape(value)
			}
			// The bytes of value are only borrowed: add copies what it keeps.
			p.labels = append(p.labels, Label{p.intern(name), unsafe.String(unsafe.SliceData(value), len(value))})
		}
		b = b[end+1:]
	}
}

func (p *parser) add(name []byte, v float64) error {
	slices.SortFunc(p.labels, func(a, b Label) int { return strings.Compare(a.Name, b.Name) })
	p.key = p.key[:0]
	for _, l := range p.labels {
		p.key = append(append(append(append(p.key, l.Name...), 0), l.Value...), 0)
	}
	f := p.out[string(name)]
	if f == nil {
		f = &family{by: map[string]*group{}}
		p.out[p.intern(name)] = f
	}
	p.group = f.by[string(p.key)]
	if p.group == nil {
		p.group = &group{labels: make([]Label, len(p.labels)), points: make([]point, 0, f.buckets)}
		for i, l := range p.labels {
			p.group.labels[i] = Label{l.Name, p.intern([]byte(l.Value))}
		}
		f.by[string(p.key)] = p.group
	}
	err := p.put(p.group, p.le, v)
	f.buckets = max(f.buckets, len(p.group.points))
	return err
}

// put adds a value to those of its labels. The bytes of le are only borrowed.
func (p *parser) put(g *group, le string, v float64) error {
	for range g.points {
		if g.next++; g.next >= len(g.points) {
			g.next = 0
		}
		if x := &g.points[g.next]; x.le == le {
			x.value += v
			return nil
		}
	}
	if p.series++; p.series > maxSeries {
		return fmt.Errorf("more than %d series match", maxSeries)
	}
	g.points = append(g.points, point{p.intern([]byte(le)), v})
	g.next = len(g.points) - 1
	return nil
}

// A family is the samples of one name, by their labels.
type family struct {
	by      map[string]*group
	buckets int // of its largest histogram so far
}

// A group is the samples whose labels are the same but for le: the buckets of a
// histogram, or a single one.
type group struct {
	labels []Label
	points []point
	next   int // after which the next value is expected
}

type point struct {
	le    string
	value float64
}

// series puts the samples in the order of their labels.
func (f *family) series() []Series {
	n := 0
	for _, g := range f.by {
		n += len(g.points)
	}
	out := make([]Series, 0, n)
	for _, key := range slices.Sorted(maps.Keys(f.by)) {
		g := f.by[key]
		for _, x := range g.points {
			out = append(out, Series{labels: g.labels, le: x.le, Value: x.value})
		}
	}
	return out
}

func (p *parser) intern(b []byte) string {
	if s, ok := p.names[string(b)]; ok {
		return s
	}
	s := string(b)
	p.names[s] = s
	return s
}

func unescape(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for i := 0; i < len(b); i++ {
		if b[i] != '\\' || i+1 == len(b) {
			out = append(out, b[i])
			continue
		}
		i++
		switch b[i] {
		case 'n':
			out = append(out, '\n')
		case '\\', '"':
			out = append(out, b[i])
		default:
			out = append(out, '\\', b[i])
		}
	}
	return out
}

func validName(b []byte) bool {
	for i, c := range b {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '_', c == ':', i > 0 && c >= '0' && c <= '9':
		default:
			return false
		}
	}
	return len(b) > 0
}

func excerpt(b []byte) string {
	const most = 60
	s := redact.Quote(string(b))
	if len(s) > most {
		s = s[:most] + "…"
	}
	return strconv.Quote(s)
}
