package evidence

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/jsontree"
)

// Evidence is what was read of a set of files. It is a Source, and safe for
// use by several goroutines once it is read.
type Evidence struct {
	// At is when the evidence is from: as the caller gave it, else the latest
	// time in it, else the time of its newest file. It is zero if nothing tells.
	At    time.Time
	Dated string    // how At is known, as words that follow it; empty if it is not
	Read  []string  // names of the files that were read, sorted
	Left  []Skipped // those that were not, or not whole

	// Window is the time between the two samples of a process of which there are
	// two, the longest of several; zero if there are none.
	Window time.Duration

	// Excerpt is set if the evidence is a few files. It makes the report shorter, and sets [logs.Log.InputLines].
	Excerpt bool
	// Incomplete is set if reading ended early: at a timeout, a limit, or a truncated or damaged file.
	Incomplete bool
	// LostObjects names the files with a list of nodes or pods that could not be read.
	LostObjects []string

	signs        sharedSigns
	distribution *distro.Profile // nil if it is not known
	recognisedBy string
	since, until time.Time
	bundled      bool // it has the control plane's pods, or logs in the layout of a tool that collects them
	statusCount  map[interpret.Emitter]int
	statusFiles  map[interpret.Emitter]string // a file that has statuses of each sort
	stateful     map[int]bool                 // ranks of the parts that hold more than logs
	inPart       []Skipped                    // for the start of Left
	contested    bool                         // two parts have objects of one kind
	given        bool                         // the caller gave At
	apart        time.Duration                // between samples, as the caller gave it; 0 if not
	noYear       bool                         // the latest time is of a log that does not tell its year
	latest       time.Time
	observed     time.Time        // the latest time outside the logs
	objects      map[string]*held // by API version and kind
	bodies       []*body
	statuses     []*status
	members      []*member // of etcd's own list
	reports      []*report
	hashes       map[uint64][]byte // of what etcd's members hold, by member
	hashRows     []hashRow         // of those whose member is not known yet
	release      string            // version of the API server, "v1.30.0"
	logs         []logs.Log
	messages     []message // events and statuses, until all files are read
	quoted       *message  // counts only if no event or pod has a message of the scheduler
	repaired     []message // those that are over
	health       map[objectRef]health
	listings     map[repetition][]objectRef // the pods that each printed last
	restarts     map[objectRef]int
	stopped      map[string]bool        // by the first 12 digits of a container's ID
	claimUsers   map[objectRef][]string // names of the pods that mount a claim
	emptyLists   map[string]bool        // by resource
	savedEmpty   map[string]bool        // those in the file that a check asks for, which no directory ties to a namespace
	podless      []string               // the directories that hold an empty PodList
	configMaps   map[string][]byte      // kubeadm's, reduced, by URL
	salvaged     []logs.Log             // found in JSON or YAML of no known kind
	instances    []*instance
	requests     []logRequest
	runs         map[objectRef]podRun
	healthySince map[objectRef]time.Time
	running      map[string]time.Duration // the ages of the control plane's containers
	allDescribed bool                     // the output of a command describes every node
	hostStates   []*hostState
	newest       time.Time // when the newest file that was read was written

	offline   offline.Files
	audit     audit.Tally
	database  func(*input) error // reads an etcd database into offline
	auxiliary []string           // the other files of etcd data directories

	damaged  map[string]error // the compressed files whose content turned out to be wrong
	excluded map[string]error // those that an earlier reading has found

	ended       func() error // why no more is to be read; nil while more is
	files       int          // that were met in archives
	staged      []staged
	parser      jsontree.Parser
	decoder     jsontree.Decoder
	packs       packs
	objectBytes int          // that the objects take in memory
	list        bool         // the staged objects are of a list
	stored      int64        // bytes held in memory
	looked      atomic.Int64 // bytes looked at, by all readers
}

// More files than these are presented as a bundle. No diagnosis depends on it.
const maxExcerptFiles = 20

// A Skipped file is one that was not read, or not whole, and why.
type Skipped struct{ Name, Why string }

