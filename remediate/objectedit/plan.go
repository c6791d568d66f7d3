package objectedit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A Cluster is where edits are planned and undone.
type Cluster struct {
	api
	server  string
	uid     string // of kube-system; empty if the user may not read that
	Journal journal.Dir
	note    func(format string, a ...any)
	// Archive takes the objects of a bulk deletion. Connection is for the printed command that creates them again.
	Archive    txn.Archive
	Connection command.Connection

	conf *rest.Config
	dns  clusterDNS
	try  func(ctx context.Context, namespace, node string) trial // runCanary, except in tests

	silentLeases silentLeases
}

// Connect identifies a cluster. Its edits report progress to note, and query its DNS pods through source.
func Connect(ctx context.Context, conf *rest.Config, source live.Config, dir journal.Dir, note func(string, ...any)) (*Cluster, error) {
	kube, err := writer.NewKube(conf, "ktriage/"+source.Version)
	if err != nil {
		return nil, err
	}
	c := &Cluster{api: api{kube}, server: redact.Text(conf.Host), Journal: dir, note: note, conf: conf}
	c.dns, c.try = clusterDNS{api: c.api, source: source}, c.runCanary
	system, err := c.get(ctx, "/api/v1/namespaces/kube-system")
	if err != nil { // the user may only lack this permission
		if err := CheckAccess(ctx, source); err != nil {
			return nil, err
		}
	}
	c.uid = string(meta(system).GetUID())
	return c, nil
}

// Config returns the connection to the API server.
func (c *Cluster) Config() *rest.Config { return c.conf }

// Plan reads an object and tries its edit as a server-side dry run.
func (c *Cluster) Plan(ctx context.Context, o *edit.Object) (*Edit, error) {
	if err := checkNames(o.Name, o.Namespace); err != nil {
		return nil, err
	}
	if err := checkRevert(o); err != nil {
		return nil, err
	}
	changes, restarted := cutRestart(o.Changes)
	if len(changes) == 0 {
		return nil, txn.ErrNoChange
	}
	r, err := c.resolve(ctx, o.Resource)
	if err != nil {
		return nil, err
	}
	x, label := &object{Path: r.path(o.Namespace) + "/" + o.Name}, r.Kind+" "+o.Name
	if r.Namespaced {
		label = r.Kind + " " + o.Namespace + "/" + o.Name
	}
	creates := changes[0].Op == edit.Create || changes[0].Op == edit.CopyFrom
	now, err := c.get(ctx, x.Path)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", label, err)
	case now != nil && creates:
		return nil, fmt.Errorf("%s exists: %w", label, txn.ErrChanged)
	case now == nil && !creates:
		return nil, fmt.Errorf("%s %w", label, txn.ErrAbsent)
	case meta(now).GetDeletionTimestamp() != nil:
		return nil, fmt.Errorf("%s is being deleted, so an edit could not be undone", label)
	}
	x.Before, x.uid = bare(now), meta(now).GetUID()
	var note string
	switch changes[0].Op {
	case edit.Delete:
		note, err = c.checkDeletion(ctx, r, now)
	case edit.Create:
		err = c.create(ctx, r, x, changes[0].Name)
	case edit.CopyFrom:
		note, err = c.createCopy(ctx, r, x, o.Name, changes[0].Name)
	default:
		if err = c.change(ctx, x, changes, o.Revert != nil); err == nil && r.Kind == "Node" {
			err = c.checkNotHeld(ctx, now, x.After)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", label, err)
	}
	e := c.newEdit(label, note, x)
	if slices.ContainsFunc(changes, func(ch edit.Change) bool { return ch.Op == edit.RollBack || ch.Op == edit.RestoreTemplate }) {
		e.Risk = c.rollbackRisk(ctx, now, x.After)
	}
	if slices.Contains(changes, edit.Change{Op: edit.RestoreTemplate, Name: edit.PodTemplate}) {
		e.Excess = excessOfTemplate(x.Before, x.After)
	}
	if restarted != "" {
		restart, err := c.planRestart(ctx, o.Namespace, restarted)
		if err != nil {
			return nil, fmt.Errorf("restart %s: %w", restarted, err)
		}
		e.Objects = append(e.Objects, restart)
	}
	return e, nil
}

func checkNames(names ...string) error {
	for _, name := range names {
		if len(content.IsPathSegmentName(name)) > 0 || strings.Contains(name, "?") {
			return usererr.Usagef("%q is not a valid name", name)
		}
	}
	return nil
}

