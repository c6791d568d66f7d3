package integration

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

var (
	incidentEnd  = time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC) // of the generated logs
	filesWritten = time.Date(2026, 12, 31, 23, 0, 0, 0, time.UTC)
)

// An incident is an input of doctor.
type incident struct {
	name      string
	files     []inputFile
	captures  []string    // paths
	rewritten []inputFile // if set, the members that replace those of the first capture
	arguments []string    // if set, the files are given one by one in this order, not as a directory
	config    string      // the content of ktriage.yaml, if there is one
}

type inputFile struct{ name, text string }

func (f inputFile) lines() []string { return strings.Split(strings.TrimSuffix(f.text, "\n"), "\n") }

func fileOf(name string, lines ...string) inputFile {
	return inputFile{name, strings.Join(lines, "\n") + "\n"}
}

func (in incident) clone() incident {
	in.files, in.captures = slices.Clone(in.files), slices.Clone(in.captures)
	return in
}

func (in incident) with(files ...inputFile) (incident, precondition) {
	in.files = append(in.files, files...)
	return in, ""
}

func (in incident) equal(o incident) bool {
	return slices.Equal(in.files, o.files) && slices.Equal(in.captures, o.captures) && slices.Equal(in.arguments, o.arguments) &&
		in.config == o.config &&
		(in.rewritten == nil || slices.Equal(in.rewritten, membersOf(o.captures[0])))
}

// names reports whether a target is named after one of the files.
func (in incident) names(target string) bool {
	return slices.ContainsFunc(in.files, func(f inputFile) bool { return strings.Contains(target, path.Base(f.name)) })
}

// String prints the files as a txtar archive, without the middle of long ones.
func (in incident) String() string {
	const most = 40
	var b strings.Builder
	fmt.Fprintln(&b, strings.Join(slices.Concat(in.captures, in.arguments), " "))
	for _, f := range in.files {
		lines := f.lines()
		if n := len(lines); n > most {
			lines = slices.Concat(lines[:most/2], []string{fmt.Sprintf("[%d lines]", n-most)}, lines[n-most/2:])
		}
		fmt.Fprintf(&b, "-- %s --\n%s\n", f.name, strings.Join(lines, "\n"))
	}
	return b.String()
}

// write stores the incident and returns the arguments that name it.
func (in incident) write(t *testing.T) (args []string, remove func()) {
	dir, err := os.MkdirTemp("", "ktriage-property")
	if err != nil {
		t.Error(err)
		return nil, func() {}
	}
	put := func(name string, data []byte) string {
		name = filepath.Join(dir, name)
		for _, err := range []error{
			os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, data, 0o600), os.Chtimes(name, filesWritten, filesWritten),
		} {
			if err != nil {
				t.Error(err)
			}
		}
		return name
	}
	args = slices.Clone(in.captures)
	if in.rewritten != nil {
		args[0] = put("capture.tar.gz", tarOf(in.rewritten))
	}
	for _, f := range in.files {
		put("input/"+f.name, []byte(f.text))
	}
	for _, name := range in.arguments {
		args = append(args, filepath.Join(dir, "input", name))
	}
	if len(in.files) > 0 && in.arguments == nil {
		args = append(args, filepath.Join(dir, "input"))
	}
	if in.config != "" {
		args = append(args, "--config", put("ktriage.yaml", []byte(in.config)))
	}
	return args, func() { os.RemoveAll(dir) }
}

// membersOf unpacks a capture that has been replayed before, and so is known to be sound.
func membersOf(capture string) (members []inputFile) {
	data, _ := os.ReadFile(capture)
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		panic(err)
	}
	archive := tar.NewReader(z)
	for h, err := archive.Next(); err == nil; h, err = archive.Next() {
		text, _ := io.ReadAll(archive)
		members = append(members, inputFile{h.Name, string(text)})
	}
	return members
}