// Options are what the caller knows of the evidence.
type Options struct {
	At    time.Time     // when it is from; zero if only it tells
	Apart time.Duration // between two samples of one process; zero if only they tell

	// Since and Until restrict logs and events to a period. Either may be zero.
	Since, Until time.Time

	Distribution string // empty if only the files tell

	Databases DatabaseReader // if nil, etcd databases are skipped
}

// New reads files into Evidence. A file that cannot be read is left out and
// said to be; it is an error if none can. When the context ends, what was read
// by then counts. Files are opened in the order of their names, and several
// may be read at once.
func New(ctx context.Context, files []File, o Options) (*Evidence, error) {
	files = slices.Clone(files)
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	e := emptyEvidence(ctx, o)
	e.readAll(files)
	// A checksum comes after the content, which is in the index by then.
	if damaged := e.damaged; len(damaged) > 0 {
		if slices.ContainsFunc(files, func(f File) bool { return f.Once }) {
			name := slices.Min(slices.Collect(maps.Keys(damaged)))
			return nil, errors.New(plain(name + ": " + damaged[name].Error()))
		}
		e = emptyEvidence(ctx, o)
		e.excluded, e.Incomplete = damaged, true
		e.readAll(files)
	}
	return e.complete(files)
}

func emptyEvidence(ctx context.Context, o Options) *Evidence {
	e := &Evidence{ended: func() error { return whyEnded(ctx) }, At: o.At, given: !o.At.IsZero(), apart: o.Apart, objects: map[string]*held{}, hashes: map[uint64][]byte{}}
	e.health, e.claimUsers, e.emptyLists = map[objectRef]health{}, map[objectRef][]string{}, map[string]bool{}
	e.since, e.until, e.stateful = o.Since, o.Until, map[int]bool{}
	e.restarts, e.statusFiles = map[objectRef]int{}, map[interpret.Emitter]string{}
	e.listings, e.runs = map[repetition][]objectRef{}, map[objectRef]podRun{}
	e.statusCount, e.configMaps = map[interpret.Emitter]int{}, map[string][]byte{}
	e.decoder = jsontree.Decoder{Keep: allowlist.Keeps, Limit: maxObjectSize}
	e.damaged, e.savedEmpty = map[string]error{}, map[string]bool{}
	e.audit.Since, e.audit.Until = o.Since, o.Until
	e.database = func(in *input) error { return e.readDatabase(ctx, o.Databases, in) }
	if o.Distribution != "" {
		e.distribution = distro.Named(o.Distribution)
	}
	return e
}

// complete relates what the files hold, once all are read.
func (e *Evidence) complete(files []File) (*Evidence, error) {
	contested := e.contested // objects that are derived from here on are of no part
	e.Excerpt = len(files)+e.files <= maxExcerptFiles
	e.offline.Audit = e.audit.Summary()
	e.dropManifests()
	e.bundled = e.isBundle()
	e.keepSalvaged()
	for _, name := range e.auxiliary { // last, so that they do not hide why the database was skipped
		e.skip(name, "of an etcd data directory, only the database is read")
	}
	if err := e.ended(); err != nil && len(e.Read) == 0 {
		return nil, err
	}
	if len(files) == 0 {
		return nil, errors.New("it contains no files")
	}
	if len(e.Read) == 0 {
		return nil, &UnreadableError{Left: e.Left}
	}
	slices.Sort(e.Read)
	newest := e.newest
	e.dateLogs(newest)
	e.dropLaterState()
	switch {
	case e.given:
		e.Dated = "as given"
	case !e.latest.IsZero() && e.noYear:
		e.At, e.Dated = e.latest, "the latest time in it; the year is a guess"
	case !e.latest.IsZero():
		e.At, e.Dated = e.latest, "the latest time in it"
	case !newest.IsZero():
		// Objects date to the second: what is half a second later than they could
		// say would make ages of 40 s into 41 s.
		e.At, e.Dated = newest.Truncate(time.Second), "when its newest file was written or piped in, as it holds no time itself"
	default:
		e.At = time.Unix(0, 0)
	}
	e.At = e.At.UTC()
	e.supersede()
	e.placeLogs()
	e.markCollectorErrors()
	e.alignLeases()
	e.endRecovered()
	e.endOutdated()
	e.resolveMessages()
	e.recognise()
	e.resolveHosts()
	e.date()
	e.pair()
	e.unround()
	e.ownHashes()
	e.assemble()
	e.nameLogs()
	e.Left, e.contested = append(e.inPart, e.Left...), contested
	return e, nil
}

