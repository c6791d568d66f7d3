package capture

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/principal"
)

// Limits of a recording. They are far above what a run writes, and end the
// reading of one that was made to exhaust memory.
const (
	maxRecords = 200_000
	maxTotal   = 2 << 30
	maxHeader  = 1 << 20
)

// A Capture is a Source made of what another Source once said, failures
// included.
type Capture struct {
	Meta    Meta
	records map[string][]record // by request key; of a list, by page
}

type record struct {
	header
	body body
}

// Open reads an archive that a Recorder wrote. It returns an error, and no
// recording, for anything else, for one that is truncated or damaged, and for one that
// is over the limits.
func Open(r io.Reader) (*Capture, error) {
	gz, err := gzip.NewReader(r)
	if err != nil {
		return nil, fmt.Errorf("not a ktriage capture: %w", err)
	}
	a := &archive{tar: tar.NewReader(io.LimitReader(gz, maxTotal+1)), out: &Capture{records: map[string][]record{}}, replaced: map[string][]record{}}
	for done := false; !done && err == nil; {
		done, err = a.next()
	}
	if damage := verify(gz); damage != nil { // it also explains an error in the content
		return nil, fmt.Errorf("damaged ktriage capture: %w", damage)
	}
	if err != nil {
		return nil, fmt.Errorf("incomplete ktriage capture: %w", err)
	}
	a.out.attributeToPath()
	return a.out, nil
}

// verify reads on to gzip's checksum, which follows the end of the archive. A truncation is no damage.
func verify(gz *gzip.Reader) error {
	gz.Multistream(false) // a pipe may stay open after the capture
	_, err := io.CopyN(io.Discard, gz, maxTotal)
	if errors.Is(err, gzip.ErrChecksum) || errors.As(err, new(flate.CorruptInputError)) {
		return err
	}
	return nil
}

type archive struct {
	tar     *tar.Reader
	out     *Capture
	read    int64
	files   int
	pending *record // whose body may follow
	number  string  // of pending
	// replaced holds, by key, the reply that a repeated request has begun to replace.
	replaced map[string][]record
}

// next reads one file of the archive and reports whether it was the last.
func (a *archive) next() (bool, error) {
	h, err := a.tar.Next()
	switch {
	case errors.Is(err, io.EOF):
		return false, fmt.Errorf("it ends without %s", metaName)
	case err != nil:
		return false, err
	}
	if a.files++; a.files > 2*maxRecords {
		return false, fmt.Errorf("it holds more than %d records", maxRecords)
	}
	if a.read += h.Size; h.Size < 0 || a.read > maxTotal {
		return false, fmt.Errorf("it unpacks to more than %d bytes", int64(maxTotal))
	}
	number, isHeader := strings.CutSuffix(strings.TrimPrefix(h.Name, "requests/"), ".json")
	if h.Name == metaName {
		a.flush()
		if err := a.json(h, &a.out.Meta); err != nil {
			return false, err
		}
		if v := a.out.Meta.FormatVersion; v != FormatVersion {
			return false, fmt.Errorf("its format is version %d; this ktriage reads %d", v, FormatVersion)
		}
		return true, nil
	}
	if isHeader {
		a.flush()
		a.pending, a.number = &record{}, number
		return false, a.json(h, &a.pending.header)
	}
	number, isBody := strings.CutSuffix(strings.TrimPrefix(h.Name, "requests/"), ".body")
	if !isBody || a.pending == nil || number != a.number {
		return false, fmt.Errorf("unexpected file %q", h.Name)
	}
	a.pending.body, err = hold(a.tar, h.Size)
	return false, err
}

func (a *archive) json(h *tar.Header, v any) error {
	if h.Size > maxHeader {
		return fmt.Errorf("%s has %d bytes", h.Name, h.Size)
	}
	b, err := io.ReadAll(a.tar)
	if err != nil {
		return fmt.Errorf("%s: %w", h.Name, err)
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%s: %w", h.Name, err)
	}
	return nil
}

// flush keeps the pending record: a page of a list in its place, anything else instead of what was kept before.
// If a repeated request failed, the earlier reply stays, as the run's facts had it. A last sample is not repeated: it
// ends a longer window.
func (a *archive) flush() {
	if a.pending == nil {
		return
	}
	r := *a.pending
	a.pending = nil
	if r.Gap != nil && !r.TypedGap {
		r.Gap = typeLegacyGap(r.Gap, append([]string{r.URL}, r.Or...)...)
	}
	r.Gap = withForeignResponse(r.Gap)
	key := r.key()
	kept := a.out.records[key]
	if r.Verb != collectors.List || r.Page != len(kept) {
		if len(kept) > 0 && kept[len(kept)-1].Gap == nil && r.Sample != collectors.Last {
			a.replaced[key] = kept
		}
		kept = nil
	}
	a.out.records[key] = append(kept, r)
	if earlier := a.replaced[key]; r.Gap != nil && earlier != nil {
		a.out.records[key] = earlier
	}
}

// subjectOf names what a request asks for. The URL of a TLS handshake through a port-forward names only the pod, which
// need not be the server: a kubelet is reached through any pod in its node's network.
func subjectOf(q collectors.Request) string {
	u, err := url.Parse(q.URL)
	if err != nil || q.Verb != collectors.Greet || !strings.HasPrefix(u.Scheme, "pod+") {
		return q.URL
	}
	pod, port, _ := strings.Cut(strings.Trim(u.Path, "/"), ":")
	return fmt.Sprintf("the TLS certificate of port %s on the node of pod %s/%s", port, u.Host, pod)
}

// Fetch answers from the recording. What was not asked then is a gap now.
func (rec *Capture) Fetch(ctx context.Context, q collectors.Request) (*collectors.Reply, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	rs, page := rec.records[q.Key()], 0
	if q.Page != "" {
		n, err := strconv.Atoi(q.Page)
		if err != nil {
			return nil, collectors.Gapf(collectors.Malformed, "page %q of %s is not in the capture", q.Page, q.URL)
		}
		page = n
	}
	if page < 0 || page >= len(rs) {
		return nil, collectors.Gapf(collectors.NotAsked, "the capture does not contain %s", subjectOf(q)).
			Of(collectors.NotCaptured).With("run ktriage against the live cluster instead")
	}
	r := rs[page]
	if r.Gap != nil {
		return nil, principal.Reclassify(r.Gap) // earlier releases stored a missing permission
	}
	body, err := r.body.open()
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "cannot decompress the captured reply for %s: %v", q.URL, err)
	}
	return &collectors.Reply{
		At: r.At, Date: r.Date, Elapsed: time.Duration(r.ElapsedNS), Status: r.Status, From: r.From, Media: r.Media, Cert: r.Cert,
		Families: r.Families, Dropped: r.Dropped, NativeOnly: r.NativeOnly, Stored: r.Stored, NotStored: r.NotStored, Body: body,
		Own: rec.ownRequestsAt(r.header),
	}, nil
}

// A Record says what a recording holds of one request.
type Record struct {
	Request collectors.Request
	Body    []byte
	Gap     *collectors.Gap // instead of a body
}

// All yields what the recording holds, in the order of its requests.
func (rec *Capture) All() iter.Seq[Record] {
	return func(yield func(Record) bool) {
		for _, key := range slices.Sorted(maps.Keys(rec.records)) {
			for _, r := range rec.records[key] {
				if !yield(Record{collectors.Request{Verb: r.Verb, URL: r.URL, Or: r.Or, Sample: r.Sample}, r.body.bytes(), r.Gap}) {
					return
				}
			}
		}
	}
}
