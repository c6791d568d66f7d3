package etcd

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
	"github.com/ktriage/ktriage/internal/model/setup"
)

const (
	// worthwhile is the share of the database that a remedy must free, and that a holder must have to be named as the cause.
	worthwhile = 0.25
	// dominant is the share of a resource from which one family or namespace stands for it.
	dominant = 0.6
	// disarmable is the share of the quota below which the alarm is cleared before anything is
	// deleted. It allows for an estimate: etcd-nospace itself stops at 90%.
	disarmable = 0.8
)

// LacksSpace reports whether a finding says that the main etcd is full or filling now.
func LacksSpace(f checks.Finding) bool {
	return f.Status.Bad() && !f.Observation.Ended() && len(f.Values(etcd.StoreMark)) == 0 && slices.Contains([]condition.Kind{
		condition.NoSpaceAlarm, condition.DBNearQuota, condition.DBLarge, condition.DBGrowing,
	}, f.Observation.Kind)
}

// WorthWeighing reports false if free pages explain the size, or the database is still small.
func WorthWeighing(snap *collectors.Snapshot) bool {
	db := fullest(snap)
	small := float64(db.Size) < min(worthwhile*float64(db.Quota), dbLargeWarn)
	return !small && float64(db.InUse) >= worthwhile*float64(db.Size)
}

// fullest returns the largest database. If only the API server tells, all of it counts as in use.
func fullest(snap *collectors.Snapshot) (db etcd.Space) {
	members, _ := etcd.DB.Answers(snap)
	for _, a := range members {
		if a.Gap == nil && a.Value.Size > db.Size {
			db = a.Value
		}
	}
	if db.Size > 0 {
		return db
	}
	servers, _ := apiserver.StorageSize.Answers(snap)
	for _, a := range servers {
		_, size := a.Value.Main()
		db.Size, db.InUse = max(db.Size, size), max(db.Size, size)
	}
	return db
}

// relieves reports whether freeing so many bytes is worth a pause of each member, and ends the warning.
func relieves(db etcd.Space, freed int64) bool {
	return freed > 0 && float64(freed) >= worthwhile*float64(db.Size) &&
		(db.Quota <= 0 || float64(db.Size-freed) < quotaWarn*float64(db.Quota))
}

// A holder is the part of the database that has to shrink.
type holder int

const (
	unknownHolder holder = iota
	freePages
	oldRevisions
	liveObjects
)

// A filling is a database and what is known of its parts.
type filling struct {
	etcd.Space
	load.Contents
	direct        bool // etcd itself told the sizes
	members       int
	alarm         bool
	compactionOff bool
	stalled       bool // compaction

	now          time.Time
	largestQuota int64 // of any member
	isStaticPod  bool
	// mayStopWriter says that no webhook is known to depend on the Deployment of the Source.
	mayStopWriter bool
	// disk has the data of this node's member. It is nil if the run is not on such a node.
	disk *host.Place
}

// history is what neither live objects nor free pages account for.
func (d filling) history() int64 {
	if !d.Complete {
		return 0
	}
	return max(0, d.InUse-d.Live)
}

// holder prefers the remedies that delete no object.
func (d filling) holder() holder {
	switch {
	case relieves(d.Space, d.Free()) && d.Free() >= d.history():
		return freePages
	case relieves(d.Space, d.Free()+d.history()) && (d.history() >= d.Live || d.stalled):
		return oldRevisions
	case len(d.Resources) == 0:
		return unknownHolder
	case d.Resources[0].Bytes == 0 && d.Resources[0].Resource == "secrets" && d.hasHelm(), d.Live > 0 && float64(d.Live) >= worthwhile*float64(d.InUse):
		return liveObjects
	}
	return unknownHolder
}

