package objectedit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/ownership"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An Edit is the target of a transaction.
type Edit struct {
	*Cluster
	Entry *journal.Entry
	record
	// Risk is a possible loss that only the operator can rule out, so the edit must not be made unattended. The preview has it.
	Risk string
	// Excess says what a revert takes back besides the mistake. The preview has it too.
	Excess string
	Detail Detail
	Pace   Pace
	// IsDryRun spares the preview the signs, each of which waits for a slow webhook.
	IsDryRun bool

	isGenerated      bool // the new content differs each time that the edit is planned
	restoresDefaults bool // the objects grant only what the default RBAC policy does

	caution   string   // for the preview
	doubt     string   // why the edit cannot count as verified
	finished  bool     // it was verified by an earlier run
	expected  []string // the signs that must work after the latest write
	floor     int      // the replicas that must be available after going back
	rollout   *rollout
	withdrawn string   // the revision of a StatefulSet that was taken back
	network   *network // nil unless the edit concerns Services or DNS
	inventory *inventory

	signsTaken time.Time // by the latest preview

	keptFields error // why Helm has not got its fields back after the latest write

	earlierPods map[types.UID]bool // from before the latest write; nil unless that may start a migration
	ranOnData   string             // a pod that has run since
}

// A record is what the journal keeps for an undo.
type record struct {
	Objects   []*object `json:"objects"`
	Worked    []string  `json:"worked"`              // the signs before the edit
	Available int       `json:"available,omitempty"` // the replicas before the edit

	Passed []canary.Stage `json:"passed,omitempty"` // the exercises before the edit
	Failed []canary.Stage `json:"failed,omitempty"`
}

// An object is one object of an edit. Before is nil if the edit creates it, and After if the edit deletes it.
type object struct {
	Path   string   `json:"path"`
	Before document `json:"before"`
	After  document `json:"after"`
	// Restart is set for a workload that is only restarted, so that its pods read the object before it.
	Restart bool `json:"restart,omitempty"`
	// Released is set for a deleted object that loses finalizers, and may then be gone.
	Released bool `json:"released,omitempty"`
	// Managers are the field managers before the latest write, if Helm is one of them.
	Managers managers `json:"managers,omitempty"`

	// Until the first write: what was read, and what is sent.
	written bool
	uid     types.UID
	wanted  document
	// mayBeWritten is set if the first write failed in a way that does not rule out its effect.
	mayBeWritten bool
}

// UnmarshalJSON reads an object that may have been written.
func (x *object) UnmarshalJSON(raw []byte) error {
	type plain object
	x.written = true
	return utiljson.Unmarshal(raw, (*plain)(x))
}

func (x *object) either() document {
	if x.Before == nil {
		return x.After
	}
	return x.Before
}

// last returns the object that is written last. If the edit changes or restarts a workload, it is that workload.
func (r *record) last() *object { return r.Objects[len(r.Objects)-1] }

func (x *object) ends(d txn.Direction) (from, to document) {
	if d == txn.Back {
		return x.After, x.Before
	}
	return x.Before, x.After
}

// next returns what the object, as it is now, is to become. The first write needs it as it was read, but for its status.
// Any other changes only the fields of the edit, and keeps those that somebody else has changed since.
func (x *object) next(now document, d txn.Direction) (_ document, kept []string, err error) {
	from, to := x.ends(d)
	switch is := bare(now); {
	case d == txn.Forward && !x.written:
		if meta(now).GetUID() != x.uid || !equal(is, x.Before) {
			return nil, nil, txn.ErrChanged
		}
		return x.wanted, nil, nil
	case has(is, from, to), d == txn.Back && from == nil && is != nil: // its owner has created it again
		return is, nil, nil
	case from != nil && to != nil && is != nil:
		merged, kept := merge(from, to, is, "")
		return merged.(document), kept, nil
	case has(is, to, from):
		return to, nil, nil
	}
	return nil, nil, txn.ErrChanged
}

// maxConflicts is how often a write is repeated because the object has changed since it was read.
const maxConflicts = 8

