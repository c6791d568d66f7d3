// Package runs keeps the reports of runs in a folder: those of each run, the
// latest under names that stay, and a page over time.
//
// Every file is written whole beside its place and then takes it, so that a run
// which is killed leaves no half file. Of a run, the JSON comes last: a run is
// there when that is. The reports need no lock, as not all file systems have one: runs at
// the same time take different names, and who writes the page over time looks
// whether another run has come, until none has.
//
// A run that is aside ([report.Report.IsAside]) is kept, but is neither the latest nor on that page.
package runs

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/incident"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/render/html"
	"github.com/ktriage/ktriage/internal/report/render/prometheus"
)

const (
	// sub is the folder of the runs: beside the names that stay there is one file
	// of metrics only, as a textfile collector reads all that it finds.
	sub = "runs"
	// unfinished is what the names of files begin with that are being written.
	unfinished = atomicfile.Prefix
	// Shown is how many runs the page over time tells: each is read for it.
	Shown = 120
	// drawn is over how many runs the page of one draws its vitals.
	drawn = 30
	// abandoned is for how long a file that is being written is left alone. A run
	// writes for a second.
	abandoned = time.Hour
	// maxRounds bounds how often the page over time is written anew because another
	// run has come meanwhile.
	maxRounds = 10
	// ahead is how far a run can be dated after the present without a wrong clock.
	ahead = time.Minute
)

// A Folder keeps runs. Close it when done.
type Folder struct {
	root *os.Root
	path string
}

// Open opens a folder of runs, and makes it if it is not there. Others may list a new folder, because a textfile
// collector must find latest.prom in it. The other files are private.
func Open(dir string) (*Folder, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Join(dir, sub), 0o700); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Folder{root, dir}, nil
}

// Close closes the folder.
func (f *Folder) Close() error { return f.root.Close() }

// named is what a run's JSON is called: when it began, and a number from 2 on if
// another began in the same millisecond.
var named = lazyregexp.New(`^(\d{8}T\d{6}\.\d{3}Z)(-\d+)?\.json$`)

const stamp = "20060102T150405.000Z"

// forms are the files of a run, in the order in which they are written. JSON is
// the last.
var forms = []string{"html", "prom", "json"}

// list names the runs, the earliest first.
func (f *Folder) list() ([]string, error) {
	entries, err := fs.ReadDir(f.root.FS(), sub)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		if named().MatchString(e.Name()) {
			out = append(out, strings.TrimSuffix(e.Name(), ".json"))
		}
	}
	slices.SortFunc(out, func(a, b string) int {
		// The tenth of a millisecond comes behind its second.
		return order(a, b)
	})
	return out, nil
}

// history names the runs in the order in which they were made. Those after the horizon had a wrong clock, and so come first.
func (f *Folder) history(horizon time.Time) ([]string, error) {
	names, err := f.list()
	i := slices.IndexFunc(names, func(name string) bool { return name > horizon.UTC().Format(stamp) })
	if i < 0 {
		return names, err
	}
	return slices.Concat(names[i:], names[:i]), err
}

func order(a, b string) int {
	ta, na, _ := strings.Cut(a, "-")
	tb, nb, _ := strings.Cut(b, "-")
	switch {
	case ta != tb:
		return strings.Compare(ta, tb)
	case len(na) != len(nb):
		return len(na) - len(nb)
	}
	return strings.Compare(na, nb)
}

func (f *Folder) read(name string) (*report.Report, error) {
	return f.readFile(path.Join(sub, name+".json"))
}

func (f *Folder) readFile(name string) (*report.Report, error) {
	file, err := f.root.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return report.Read(file)
}