// ExplainSpace returns the findings, with what holds the space and the fitting remedies added to those that lack it.
func ExplainSpace(findings []checks.Finding, snap *collectors.Snapshot, c load.Contents) []checks.Finding {
	d := filling{Space: fullest(snap), Contents: c, now: snap.At}
	members, _ := etcd.DB.Answers(snap)
	d.members = len(members)
	for _, member := range members {
		quota := member.Value.Quota
		d.largestQuota = max(d.largestQuota, quota)
		if quota > 0 && quota < d.Quota { // one full member raises the alarm for all
			d.Quota = quota
		}
	}
	pods, _ := cluster.InRole(snap, cluster.RoleEtcd)
	d.isStaticPod = slices.ContainsFunc(pods, func(pod cluster.Instance) bool { return !pod.MadeUp })
	disks, _ := host.Storage.One(snap)
	if data, found := disks.Data(); found {
		d.disk = &data
	}
	d.mayStopWriter = c.Source != nil && servesNoWebhook(snap, c.Source.Deployment.Namespace)
	d.direct = slices.ContainsFunc(members, func(a collectors.Answer[etcd.Space]) bool { return a.Gap == nil })
	stalled := func(f checks.Finding) bool {
		return f.Status.Bad() && f.Check == CompactionStalled.ID && len(f.Values(etcd.StoreMark)) == 0
	}
	for _, f := range findings {
		d.alarm = d.alarm || LacksSpace(f) && f.Observation.Kind == condition.NoSpaceAlarm
		d.stalled = d.stalled || stalled(f)
		d.compactionOff = d.compactionOff || f.Marked(compactionOff)
	}
	findings = slices.Clone(findings)
	for i, f := range findings {
		if !LacksSpace(f) && !(stalled(f) && d.holder() == oldRevisions) {
			continue
		}
		v := findings[i].Revise()
		if ago, isKnown := d.lastHadRoom(); isKnown {
			v.Measure(setup.HadRoom, ago.Seconds())
		}
		// A small database says nothing about what will fill it, or what raised the alarm.
		if f.Observation.Kind != condition.DBLarge && float64(d.Size) < worthwhile*float64(d.Quota) {
			continue
		}
		v.Evidence = slices.Clone(v.Evidence)
		if d.addEvidence(v); d.holder() == unknownHolder {
			continue
		}
		if d.holder() != freePages || f.Observation.Kind == condition.NoSpaceAlarm { // each member gives its own free pages
			d.addNotes(v)
		}
		v.Remedies, v.OwnRemediesOnly = d.remedies(), true
	}
	return findings
}

// addNotes names the holder of the space and, for old revisions, the object that is rewritten most.
func (d filling) addNotes(v *checks.Verdict) {
	v.Note(checks.NoteReason, "%s", d.describe())
	if d.holder() == liveObjects {
		v.Note(checks.NoteReason, "%s", d.describeWriter())
	}
	if d.holder() == liveObjects && d.alarm && d.Quota > 0 && !d.isCompactionEnough() {
		v.Note(checks.NoteReason, "%s", d.describeCompaction())
	}
	if h, ok := d.hotObject(); ok && d.holder() == oldRevisions {
		text := fmt.Sprintf("%s has been written %d times", subject.OfResource(h.Resource, h.Namespace, h.Name), h.Count)
		if h.Manager != "" {
			text += ", last by " + h.Manager
		}
		v.Note(checks.NoteReason, "%s", text)
	}
}

func (d filling) describe() string {
	switch d.holder() {
	case freePages:
		return fmt.Sprintf("defragmenting would free %s (%s)", checks.Bytes(d.Free()), d.share(d.Free()))
	case oldRevisions:
		return d.describeHistory()
	}
	top := d.Resources[0]
	text := fmt.Sprintf("%d %s hold %s (%s)", top.Count, top.Resource, size(top), d.share(top.Bytes))
	switch {
	case top.Bytes == 0:
		text = fmt.Sprintf("%d %s probably fill most of the database (their size is not measured)", top.Count, top.Resource)
	case !d.Scanned:
		text = fmt.Sprintf("%d %s hold %s (%s, estimated through the API server)", top.Count, top.Resource, size(top), d.share(top.Bytes))
	}
	if h, ok := d.helm(); ok {
		if int64(h.revisions) == top.Count {
			return text + ", all of them " + h.what()
		}
		return text + ", mostly " + h.String()
	}
	if f, ok := d.family(); ok {
		if f.Count == top.Count && f.Count > 1 {
			return text + ", all of them " + familyOrigin(f)
		}
		return text + ", mostly " + family(f)
	}
	if namespace, _ := d.fullestNamespace(); namespace != "" {
		return text + ", mostly in namespace " + namespace
	}
	return text
}

