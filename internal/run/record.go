package run

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// RecordOptions say where a capture is written and what it keeps.
type RecordOptions struct {
	File      string
	Stream    io.Writer // in place of File, if it is not nil
	Redact    bool      // tokens, passwords and e-mail addresses
	RedactIPs bool
	MaxSize   int64 // 0 means no limit
	ForPeer   bool  // it is sent to the near end of --ssh, and has the content of configuration files too
}

// Record is Diagnose, and also writes a capture atomically. If that fails only at the end, it returns the report too.
func (env *Env) Record(ctx context.Context, o *Origin, j Job, to RecordOptions) (*report.Report, error) {
	if st, err := os.Stat(to.File); err == nil && st.IsDir() && to.Stream == nil {
		return nil, usererr.Usagef("%s is a directory; name the file to write", to.File)
	}
	rec, finish, abandon, err := recordTo(to)
	if err != nil {
		return nil, fmt.Errorf("write capture: %w", err)
	}
	j.recorder = rec
	rep, meta := env.Diagnose(ctx, o, j)
	if err := finish(meta); err != nil {
		abandon()
		return rep, fmt.Errorf("write capture %s: %w", to.File, err)
	}
	if n := rec.Left(); n > 0 {
		env.Note("%d replies omitted from %s: size limit reached (--max-size)", n, to.File)
	}
	return rep, nil
}

// StartRecording starts a redacted capture, which keep writes to file. Without a
// file name, rec is nil and keep does nothing.
func (env *Env) StartRecording(o *Origin, file string) (rec *capture.Recorder, keep func() error, err error) {
	if file == "" {
		return nil, func() error { return nil }, nil
	}
	rec, finish, abandon, err := recordTo(RecordOptions{File: file, Redact: true})
	if err != nil {
		return nil, nil, fmt.Errorf("write capture: %w", err)
	}
	started := env.Now()
	return rec, func() error {
		m := capture.Meta{Tool: env.Version, Source: o.Name, StartedAt: started.UTC(), WindowSeconds: o.Window.Seconds(), Cost: o.Cost(),
			DurationSeconds: env.Now().Sub(started).Round(time.Millisecond).Seconds()}
		if o.Meta != nil {
			m = *o.Meta
		}
		if err := finish(m); err != nil {
			abandon()
			return fmt.Errorf("write capture %s: %w", file, err)
		}
		return nil
	}, nil
}

// recordTo starts a capture in a temporary file, which finish renames and abandon removes.
func recordTo(to RecordOptions) (rec *capture.Recorder, finish func(capture.Meta) error, abandon func(), err error) {
	switch {
	case to.Stream != nil:
		rec = to.recorder(to.Stream)
		return rec, rec.Close, func() {}, nil
	case to.File == "-":
		return nil, nil, nil, usererr.Usagef("standard output is taken by the report: name a file, or use ktriage capture -o -")
	}
	draft, err := atomicfile.New(filepath.Dir(to.File))
	if err != nil {
		return nil, nil, nil, err
	}
	rec = to.recorder(draft)
	finish = func(m capture.Meta) error {
		if err := rec.Close(m); err != nil {
			return err
		}
		return draft.Commit(to.File)
	}
	return rec, finish, draft.Discard, nil
}

func (to RecordOptions) recorder(w io.Writer) *capture.Recorder {
	rec := capture.NewRecorder(w)
	if to.Redact {
		rec.Redacting(redact.New(to.RedactIPs))
	}
	if to.ForPeer && to.Stream != nil {
		rec.KeepingTexts()
	}
	rec.AtMost(to.MaxSize)
	return rec
}
