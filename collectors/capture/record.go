package capture

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// A Recorder writes what a run asks and gets into an archive, as it comes, but
// for private keys: it holds no more than one reply in memory. It is safe for use by several
// goroutines.
type Recorder struct {
	mu   sync.Mutex
	gz   *gzip.Writer
	tar  *tar.Writer
	next int
	err  error // the first error; nothing is written after it

	redactor *redact.Redactor // nil: only private keys and the user's patterns are replaced
	patterns *redact.Redactor // numbers the stand-ins in that case
	most     int64            // bytes of bodies; 0 for as many as come
	size     int64
	left     int

	keepsTexts bool
}

// KeepingTexts makes the Recorder keep the content of a node's configuration files. That is only for an archive that
// is never written to disk, such as the one that a node sends over SSH.
func (r *Recorder) KeepingTexts() *Recorder {
	r.keepsTexts = true
	return r
}

// withoutTexts removes [host.Files.Texts] from a reply, and keeps the fields that only another release knows.
func withoutTexts(body []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil || fields["texts"] == nil {
		return body
	}
	delete(fields, "texts")
	body, _ = json.Marshal(fields) // they have just been parsed
	return body
}

// Redacting makes the Recorder replace what the Redactor replaces, and say so
// in the recording.
func (r *Recorder) Redacting(by *redact.Redactor) *Recorder {
	r.redactor = by
	return r
}

// AtMost bounds the bytes of all bodies. The gaps of replies that do not fit any
// more say so.
func (r *Recorder) AtMost(n int64) *Recorder {
	r.most = n
	return r
}

// NewRecorder starts an archive (tar, gzipped) on w.
func NewRecorder(w io.Writer) *Recorder {
	gz := gzip.NewWriter(w)
	gz.ModTime = time.Unix(0, 0) // none; the zero time would be written as a date
	return &Recorder{gz: gz, tar: tar.NewWriter(gz), patterns: redact.New(false)}
}

// Left counts the replies that did not fit.
func (r *Recorder) Left() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.left
}

// Filter implements [collectors.ObjectFilter]: a capture keeps only the fields that ktriage reads.
func (r *Recorder) Filter(o objects.Object) objects.Object { return allowlist.Apply(o) }

// Record keeps one reply or gap. Errors are kept for Close.
func (r *Recorder) Record(req collectors.Request, page int, reply *collectors.Reply, body []byte, gap *collectors.Gap) {
	h := header{Verb: req.Verb, URL: req.URL, Or: req.Or, Sample: req.Sample, Page: page, Gap: gap}
	if reply != nil {
		h.At, h.Date, h.ElapsedNS = reply.At.UTC(), reply.Date.UTC(), int64(reply.Elapsed)
		h.Status, h.From, h.Media, h.Cert = reply.Status, reply.From, reply.Media, reply.Cert
		if reply.Date.IsZero() {
			h.Date = time.Time{}
		}
		h.Families, h.Own = held(req, reply), reply.Own
		h.Dropped, h.NativeOnly, h.Stored, h.NotStored = reply.Dropped, reply.NativeOnly, reply.Stored, reply.NotStored
		if req.Verb == collectors.Get && strings.HasPrefix(req.URL, "kube:/api") {
			body = allowlist.Metadata(stored.Reduce(req.URL, body))
		}
		if req.URL == host.FilesURL && !r.keepsTexts {
			body = withoutTexts(body)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if reply != nil && r.most > 0 && r.size+int64(len(body)) > r.most {
		h = header{Verb: req.Verb, URL: req.URL, Or: req.Or, Sample: req.Sample, Page: page,
			Gap: collectors.Gapf(collectors.NotAsked, "the capture reached its size limit before the reply to %s %s", req.Verb, req.URL).With("a larger --max-size")}
		reply = nil
		r.left++
	}
	r.size += int64(len(body))
	h.TypedGap = h.Gap != nil
	r.next++
	r.file(r.name()+".json", h)
	if reply != nil {
		r.write(r.name()+".body", body, syntaxOf(req, body))
	}
}

// name is that of the current record's files, without an extension.
func (r *Recorder) name() string { return fmt.Sprintf("requests/%05d", r.next) }

// held lists the families that the body of a Scrape was cut to, here or when a
// recording that is now played back was made.
func held(req collectors.Request, reply *collectors.Reply) []string {
	var out []string
	for _, w := range req.Want {
		if reply.Families == nil || slices.Contains(reply.Families, w.Name) {
			out = append(out, w.Name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Close writes the description of the run and ends the archive. It returns
// the first error of all that were met.
func (r *Recorder) Close(m Meta) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	m.FormatVersion = FormatVersion
	m.Left = r.left
	if r.redactor != nil {
		m.Redacted = &Redacted{Replaced: r.redactor.Counts(), Never: never()}
	}
	r.file(metaName, m)
	if r.err != nil {
		return fmt.Errorf("write capture: %w", r.err)
	}
	if err := errors.Join(r.tar.Close(), r.gz.Close()); err != nil {
		return fmt.Errorf("write capture: %w", err)
	}
	return nil
}

func (r *Recorder) file(name string, v any) {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		r.err = errors.Join(r.err, err)
		return
	}
	r.write(name, append(b, '\n'), redact.JSON)
}

func (r *Recorder) write(name string, b []byte, syntax redact.Syntax) {
	if r.err != nil {
		return
	}
	if r.redactor != nil {
		b = r.redactor.Document(b, syntax)
	} else {
		b = r.patterns.Custom(redact.WithoutKeys(b), syntax)
	}
	if r.err = r.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(b))}); r.err == nil {
		_, r.err = r.tar.Write(b)
	}
}