func (d filling) describeHistory() string {
	what := "old revisions"
	if !d.direct {
		what = "old revisions and free pages"
	}
	text := fmt.Sprintf("%s hold about %s (%s)", what, checks.Bytes(d.history()), d.share(d.history()))
	if !d.Scanned {
		text = fmt.Sprintf("%s probably hold about %s (%s), since the API server estimates only %s of live objects",
			what, checks.Bytes(d.history()), d.share(d.history()), checks.Bytes(d.Live))
	}
	return text
}

func (d filling) hotObject() (load.Holding, bool) {
	if len(d.Rewritten) == 0 || float64(d.Rewritten[0].Bytes) < worthwhile*float64(d.history()) {
		return load.Holding{}, false
	}
	return d.Rewritten[0], true
}

func (d filling) share(bytes int64) string {
	if d.Size == 0 {
		return checks.Percent(float64(bytes)/float64(max(1, d.Live))) + " of the live objects"
	}
	return checks.Percent(min(1, float64(bytes)/float64(d.Size))) + " of the database"
}

func size(h load.Holding) string {
	if h.Estimated {
		return "about " + checks.Bytes(h.Bytes)
	}
	return checks.Bytes(h.Bytes)
}

func family(f load.Holding) string { return fmt.Sprintf("%d %s", f.Count, familyOrigin(f)) }

func familyOrigin(f load.Holding) string {
	text := f.Origin.String()
	if f.Manager != "" {
		text += ", created by " + f.Manager
	}
	return text
}

// weight adds up families by size, or by number if none was measured.
func (d filling) weight(families ...load.Holding) (n float64) {
	for _, f := range families {
		if d.Families[0].Bytes > 0 {
			n += float64(f.Bytes)
		} else {
			n += float64(f.Count)
		}
	}
	return n
}

// family returns the one that stands for the largest resource.
func (d filling) family() (load.Holding, bool) {
	if len(d.Families) == 0 || d.weight(d.Families[0]) < dominant*d.weight(d.Families...) || !d.representative() {
		return load.Holding{}, false
	}
	return d.Families[0], true
}

// representative reports false if the families are too small a part of their resource to speak for it.
func (d filling) representative() bool {
	var count, bytes int64
	for _, f := range d.Families {
		count, bytes = count+f.Count, bytes+f.Bytes
	}
	return float64(count) >= worthwhile*float64(d.Resources[0].Count) || bytes > 0 && float64(bytes) >= worthwhile*float64(d.Resources[0].Bytes)
}

func (d filling) mainNamespace(families []load.Holding) string {
	by := map[string]float64{}
	for _, f := range families {
		by[f.Namespace] += d.weight(f)
	}
	if namespace, n := sample.Top(by); n >= dominant*d.weight(families...) && d.representative() {
		return namespace
	}
	return ""
}

// fullestNamespace returns the namespace that has most of the largest resource, and its share. It may return none.
func (d filling) fullestNamespace() (namespace string, share float64) {
	if d.Source != nil {
		return d.Source.Namespace, d.Source.Share
	}
	namespace = d.mainNamespace(d.Families)
	if namespace == "" {
		return "", 0
	}
	inside := slices.DeleteFunc(slices.Clone(d.Families), func(f load.Holding) bool { return f.Namespace != namespace })
	return namespace, d.weight(inside...) / d.weight(d.Families...)
}

// kept returns what a compaction and a defragmentation would leave.
func (d filling) kept() int64 { return d.InUse - d.history() }

