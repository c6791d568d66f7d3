package webhooks

import (
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
)

// maxSearched bounds the namespaces in which workloads are looked for.
const maxSearched = 10

// workloadLists are the resources that can run a backend.
var workloadLists = []struct{ api, resource string }{
	{"/apis/apps/v1", "deployments"},
	{"/apis/apps/v1", "daemonsets"},
	{"/apis/apps/v1", "statefulsets"},
	{"/api/v1", "pods"},
}

// Uninstalled lists the Services of admission webhooks that are gone for good, as namespace/name. The namespace of such
// a Service does not exist, or has no workload that could be the backend.
var Uninstalled = &collectors.Fact[[]string]{
	ID:      "webhooks.uninstalled",
	Doc:     "the missing Services of admission webhooks whose namespace is gone or has no workload",
	Needs:   []collectors.Any{Configured, Backends, Reach, cluster.HowReached},
	Partial: true,
	Targets: collectors.Single(All),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (requests []collectors.Request) {
		for _, namespace := range searchedNamespaces(s) {
			for _, path := range workloadLists {
				requests = append(requests, list(path.api+"/namespaces/"+url.PathEscape(namespace)+"/"+path.resource))
			}
		}
		return requests
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]string] {
		searched := searchedNamespaces(s)
		mayBeInUse := map[string]bool{}
		return collectors.Folder[[]string]{
			Add: func(_ int, o objects.Object) {
				if o.GetDeletionTimestamp() == nil {
					mayBeInUse[strings.Clone(o.GetNamespace())] = true
				}
			},
			Done: func(answers []collectors.Answered) (ids []string, _ error) {
				for i, answer := range answers {
					if answer.Gap != nil || answer.Partial {
						mayBeInUse[searched[i/len(workloadLists)]] = true
					}
				}
				for _, missing := range missingServices(s) {
					isEmpty := slices.Contains(searched, missing.Namespace) && !mayBeInUse[missing.Namespace]
					if (isEmpty || !missing.hasNamespace) && !slices.Contains(ids, missing.ID()) {
						ids = append(ids, missing.ID())
					}
				}
				return ids, nil
			},
		}
	},
}

// A missingService is the Service of an admission webhook that does not exist.
type missingService struct {
	Service
	hasNamespace bool
}

// missingServices returns none for files or a partial list of namespaces, because nobody knows what they leave out.
// It also skips a Service with a namesake, because the webhook may only name the wrong namespace.
func missingServices(s *collectors.Snapshot) (missing []missingService) {
	access, _ := cluster.HowReached.One(s)
	hooks, _ := Configured.One(s)
	backends, backendsGap := Backends.One(s)
	reach, reachGap := Reach.One(s)
	if access.Server == "" || backendsGap != nil || reachGap != nil || reach.All == 0 || reach.isPartial {
		return nil
	}
	for i, hook := range hooks {
		backend := backends[hook.Service.ID()]
		if hook.Service.Name != "" && !backend.Exists && !backend.hasNamesake {
			missing = append(missing, missingService{hook.Service, reach.Of[i].hasServiceNamespace})
		}
	}
	return missing
}

func searchedNamespaces(s *collectors.Snapshot) (namespaces []string) {
	for _, missing := range missingServices(s) {
		if missing.hasNamespace && !slices.Contains(namespaces, missing.Namespace) {
			namespaces = append(namespaces, missing.Namespace)
		}
	}
	return namespaces[:min(len(namespaces), maxSearched)]
}