// Backward reads the reports that are not aside, the latest first. An error is of a report that cannot
// be read or, if it is the only one, of the directory.
func (f *Folder) Backward() iter.Seq2[*report.Report, error] {
	return func(yield func(*report.Report, error) bool) {
		names, err := f.list()
		if err != nil {
			yield(nil, err)
		}
		for _, name := range slices.Backward(names) {
			rep, err := f.read(name)
			if err != nil {
				err = fmt.Errorf("%s.json: %w", filepath.Join(f.path, sub, name), err)
			}
			if (err != nil || !rep.IsAside()) && !yield(rep, err) {
				return
			}
		}
	}
}

// Latest is the latest report that can be read, perhaps from its copy in latest.json, or nil if there is none.
// Skipped are the last runs that cannot be read.
func (f *Folder) Latest() (rep *report.Report, skipped []error, err error) {
	if _, err := f.list(); err != nil {
		return nil, nil, err
	}
	for r, err := range f.Backward() {
		if err == nil {
			rep = r
			break
		}
		skipped = append(skipped, err)
	}
	if rep == nil || len(skipped) > 0 {
		if copied, err := f.readFile("latest.json"); err == nil && (rep == nil || copied.StartedAt.After(rep.StartedAt)) {
			rep = copied
		}
	}
	return rep, skipped, nil
}

// Add keeps a report, and at most so many in all. It returns where the JSON is.
// If that fails, latest.prom has the report's status all the same, or none.
func (f *Folder) Add(r *report.Report, keep int, now time.Time) (string, error) {
	file, err := f.add(r, keep, now)
	if err != nil && !r.IsAside() {
		f.overwriteMetrics(r)
	}
	return file, err
}

func (f *Folder) add(r *report.Report, keep int, now time.Time) (string, error) {
	name, release, err := f.reserve(r.StartedAt)
	if err != nil {
		return "", err
	}
	defer release()
	past, err := f.past()
	if err != nil {
		return "", err
	}
	for _, form := range forms {
		if err := f.write(path.Join(sub, name+"."+form), func(w io.Writer) error {
			switch form {
			case "html":
				return html.WriteAfter(w, r, past)
			case "prom":
				return prometheus.Write(w, r)
			}
			return render.JSON(w, r)
		}); err != nil {
			return "", err
		}
	}
	file, horizon := filepath.Join(f.path, sub, name+".json"), chrono.Later(now, r.StartedAt).Add(ahead)
	if r.IsAside() { // it must not push out the latest
		return file, f.retain(keep+1, now, horizon)
	}
	if err := f.retain(keep, now, horizon); err != nil {
		return "", err
	}
	return file, f.refresh(horizon)
}

// reserve finds a name that no other run has or takes.
func (f *Folder) reserve(at time.Time) (name string, release func(), err error) {
	base := at.UTC().Format(stamp)
	for n := 1; ; n++ {
		name = base
		if n > 1 {
			name = fmt.Sprintf("%s-%d", base, n)
		}
		mark := path.Join(sub, unfinished+name)
		file, err := f.root.OpenFile(mark, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err != nil {
			return "", nil, err
		}
		file.Close()
		release = func() { _ = f.root.Remove(mark) }
		if _, err := f.root.Stat(path.Join(sub, name+".json")); errors.Is(err, fs.ErrNotExist) {
			return name, release, nil
		}
		release()
	}
}

// past are the vitals of the last runs.
func (f *Folder) past() ([]html.Past, error) {
	names, err := f.list()
	if err != nil {
		return nil, err
	}
	var out []html.Past
	for _, name := range names[max(0, len(names)-drawn):] {
		if r, err := f.read(name); err == nil && !r.IsAside() { // the page over time tells which cannot be read
			out = append(out, html.Past{At: r.StartedAt, Vitals: r.Vitals})
		}
	}
	return out, nil
}

// modeOf returns the mode of a new file. It follows the files that are there, so that a web server can go on reading a shared folder.
func (f *Folder) modeOf(name string) fs.FileMode {
	like, mode := "latest.json", fs.FileMode(0o600)
	switch {
	case name == "latest.prom":
		like, mode = name, 0o644
	case path.Ext(name) == ".html":
		like = "index.html"
	}
	if info, err := f.root.Stat(like); err == nil {
		return info.Mode().Perm()
	}
	return mode
}

// write writes a file whole, or leaves what was there.
func (f *Folder) write(name string, body func(io.Writer) error) error {
	var b bytes.Buffer
	if err := body(&b); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Join(f.path, name), err)
	}
	draft, err := atomicfile.Create(f.root, atomicfile.NameIn(path.Dir(name)), f.modeOf(name))
	if err != nil {
		return err
	}
	return draft.Save(name, b.Bytes(), nil)
}