// put writes an object, and returns what the API server made of it.
func (c *Cluster) put(ctx context.Context, x *object, d txn.Direction, query string) (document, error) {
	for try := 0; ; try++ {
		now, err := c.get(ctx, x.Path)
		if err != nil {
			return nil, err
		}
		if d == txn.Back && x.onlyPauses() && ownerchain.IsPausedAgain(now) {
			return nil, errPausedAgain
		}
		next, kept, err := x.next(now, d)
		if err != nil {
			return nil, err
		}
		if err := destroysData(now, next); err != nil {
			return nil, err
		}
		if now != nil {
			x.Managers = managersUnderHelm(now)
		}
		if !equal(next, bare(now)) {
			now, err = c.write(ctx, x.Path, query, now, next)
		} else if len(kept) > 0 {
			return nil, fmt.Errorf("%s: %w", checks.List(kept, 3), txn.ErrChanged)
		}
		switch {
		case writer.StatusCode(err) == http.StatusConflict && try < maxConflicts: // a controller has written the status
			continue
		case err == nil && len(kept) > 0:
			err = fmt.Errorf("somebody else has changed %s since, which stays; the other fields go back", checks.List(kept, 3))
		}
		return bare(now), err
	}
}

// State implements [txn.Target]. Only the fields of the edit count.
func (e *Edit) State(ctx context.Context) (txn.State, error) {
	var before, after int
	for _, x := range e.Objects {
		now, err := e.get(ctx, x.Path)
		switch now = bare(now); {
		case err != nil:
			return 0, e.stranded(err)
		case has(now, x.Before, x.After), x.Released && now == nil:
			after++
		case has(now, x.After, x.Before):
			before++
		case now == nil || x.Before == nil || x.After == nil:
			return txn.Changed, nil
		default:
			if _, kept := merge(x.After, x.Before, now, ""); len(kept) > 0 {
				return txn.Changed, nil
			}
		}
	}
	switch len(e.Objects) {
	case after:
		return txn.After, nil
	case before:
		return txn.Before, nil
	}
	return txn.Partly, nil
}

// Preview implements [txn.Target]. Going forward, it also takes the signs that the edit must not make worse.
func (e *Edit) Preview(ctx context.Context, d txn.Direction) (p txn.Preview, err error) {
	if e.Objects[0].Released && d == txn.Back {
		return p, errFinalized
	}
	var changes []objectChange
	for _, x := range e.Objects {
		now, err := e.get(ctx, x.Path)
		var next document
		if err == nil {
			next, err = e.put(ctx, x, d, dryRun)
		}
		if err != nil {
			return p, e.stranded(fmt.Errorf("%s: %w", e.Entry.Target, err))
		}
		warnings, err := e.guardPods(ctx, now, next, d)
		if err != nil {
			return p, fmt.Errorf("%s: %w", e.Entry.Target, err)
		}
		p.Notes = append(p.Notes, warnings...)
		changes = append(changes, objectChange{x, now, next})
		e.bind(&p.Binding, x, now, d)
		if x.Released || x.onlyPauses() {
			continue
		}
		if old, w := workloadOf(now), workloadOf(next); old != nil && w != nil {
			w.Status = old.Status
			if effect := w.disturbance(old); effect != noDisturbance || e.Detail != Brief {
				p.Notes = append(p.Notes, e.Entry.Target+": this "+effect)
			}
			if d == txn.Forward {
				e.Available = old.available()
				if e.rollout, err = e.startRollout(ctx, old); err != nil {
					return p, fmt.Errorf("%s: the rollout could not be verified: %w", e.Entry.Target, err)
				}
			}
		}
		notes := []string{localDataNote(now, next)}
		if !x.Restart {
			notes = append(notes, x.migrationNote(d), x.undoLimit())
		}
		if !x.Restart && d == txn.Forward {
			notes = append(notes, ownership.Of(meta(now)).Note())
		}
		isNeedless := func(note string) bool { return note == "" || slices.Contains(p.Notes, note) }
		p.Notes = append(p.Notes, slices.DeleteFunc(notes, isNeedless)...)
	}
	p.Diff = e.diff(changes)
	if e.Objects[0].Released {
		p.Notes = append(p.Notes, e.caution, "this cannot be undone: "+errFinalized.Error())
		return p, e.update()
	}
	if err := e.planExercises(ctx, d, &p); err != nil {
		return p, fmt.Errorf("%s: %w", e.Entry.Target, err)
	}
	if e.caution != "" {
		p.Notes = append(p.Notes, e.caution)
	}
	if e.Excess != "" {
		p.Notes = append(p.Notes, "WARNING: "+e.Excess)
	}
	if e.Risk != "" {
		p.Notes = append(p.Notes, "WARNING: "+e.Risk)
	}
	areSignsFresh := e.Pace != Alone && time.Since(e.signsTaken) < settle/10 // a plan confirms its step at once
	if d == txn.Forward && !e.IsDryRun && !areSignsFresh {
		e.Worked = e.observe(ctx, e.Objects[0], true).working(e.Worked)
		e.signsTaken = time.Now()
	}
	return p, e.update()
}

