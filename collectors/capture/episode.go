package capture

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// An Episode describes a capture that ktriage watch saved. Its untagged requests
// are the run that showed the problem best.
type Episode struct {
	Check  string    `json:"check"`  // of the cause
	Target string    `json:"target"` // of the cause
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	// Approximate is set if it happened at some time in between.
	Approximate bool `json:"approximate,omitempty"`
	// Open is set if it had not ended by To.
	Open bool `json:"open,omitempty"`

	// Before and After describe the runs around the episode. Either may be nil.
	Before *Meta `json:"before,omitempty"`
	After  *Meta `json:"after,omitempty"`
}

// These are part of the capture format. A tag is a request's last alternative URL.
const (
	beforeTag      = "episode:before"
	afterTag       = "episode:after"
	episodeComment = "ktriage watch" // in the gzip header
)

// WriteEpisode joins archives that Recorders wrote into one. Before and after may be nil.
func WriteEpisode(w io.Writer, e Episode, before, during, after []byte) (err error) {
	r := NewRecorder(w)
	r.gz.Comment = episodeComment
	m, err := r.copy(during, "")
	if err == nil && before != nil {
		e.Before, err = r.copy(before, beforeTag)
	}
	if err == nil && after != nil {
		e.After, err = r.copy(after, afterTag)
	}
	if err != nil {
		return fmt.Errorf("read buffered capture: %w", err)
	}
	m.Episode, r.left = &e, m.Left
	return r.Close(*m)
}

// IsEpisode reports whether WriteEpisode wrote an archive. It reads only its start.
func IsEpisode(r io.Reader) bool {
	gz, err := gzip.NewReader(r)
	return err == nil && gz.Comment == episodeComment
}

// copy adds the records of an archive, and returns its description.
func (r *Recorder) copy(archive []byte, tag string) (*Meta, error) {
	gz, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return nil, err
	}
	var asked collectors.Request // a body follows its header
	for in := tar.NewReader(gz); ; {
		file, err := in.Next()
		if err != nil {
			return nil, err
		}
		b, err := io.ReadAll(in)
		switch {
		case err != nil:
			return nil, err
		case file.Name == metaName:
			var m Meta
			return &m, json.Unmarshal(b, &m)
		case strings.HasSuffix(file.Name, ".body"):
			r.write(r.name()+".body", b, syntaxOf(asked, b))
			continue
		}
		var h header
		if err := json.Unmarshal(b, &h); err != nil {
			return nil, err
		}
		asked = collectors.Request{Verb: h.Verb, URL: h.URL}
		if tag != "" {
			h.Or = append(h.Or, tag)
		}
		r.next++
		r.file(r.name()+".json", h)
	}
}

// Around returns the runs before and after an episode. Either may be nil.
func (rec *Capture) Around() (before, after *Capture) {
	if e := rec.Meta.Episode; e != nil {
		return rec.part(e.Before, beforeTag), rec.part(e.After, afterTag)
	}
	return nil, nil
}

func (rec *Capture) part(m *Meta, tag string) *Capture {
	records := map[string][]record{}
	for _, pages := range rec.records {
		for _, r := range pages {
			if n := len(r.Or) - 1; n >= 0 && r.Or[n] == tag {
				r.Or = r.Or[:n]
				records[r.key()] = append(records[r.key()], r)
			}
		}
	}
	if m == nil || len(records) == 0 {
		return nil
	}
	return &Capture{Meta: *m, records: records}
}
