package run

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// ReadRun is ReadReport, and diagnoses a file that is an archive.
func (env *Env) ReadRun(ctx context.Context, what, file string) (*report.Report, error) {
	rep, err := env.ReadReport(what, file)
	if !errors.Is(err, errArchive) || file == "-" {
		return rep, err
	}
	if IsDemo(file) && isFile(file) {
		file = "./" + file
	}
	quiet := env.Quiet()
	o, err := quiet.openFiles(ctx, Options{From: []string{file}, Window: time.Second, Timeout: savedTimeout})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	defer o.Close()
	rep, _ = quiet.Diagnose(ctx, o, Job{Checks: AtDepth(env.Config.Checks(), o.Deep)})
	return rep, nil
}

// savedTimeout bounds the reading of such an archive.
const savedTimeout = 5 * time.Minute

var errArchive = errors.New("is an archive, not a report")

// ReadReport reads a saved report; "-" is standard input. Errors start with what,
// the flag or command that named the file.
func (env *Env) ReadReport(what, file string) (*report.Report, error) {
	in, err := env.OpenSaved(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, usererr.Hint(usererr.Usagef("%s: %w", what, err),
			"make one with: "+env.Name+" doctor -o json > FILE.json")
	case err != nil:
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	defer in.Close()
	buf := bufio.NewReader(in)
	content, done, err := evidence.Decompress(buf)
	if err != nil {
		return nil, usererr.Usagef("%s: unpack %s: %w", what, file, err)
	}
	defer done()
	if content != nil {
		switch r, damage := readPacked(content); {
		case damage != nil:
			return nil, usererr.Usagef("%s: %s is damaged: %w", what, file, damage)
		case r != nil:
			return r, nil
		}
		return nil, usererr.Hint(usererr.Usagef("%s: %s %w", what, file, errArchive),
			"diagnose it first: "+env.Name+" doctor --from "+file+" -o json > FILE.json")
	}
	r, err := report.Read(buf)
	if err != nil {
		return nil, usererr.Hint(usererr.Usagef("%s: %s: %w", what, file, err),
			"a report is what "+env.Name+" doctor -o json writes")
	}
	return r, nil
}

// readPacked returns the report in the content of a compressed file, such as a ConfigMap's report.json.gz, or else nil.
// It returns an error only if the file is damaged.
func readPacked(in io.Reader) (*report.Report, error) {
	content := bufio.NewReader(in)
	if head, _ := content.Peek(1); string(head) != "{" { // do not unpack a whole capture
		return nil, nil
	}
	r, err := report.Read(content)
	if err == nil {
		return r, nil
	}
	if _, err := content.Peek(1); evidence.IsDamage(err) { // a decompressor repeats its error
		return nil, err
	}
	return nil, nil
}