func (e *Evidence) readAll(files []File) {
	seq := newSequence()
	for i, f := range files {
		t := seq.next()
		if err := e.ended(); err != nil && i > 0 {
			e.endTurn(t, fmt.Sprintf("%s and all after it, %d in all", f.Name, len(files)-i), err)
			break
		}
		in, c, err := e.input(f)
		if err != nil {
			e.endTurn(t, f.Name, err)
			continue
		}
		in.alone, in.turn = len(files) == 1, t
		go e.takeInTurn(in, c)
	}
	seq.wait()
}

// takeInTurn reads and closes a file of a sequence.
func (e *Evidence) takeInTurn(in *input, file io.Closer) {
	err := e.take(in)
	file.Close()
	e.endTurn(in.turn, in.name, err)
}

// endTurn ends the turn of a file, which is skipped if there is an error.
func (e *Evidence) endTurn(t *turn, name string, err error) {
	if t.wait(); err != nil {
		e.skip(name, err.Error())
		e.Incomplete = e.Incomplete || errors.As(err, new(endedError))
	}
	t.end()
}

// An UnreadableError means that no file could be read.
type UnreadableError struct{ Left []Skipped }

func (e *UnreadableError) Error() string {
	var examples []string
	for _, s := range e.Left[:min(len(e.Left), 3)] {
		examples = append(examples, plain(s.Name+": "+s.Why))
	}
	return "no file could be read: " + strings.Join(examples, "; ")
}

// UnknownFormat reports whether a file was skipped for its format, and not for a limit or damage.
func (e *UnreadableError) UnknownFormat() bool {
	return slices.ContainsFunc(e.Left, func(s Skipped) bool {
		return strings.HasPrefix(s.Why, errNotRecognised.Error()) || s.Why == errNotText.Error()
	})
}

// plain takes control characters out of what goes to a terminal.
func plain(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, s)
}

// saw takes note of a time that the evidence holds.
func (e *Evidence) saw(t time.Time) {
	if e.logged(t); t.After(e.observed) {
		e.observed = t
	}
}

// logged takes note of the time of a log line.
func (e *Evidence) logged(t time.Time) {
	if t.After(e.latest) {
		e.latest = t
	}
}

// date gives what is dated relative to the time of the evidence its own time.
func (e *Evidence) date() {
	clocked := e.clocked()
	for _, h := range e.objects {
		for _, o := range h.items {
			if o.bare && h.kind.Name != "Event" { // text has all that checks read of an Event
				objects.SetView(o.Object, o.view())
			}
			if created := o.GetCreationTimestamp(); o.age >= 0 && created.IsZero() {
				o.setCreated(e.At.Add(-o.age))
			} else if !clocked && o.packed != nil {
				o.packed.undated = true
			} else if !clocked {
				objects.SetUndated(o.Object)
			}
		}
	}
	for i := range e.logs {
		e.logs[i].At = e.At
	}
}

// skip says why a file does not count.
func (e *Evidence) skip(name, why string) { e.Left = append(e.Left, Skipped{name, why}) }

// partly says why some of a file does not count.
func (e *Evidence) partly(name, why string) {
	e.inPart = append(e.inPart, Skipped{name, "in part: " + why})
}

// An endedError is that reading was ended from outside: what was being read may
// be sound.
type endedError struct{ cause error }

func (e endedError) Error() string { return "it was only partly read: " + e.cause.Error() }
func (e endedError) Unwrap() error { return e.cause }

func whyEnded(ctx context.Context) error {
	switch {
	case ctx.Err() == nil:
		return nil
	case errors.Is(context.Cause(ctx), context.Canceled):
		return endedError{errors.New("interrupted")}
	}
	return endedError{context.Cause(ctx)}
}