func tarOf(members []inputFile) []byte {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.NoCompression)
	archive := tar.NewWriter(z)
	for _, m := range members {
		archive.WriteHeader(&tar.Header{Name: m.name, Mode: 0o600, Size: int64(len(m.text))})
		io.WriteString(archive, m.text)
	}
	archive.Close()
	z.Close()
	return b.Bytes()
}

func captureIncidents(t *testing.T) (all []incident) {
	for _, name := range recordings(t) {
		all = append(all, incident{name: strings.ReplaceAll(name, "/", "-"), captures: []string{recordingsDir + name + ".tar.gz"}})
	}
	return all
}

func corpusIncidents(t *testing.T, dir string) (all []incident) {
	inputs, _ := filepath.Glob(dir + "/*/input")
	for _, input := range inputs {
		in := incident{name: filepath.Base(filepath.Dir(input))}
		err := fs.WalkDir(os.DirFS(input), ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			text, err := os.ReadFile(filepath.Join(input, name))
			in.files = append(in.files, inputFile{name, string(text)})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, in)
	}
	return all
}

func archives(t *testing.T, pattern string) map[string]*txtar.Archive {
	names, _ := filepath.Glob(pattern)
	all := map[string]*txtar.Archive{}
	for _, name := range names {
		a, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all[strings.TrimSuffix(filepath.Base(name), ".txtar")] = a
	}
	return all
}

func byName(all []incident) []incident {
	slices.SortFunc(all, func(a, b incident) int { return strings.Compare(a.name, b.name) })
	return slices.CompactFunc(all, func(a, b incident) bool { return a.name == b.name })
}

func writtenIncidents(t *testing.T) (all []incident) {
	for name, a := range archives(t, "testdata/incidents/*.txtar") {
		in := incident{name: name}
		for _, f := range a.Files {
			in.files = append(in.files, inputFile{f.Name, string(f.Data)})
		}
		all = append(all, in)
	}
	return byName(all)
}

// TestWrittenIncidents checks that the answer which the properties preserve is the right one.
func TestWrittenIncidents(t *testing.T) {
	t.Parallel()
	all := archives(t, "testdata/incidents/*.txtar")
	for _, in := range writtenIncidents(t) {
		_, want, _ := strings.Cut(strings.TrimSpace(string(all[in.name].Comment)), "\nfirst: ")
		if got := in.diagnose(t).first(); want == "" || !regexp.MustCompile(want).MatchString(got.String()) {
			t.Errorf("%s: got %s, want %q", in.name, got, want)
		}
	}
}

var doctorCommand = regexp.MustCompile(`ktriage doctor (.*)`)

// scriptIncidents returns the files of each doctor command in the CLI's scripts.
func scriptIncidents(t *testing.T) (all []incident) {
	for script, a := range archives(t, "../../cmd/ktriage/testdata/script/*.txtar") {
		for _, command := range doctorCommand.FindAllStringSubmatch(string(a.Comment), -1) {
			in, words := incident{name: script}, strings.Fields(command[1])
			for i, word := range words {
				if i > 0 && words[i-1] != "--from" && strings.HasPrefix(words[i-1], "-") {
					continue
				}
				before := len(in.files)
				for _, f := range a.Files {
					if f.Name == word || strings.HasPrefix(f.Name, word+"/") {
						in.files = append(in.files, inputFile{f.Name, string(f.Data)})
					}
				}
				if len(in.files) > before {
					in.name += "-" + path.Base(word)
				}
			}
			if len(in.files) > 0 {
				all = append(all, in)
			}
		}
	}
	return byName(all)
}

var eventExample = regexp.MustCompile(`^([A-Z][a-z]+[A-Z]\w+|Failed|Unhealthy|Evicted): (.+)`)

const eventsHeader = "NAMESPACE   LAST SEEN   TYPE   REASON   OBJECT   MESSAGE"