// retain takes away the oldest runs beyond keep, and what killed runs have left.
// It touches no file that a run did not make.
func (f *Folder) retain(keep int, now, horizon time.Time) error {
	names, err := f.history(horizon)
	if err != nil {
		return err
	}
	remove := func(name string) error {
		if err := f.root.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) { // another may be quicker
			return err
		}
		return nil
	}
	for _, name := range names[:max(0, len(names)-keep)] {
		for _, form := range slices.Backward(forms) { // without its JSON it is no run
			if err := remove(path.Join(sub, name+"."+form)); err != nil {
				return err
			}
		}
	}
	for _, dir := range []string{".", sub} {
		entries, err := fs.ReadDir(f.root.FS(), dir)
		if err != nil {
			return err
		}
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), unfinished) && !f.orphan(dir, e.Name()) {
				continue
			}
			if st, err := e.Info(); err == nil && now.Sub(st.ModTime()) > abandoned {
				if err := remove(path.Join(dir, e.Name())); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// orphan is a page or the metrics of a run that was killed before its JSON.
func (f *Folder) orphan(dir, name string) bool {
	ext := path.Ext(name)
	if dir != sub || ext != ".html" && ext != ".prom" || !named().MatchString(strings.TrimSuffix(name, ext)+".json") {
		return false
	}
	_, err := f.root.Stat(path.Join(sub, strings.TrimSuffix(name, ext)+".json"))
	return errors.Is(err, fs.ErrNotExist)
}

// refresh writes what stands for all runs: the names that stay, and the page over
// time.
func (f *Folder) refresh(horizon time.Time) error {
	names, err := f.history(horizon)
	for range maxRounds {
		if err != nil {
			return err
		}
		if err := f.stand(names); err != nil {
			return err
		}
		var again []string
		if again, err = f.history(horizon); err == nil && slices.Equal(names, again) {
			return nil
		}
		names = again
	}
	return err
}

// stand writes what stands for just these runs.
func (f *Folder) stand(names []string) error {
	older := max(0, len(names)-Shown)
	var told []html.Run
	var before *report.Report
	var open []report.Incident
	latest := ""
	for _, name := range names[older:] {
		at, _, _ := strings.Cut(name, "-")
		run := html.Run{Page: sub + "/" + name + ".html"}
		run.At, _ = time.Parse(stamp, at)
		r, err := f.read(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue // another run has taken it away
		case err != nil:
			run.Lost = err.Error()
		case r.IsAside():
			continue
		default:
			run.Cluster, run.Status, run.Totals, run.Vitals = r.Cluster, r.Status, r.Totals, r.Vitals
			if before != nil && before.Stamp().Cluster.IsOther(r.Stamp().Cluster) {
				open = nil
			}
			if before != nil {
				run.Changes = diff.Compare(before, r)
			}
			open = incident.Open(incident.Follow(open, r))
			run.Problems, run.Episodes, run.Marks = troubles(r, told, open), diff.Episodes(before, r), html.Marks(r)
			before, latest = r, name
		}
		told = append(told, run)
	}
	if latest != "" {
		for _, form := range forms {
			b, err := f.root.ReadFile(path.Join(sub, latest+"."+form))
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err == nil {
				err = f.write("latest."+form, func(w io.Writer) error { _, err := w.Write(b); return err })
			}
			if err != nil {
				return err
			}
		}
	}
	return f.write("index.html", func(w io.Writer) error { return html.Index(w, told, older) })
}
