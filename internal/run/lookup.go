package run

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// lookupTimeout bounds the search for a name that the user gave.
const lookupTimeout = 10 * time.Second

// listAt folds the objects of a list.
func (o *Origin) listAt(ctx context.Context, path string, add func(objects.Object)) *collectors.Gap {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	list := &collectors.Fact[struct{}]{
		ID: "lookup", Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: "kube:" + path}}
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[struct{}] {
			return collectors.Folder[struct{}]{
				Add:  func(_ int, x objects.Object) { add(x) },
				Done: func([]collectors.Answered) (struct{}, error) { return struct{}{}, nil },
			}
		},
	}
	_, gap := list.One(collectors.Collect(ctx, o.Source, time.Time{}, 0, collectors.Options{}, list).Snapshot)
	return gap
}

// CheckNamespace returns an error if the cluster lists its namespaces, and that one is not among them. Loose files prove nothing.
func (o *Origin) CheckNamespace(ctx context.Context, name string) error {
	if name == "" || o.HasFiles() {
		return nil
	}
	var all []string
	gap := o.listAt(ctx, "/api/v1/namespaces", func(x objects.Object) { all = append(all, x.GetName()) })
	if gap != nil || slices.Contains(all, name) {
		return nil
	}
	hint := "kubectl get namespaces lists them"
	if near := config.Nearest(name, all); near != "" {
		hint = "did you mean -n " + near + "?"
	}
	return usererr.Hint(usererr.Usagef("the cluster has no namespace %q", name), hint)
}

// FindWorkload returns the state of a workload. Without a namespace, it takes the only one of that name.
// The gap says why the state is not known, and the error that the name selects none or several.
func (o *Origin) FindWorkload(ctx context.Context, ref workload.Ref) (workload.State, *collectors.Gap, error) {
	api := ref.Kind.API()
	path := api.Path()
	if isLive := o.Meta == nil; isLive && ref.Namespace != "" {
		path = strings.TrimSuffix(path, api.Resource) + "namespaces/" + url.PathEscape(ref.Namespace) + "/" + api.Resource
	} else if isLive {
		path += "?fieldSelector=" + url.QueryEscape("metadata.name="+ref.Name)
	}
	var found []workload.State
	var names, namespaces []string
	gap := o.listAt(ctx, path, func(x objects.Object) {
		if ref.Namespace != "" && x.GetNamespace() != ref.Namespace {
			return
		}
		if names = append(names, x.GetName()); x.GetName() == ref.Name {
			found, namespaces = append(found, workload.StateOf(ref.Kind, x)), append(namespaces, x.GetNamespace())
		}
	})
	unknown := workload.State{Ref: ref}
	switch {
	case gap != nil:
		return unknown, gap, nil
	case len(found) == 1 && ref.Kind == workload.Service && !found[0].Settled:
		gap = o.addEndpoints(ctx, &found[0])
		return found[0], gap, nil
	case len(found) == 1:
		return found[0], nil, nil
	case len(found) > 1:
		return unknown, nil, usererr.Hint(usererr.Usagef("%s is in %d namespaces", ref, len(found)), "add -n with one of "+checks.List(namespaces, 5))
	case o.HasFiles():
		return unknown, collectors.Gapf(collectors.Absent, "the files do not have it"), nil
	}
	if err := o.CheckNamespace(ctx, ref.Namespace); err != nil {
		return unknown, nil, err
	}
	hint := "kubectl get " + api.Resource + " -A lists them"
	if near := config.Nearest(ref.Name, names); near != "" {
		hint = "did you mean " + strings.ToLower(string(ref.Kind)) + "/" + near + "?"
	}
	return unknown, nil, usererr.Hint(usererr.Usagef("there is no %s %s%s", ref.Kind, ref.Name, phrase.Prefixed(" in namespace ", ref.Namespace)), hint)
}

func (o *Origin) addEndpoints(ctx context.Context, service *workload.State) *collectors.Gap {
	path := "/apis/discovery.k8s.io/v1/endpointslices"
	if isLive := o.Meta == nil; isLive {
		path = "/apis/discovery.k8s.io/v1/namespaces/" + url.PathEscape(service.Namespace) + "/endpointslices?labelSelector=" +
			url.QueryEscape(discoveryv1.LabelServiceName+"="+service.Name)
	}
	return o.listAt(ctx, path, func(x objects.Object) {
		if slice, ok := x.(*discoveryv1.EndpointSlice); ok && slice.Namespace == service.Namespace && slice.Labels[discoveryv1.LabelServiceName] == service.Name {
			service.AddEndpoints(slice)
		}
	})
}