// catalogueIncidents turns each example of an error into a pasted line, a pasted run of lines,
// the end of a longer log and, if Events carry it, an Event.
func catalogueIncidents() (all []incident) {
	for _, c := range interpret.Checks() {
		for _, e := range c.Entries {
			if !e.Trouble() || e.Has(interpret.Typed) {
				continue
			}
			writers, name := slices.Concat(e.Emitters, c.Logs), "output.txt"
			if i := slices.IndexFunc(writers, interpret.Emitter.Daemon); i >= 0 {
				name = string(writers[i]) + ".log"
			}
			for i, example := range e.Yes {
				add := func(shape string, f inputFile) {
					all = append(all, incident{name: fmt.Sprintf("%s-%d-%s", e.ID, i, shape), files: []inputFile{f}})
				}
				add("line", fileOf(name, example))
				run := repeatedLine(example, incidentEnd.Add(-2*time.Minute), 13, 10*time.Second)
				add("run", fileOf(name, run...))
				add("log", fileOf(name, append(repeatedLine(harmlessLike(run[0]), incidentEnd.Add(-time.Hour), 29, 2*time.Minute), run...)...))
				if l := logline.Parse(example); slices.Contains(writers, interpret.Events) && l.Format == logline.Text && l.At.IsZero() {
					reason, object := "Failed", "pod/web-0"
					if m := eventExample.FindStringSubmatch(example); m != nil {
						reason, example = m[1], m[2]
					}
					add("event", fileOf("get.txt", eventsHeader, "shop   40s (x9 over 8m)   Warning   "+reason+"   "+object+"   "+example))
				}
			}
		}
	}
	return all
}

func TestAnUnreadableFileDoesNotHideACapture(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Replay)
	in := incident{captures: []string{recordingsDir + "etcd-learner.tar.gz"}, files: []inputFile{fileOf("notes.md", "Ask the storage team.")}}
	if got := in.diagnose(t).first(); got.Check != "etcd-learner-stuck" {
		t.Errorf("got %s, want the stuck learner", got)
	}
}

func TestALaterApplicationLogDoesNotAgeObjects(t *testing.T) {
	t.Parallel()
	lease := fmt.Sprintf("apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: n1, namespace: kube-node-lease}\nspec: {renewTime: %q}\n",
		incidentEnd.Format("2006-01-02T15:04:05.000000Z"))
	in := incident{files: []inputFile{
		{"objects.yaml", lease + waitingPods(1, "web", noCPU, 2*time.Second, "shop")},
		fileOf("billing.log", lineAt(`level=info msg="sent 3 invoices"`, incidentEnd.Add(threeDays))),
	}}
	if got := in.diagnose(t); !got.StartedAt.Equal(incidentEnd) || len(got.Problems) > 0 {
		t.Errorf("got %s at %s, want no problem at %s", got.first(), got.StartedAt, incidentEnd)
	}
}

// A health check that ran in a loop is as old as its last line, and that line is its answer.
func TestALoopOfHealthChecksEndsWithItsLastLine(t *testing.T) {
	t.Parallel()
	const member = "https://10.0.0.2:2379 "
	failing := repeatedLine(member+"is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE", incidentEnd.Add(-time.Minute), 7, 10*time.Second)
	healthy := lineAt(member+"is healthy: successfully committed proposal: took = 3ms", incidentEnd.Add(time.Minute))
	for _, c := range []struct {
		lines []string
		at    time.Time
		first string
	}{
		{failing, incidentEnd, "etcd-nospace-alarm"},
		{append(slices.Clone(failing), healthy), incidentEnd.Add(time.Minute), ""},
	} {
		got := incident{files: []inputFile{fileOf("health.log", c.lines...)}}.diagnose(t)
		if !got.StartedAt.Equal(c.at) || got.first().Check != c.first {
			t.Errorf("got %s at %s, want %q at %s", got.first(), got.StartedAt, c.first, c.at)
		}
	}
}