// fitsWithout reports whether the alarm could be disarmed after so many bytes of objects are deleted.
func (d filling) fitsWithout(deleted int64) bool {
	return float64(d.kept()-deleted) < disarmable*float64(d.Quota)
}

func (d filling) isCompactionEnough() bool { return d.fitsWithout(0) }

func (d filling) describeCompaction() string {
	if !d.Complete {
		return "compaction and defragmentation alone may not free enough"
	}
	return "compaction and defragmentation alone would free only about " + checks.Bytes(d.Size-d.kept())
}

// A helmHistory is the stored revisions of one Helm release, of those in a namespace, or of all.
type helmHistory struct {
	resource, namespace, release string
	revisions, releases, bytes   int64
	partial                      bool // there may be more
}

func (h helmHistory) String() string {
	count := fmt.Sprint(h.revisions)
	if h.partial {
		count = "at least " + count
	}
	return count + " " + h.what()
}

func (h helmHistory) what() string {
	return "revisions of " + h.scope() + " (type helm.sh/release.v1)"
}

func (h helmHistory) scope() string {
	switch {
	case h.release != "" && h.namespace != "":
		return "Helm release " + h.namespace + "/" + h.release
	case h.release != "":
		return "the Helm releases named " + h.release
	case h.namespace != "":
		return "the Helm releases in namespace " + h.namespace
	}
	return "the Helm releases in all namespaces"
}

func (d filling) hasHelm() bool {
	_, ok := d.helm()
	return ok
}

// helm returns the narrowest set of releases whose history stands for the largest resource.
func (d filling) helm() (h helmHistory, ok bool) {
	fs := slices.DeleteFunc(slices.Clone(d.Families), func(f load.Holding) bool { return f.HelmRelease() == "" })
	// By number a quarter will do: a revision holds a whole chart, and most other Secrets a few keys.
	if len(fs) == 0 || d.weight(fs...) < worthwhile*d.weight(d.Families...) || fs[0].Bytes > 0 && 2*d.weight(fs...) < d.weight(d.Families...) {
		return h, false
	}
	h.resource = fs[0].Resource
	if d.weight(fs[0]) >= dominant*d.weight(fs...) && d.representative() {
		h.namespace, h.release, fs = fs[0].Namespace, fs[0].HelmRelease(), fs[:1]
	} else if h.namespace = d.mainNamespace(fs); h.namespace != "" {
		fs = slices.DeleteFunc(fs, func(f load.Holding) bool { return f.Namespace != h.namespace })
	}
	h.revisions, h.releases = load.HelmRevisions(fs)
	var listed int64
	for _, f := range d.Families {
		listed += f.Count
	}
	for _, f := range fs {
		h.bytes += f.Bytes
	}
	h.partial = listed < d.Resources[0].Count && (h.release == "" || !d.Scanned)
	return h, h.revisions >= 2*h.releases
}

func (d filling) addEvidence(v *checks.Verdict) {
	source := "the API server's estimate, up to a minute old"
	if d.Scanned {
		source = "a sample of etcd's keys"
	}
	saw := func(field string, values ...string) {
		if len(values) > 0 {
			v.Evidence = append(v.Evidence, checks.Evidence{
				Fact: "etcd.contents", Target: v.Target, Field: field, Value: checks.List(values, len(values)), Source: source,
			})
		}
	}
	first := func(hs []load.Holding, name func(load.Holding) string) (out []string) {
		for _, h := range hs[:min(len(hs), 3)] {
			if out = append(out, name(h)); h.Bytes > 0 {
				out[len(out)-1] += " (" + size(h) + ")"
			}
		}
		return out
	}
	if d.Complete && d.direct {
		saw("contents", "live objects "+checks.Bytes(d.Live), "old revisions and overhead "+checks.Bytes(d.history()), "free pages "+checks.Bytes(d.Free()))
	}
	saw("largest resources", first(d.Resources, func(h load.Holding) string { return fmt.Sprint(h.Count, " ", h.Resource) })...)
	if len(d.Families) > 0 {
		saw(cmp.Or(d.Families[0].Resource, "families"), first(d.Families, family)...)
	}
}
