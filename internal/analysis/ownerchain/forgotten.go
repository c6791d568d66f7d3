package ownerchain

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// PausableKinds are the owners that ktriage can pause.
var PausableKinds = []schema.GroupKind{ownership.Application, ownership.HelmRelease, ownership.Kustomization}

// ToolOf returns the tool that a pause of an object stops.
func ToolOf(paused ownership.Ref) ownership.Tool {
	if paused.GroupKind() == ownership.Application {
		return ownership.ArgoCD
	}
	return ownership.Flux
}

// ResourceOf returns the resource of one of the [PausableKinds].
func ResourceOf(kind schema.GroupKind) string { return strings.ToLower(kind.Kind) + "s" }

// skippableKinds may get a pause of their own under a Kustomization. Each costs a list in every run on a cluster with Flux.
// The checks list them too, so they need no further permission.
var skippableKinds = []string{
	"APIService", "CronJob", "DaemonSet", "Deployment", "MutatingWebhookConfiguration", "Namespace", "ResourceQuota", "Service",
	"StatefulSet", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration",
}

// PausesURL is the request that a run answers with [FindPauses], so that a capture has only the result.
const PausesURL = "config:/owners/pauses"

// SyncingField is the field of the evidence whose value names a paused Application that is still syncing.
const SyncingField = "sync in progress"

// Found is the result of a search for ktriage's pauses.
type Found struct {
	// Pauses has a parent before its child. A child that is resumed first syncs with its old spec, which may have the fault.
	Pauses []Pause `json:"pauses,omitempty"`
	// Unread has the kinds that the run may not or does not list, and Failed those whose list has failed. Each has its reason.
	Unread []string `json:"unread,omitempty"`
	Failed []string `json:"failed,omitempty"`
}

// OwnPauses has the pauses of ktriage that are in force. It sends no request on a cluster without Argo CD and Flux.
var OwnPauses = &collectors.Fact[Found]{
	ID:    "owners.pauses",
	Doc:   "the pauses of Argo CD and Flux that ktriage fix has made, and that nobody has lifted",
	Needs: []collectors.Any{webhooks.Registered},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if _, gap := webhooks.Registered.One(s); gap != nil {
			return nil, gap
		}
		return []collectors.Target{{Component: collectors.Cluster}}, nil
	},
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		registered, _ := webhooks.Registered.One(s)
		var groups []string
		for name := range registered {
			_, group, _ := strings.Cut(name, ".")
			if slices.ContainsFunc(PausableKinds, func(kind schema.GroupKind) bool { return kind.Group == group }) {
				groups = append(groups, group)
			}
		}
		if len(groups) == 0 {
			return nil
		}
		slices.Sort(groups)
		return []collectors.Request{{Verb: collectors.Get, URL: PausesURL + "?groups=" + strings.Join(slices.Compact(groups), ",")}}
	},
	Read: func(replies []collectors.Answered) (found Found, err error) {
		if len(replies) == 0 {
			return found, collectors.Gapf(collectors.OutOfScope, "the cluster has neither Argo CD nor Flux")
		}
		err = json.Unmarshal(replies[0].Body, &found)
		return found, err
	},
}

// FindPauses answers a request of [OwnPauses]. It lists only the objects that have the [PauseLabel].
func FindPauses(read Reader, request string) (found Found) {
	_, groups, _ := strings.Cut(request, "=")
	var kinds []schema.GroupKind
	for _, kind := range PausableKinds {
		if slices.Contains(strings.Split(groups, ","), kind.Group) {
			kinds = append(kinds, kind)
		}
	}
	if slices.Contains(kinds, ownership.Kustomization) {
		for _, name := range skippableKinds {
			kind, _ := objects.ForResource(name)
			kinds = append(kinds, schema.GroupKind{Group: kind.Group(), Kind: name})
		}
	}
	owners := map[ownership.Ref]ownership.Ref{}
	for _, kind := range kinds {
		var labelled []*object
		path, err := read.listPath(ownership.RefTo(kind, "", ""))
		if err == nil { // the watch cache answers, so that a large cluster's objects are not read from etcd
			labelled, err = read.list(path + "?resourceVersion=0&labelSelector=" + url.QueryEscape(PauseLabel))
		}
		switch {
		case err == nil, errors.Is(err, errNotFound): // Argo Rollouts and Workflows have the same group as Argo CD
		case errors.Is(err, errForbidden), errors.Is(err, errNotAsked):
			found.Unread = append(found.Unread, kind.Kind+" ("+err.Error()+")")
		default:
			found.Failed = append(found.Failed, kind.Kind+" ("+err.Error()+")")
		}
		for _, o := range labelled {
			if p, _ := pauseInForce(ownership.RefTo(kind, o.GetNamespace(), o.GetName()), o); len(p.Lift) > 0 {
				o.SetKind(kind.Kind) // the items of a built-in list have none
				p.IsSyncing, p.Source = isSyncing(o), sourceOfPaused(read, p.Object, o)
				found.Pauses, owners[p.Object] = append(found.Pauses, p), ownership.Of(o).Object
			}
		}
	}
	unsorted := slices.Clone(found.Pauses)
	slices.SortStableFunc(found.Pauses, func(a, b Pause) int {
		return cmp.Compare(pausedParents(a.Object, unsorted, owners), pausedParents(b.Object, unsorted, owners))
	})
	return found
}

// pausedParents counts the paused owners above an object.
func pausedParents(child ownership.Ref, pauses []Pause, owners map[ownership.Ref]ownership.Ref) (count int) {
	for ; count < mostLinks; count++ {
		owner := owners[child]
		i := slices.IndexFunc(pauses, func(p Pause) bool { // the reference to an Application may lack its namespace
			return p.Object != child && p.Object == ownership.RefTo(owner.GroupKind(), cmp.Or(owner.Namespace, p.Object.Namespace), owner.Name)
		})
		if i < 0 {
			break
		}
		child = pauses[i].Object
	}
	return count
}