// bind adds the change of one object. A restart's time and a new certificate differ each time, so they are left out.
func (e *Edit) bind(b *txn.Binding, x *object, now document, d txn.Direction) {
	sent, _, _ := x.next(now, d) // not the result of the dry run, to which admission may add a time; put reports the error
	before := text(bare(now))
	after := text(bare(sent))
	if e.isGenerated || x.Restart {
		before, after = nil, nil
	}
	b.Add(x.Path, string(meta(now).GetUID()), before, after)
}

// update writes the record to the journal entry.
func (e *Edit) update() (err error) {
	e.Entry.Items = nil
	for _, x := range e.Objects {
		item := journal.Item{Name: x.Path, Before: text(x.Before)}
		if x.After != nil {
			item.After = journal.Digest(text(x.After))
		}
		e.Entry.Items = append(e.Entry.Items, item)
	}
	e.Entry.Data, err = json.Marshal(e.record)
	return err
}

// Write implements [txn.Target].
func (e *Edit) Write(ctx context.Context, d txn.Direction) error {
	if e.Objects[0].Released {
		return e.writeReleased(ctx, d)
	}
	objects := slices.Clone(e.Objects)
	e.expected, e.floor = e.Worked, e.Available
	e.keptFields = nil
	if e.finished { // what has broken since the edit is not the fault of its undo
		e.expected = e.observe(ctx, objects[0], false).working(e.Worked)
	}
	if d == txn.Back {
		if !e.last().Restart { // in both directions, the new pods must find the content in place
			slices.Reverse(objects)
		}
		now, _ := e.get(ctx, e.last().Path) // put reports the error
		if w := workloadOf(now); w != nil {
			if e.finished { // its pods may hold data by now, so none is deleted
				e.floor = min(e.floor, w.available())
			} else if w.Spec.UpdateStrategy.Type != "OnDelete" {
				e.withdrawn = w.Status.UpdateRevision
			}
		}
	}
	e.rememberPods(ctx, d)
	if e.inventory == nil {
		e.inventory = e.takeInventory(ctx, e.last().either())
	}
	for i, x := range objects {
		if d == txn.Back && !x.written && !x.mayBeWritten { // whatever is there now is somebody else's
			continue
		}
		result, err := e.put(ctx, x, d, strict)
		if result != nil { // also after a restore of only some fields
			e.keptFields = errors.Join(e.keptFields, e.returnFields(ctx, x))
		}
		if d == txn.Forward && err != nil && !errors.Is(err, txn.ErrChanged) {
			x.mayBeWritten = true
		}
		switch {
		case errors.Is(err, txn.ErrChanged) && i > 0:
			return errors.New(x.Path + ": " + err.Error()) // ErrChanged would promise that nothing was written
		case err != nil && d == txn.Back:
			return e.stranded(err)
		case err != nil:
			return err
		case d == txn.Forward && !x.written:
			x.After, x.written = result, true
		}
	}
	return e.update()
}

// stranded adds the way out to an error that keeps a journaled edit from being restored.
func (e *Edit) stranded(err error) error {
	x := e.Objects[0]
	if !x.written || x.Before == nil || errors.Is(err, txn.ErrChanged) {
		return err
	}
	file, verb := filepath.Join(string(e.Journal), e.Entry.ID+".yaml"), "replace"
	if x.After == nil {
		verb = "create"
	}
	if failed := journal.Replace(file, text(x.Before), nil); failed != nil {
		return fmt.Errorf("%w\nthe saved copy is in %s", err, e.Journal.File(e.Entry.ID))
	}
	return fmt.Errorf("%w\nthe saved copy is %s; if the edit has locked you out, a cluster administrator can kubectl %s -f it", err, file, verb)
}