// change fills in what is to be sent, and what the API server makes of it. Each change must have an effect, except in a
// revert: some of its settings may have the good value already.
func (c *Cluster) change(ctx context.Context, x *object, changes []edit.Change, isRevert bool) error {
	var doc any = x.Before
	var ofFields []edit.Change
	for _, ch := range changes {
		next, err := c.apply(ctx, x, ch, doc)
		switch {
		case err != nil:
			return err
		case equal(next, doc) && !isRevert && len(changes) > 1:
			return fmt.Errorf("--%s %s: %w", ch.Op, ch.Name, txn.ErrPartNoChange)
		case equal(next, doc) && !isRevert:
			return fmt.Errorf("--%s %s: %w", ch.Op, ch.Name, txn.ErrNoChange)
		case !equal(next, doc) && slices.Contains([]edit.Op{edit.Set, edit.Remove, edit.Append}, ch.Op):
			ofFields = append(ofFields, ch)
		}
		doc = next
	}
	if equal(doc, x.Before) {
		return txn.ErrNoChange
	}
	raw, err := json.Marshal(doc) // YAML has values, such as .inf, that JSON lacks
	if err == nil {
		x.wanted, err = decode(raw)
	}
	if err != nil {
		return err
	}
	if x.After, err = c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return fmt.Errorf("dry run: %w", err)
	}
	if loss := lossFrom(x.Before, x.After); loss != "" {
		return fmt.Errorf("this edit %s, which cannot be undone; use kubectl if that is intended", loss)
	}
	for _, ch := range ofFields {
		p, _ := field.Parse(ch.Name) // Apply has parsed it
		before, _ := p.Get(x.Before)
		after, _ := p.Get(x.After)
		if equal(before, after) && p[0].Key != "stringData" { // which becomes a Secret's data
			return fmt.Errorf("--%s %s: the API server drops this change, or the field has that value already", ch.Op, ch.Name)
		}
	}
	return nil
}

// The objects of a throttle. The precedence is after every default FlowSchema of Kubernetes' own components (up to
// 800), and before kube-system-service-accounts (900) and service-accounts (9000).
const (
	flowControl   = "flowcontrol.apiserver.k8s.io/v1"
	throttleLevel = `{"kind":"PriorityLevelConfiguration","spec":{"type":"Limited","limited":{"nominalConcurrencyShares":1,
		"borrowingLimitPercent":0,"limitResponse":{"type":"Queue","queuing":{"queues":1,"handSize":1,"queueLengthLimit":50}}}}}`
	throttleSchema = `{"kind":"FlowSchema","spec":{"matchingPrecedence":850,"priorityLevelConfiguration":{"name":%s},
		"rules":[{"subjects":[{"kind":"User","user":{"name":%s}}],
		"resourceRules":[{"verbs":%s,"apiGroups":%s,"resources":%s,"namespaces":["*"],"clusterScope":true}]}]}}`
)

// PlanThrottle plans the creation of a priority level and its FlowSchema.
func (c *Cluster) PlanThrottle(ctx context.Context, t *edit.Throttle) (*Edit, error) {
	if !edit.MayThrottle(t.User) {
		return nil, fmt.Errorf("%s is a system component: throttling it can cause an outage", t.User)
	}
	r, err := c.resolve(ctx, t.Resource)
	if err != nil {
		return nil, err
	}
	groups := []string{r.version.Group}
	if r.Name == "events" && slices.Contains([]string{"", "events.k8s.io"}, r.version.Group) {
		groups = []string{"", "events.k8s.io"} // both serve them
	}
	var values []any
	for _, v := range []any{t.Name(), t.User, t.Verbs, groups, []string{r.Name, r.Name + "/status"}} {
		raw, _ := json.Marshal(v) // strings
		values = append(values, raw)
	}
	var objects []*object
	for _, manifest := range []string{throttleLevel, fmt.Sprintf(throttleSchema, values...)} {
		x := new(object)
		x.wanted, _ = decode([]byte(manifest)) // constant, but for the quoted values
		m := meta(x.wanted)
		m.SetAPIVersion(flowControl)
		m.SetName(t.Name())
		x.Path = "/apis/" + flowControl + "/" + strings.ToLower(m.GetKind()) + "s/" + t.Name()
		if x.After, err = c.put(ctx, x, txn.Forward, dryRun); errors.Is(err, txn.ErrChanged) {
			return nil, fmt.Errorf("%s %s exists: %w", m.GetKind(), t.Name(), txn.ErrNoChange)
		} else if err != nil {
			return nil, fmt.Errorf("%s %s: dry run: %w", m.GetKind(), t.Name(), err)
		}
		objects = append(objects, x)
	}
	note := fmt.Sprintf("%s requests of %s for %s queue for a few seats, and get 429 once 50 wait", checks.List(t.Verbs, 8), t.User, r)
	if edit.SystemUser(t.User) {
		note += "; if that add-on provides the network or volumes, new pods may start late"
	}
	return c.newEdit("FlowSchema and priority level "+t.Name(), note, objects...), nil
}

func (c *Cluster) newEdit(label, note string, objects ...*object) *Edit {
	e := &Edit{Cluster: c, record: record{Objects: objects}, caution: note}
	e.Entry = &journal.Entry{Kind: journal.Object, Target: label, Scope: cmp.Or(c.uid, c.server), Server: c.server}
	return e
}

// Open returns a journaled edit, to undo it.
func (c *Cluster) Open(entry *journal.Entry) (*Edit, error) {
	e := &Edit{Cluster: c, Entry: entry, finished: !entry.Stage.Unfinished()}
	if err := utiljson.Unmarshal(entry.Data, &e.record); err != nil || len(e.Objects) == 0 || slices.Contains(e.Objects, nil) {
		return nil, fmt.Errorf("%s does not describe an edit of an object", c.Journal.File(entry.ID))
	}
	if !entry.Concerns(c.uid, c.server) {
		return nil, usererr.Hint(fmt.Errorf("edit %s was made on another cluster, at %s", entry.ID, entry.Server), "select it with --context or --kubeconfig")
	}
	return e, nil
}
