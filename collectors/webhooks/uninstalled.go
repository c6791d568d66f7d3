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

// Uninstalled lists the Services of webhooks and APIServices that are gone for good, as namespace/name. The namespace of such
// a Service does not exist, or has no workload that could be the backend.
var Uninstalled = &collectors.Fact[[]string]{
	ID:      "webhooks.uninstalled",
	Doc:     "the missing Services of webhooks and APIServices whose namespace is gone or has no workload",
	Needs:   []collectors.Any{Configured, Extensions, Conversions, Backends, Reach, cluster.HowReached},
	Partial: true,
	Targets: collectors.Single(All),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (requests []collectors.Request) {
		for _, namespace := range searchedNamespaces(s) {
			for _, path := range workloadLists {
				requests = append(requests, collectors.ListOf(path.api+"/namespaces/"+url.PathEscape(namespace)+"/"+path.resource))
			}
		}
		return requests
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]string] {
		searched, missing := searchedNamespaces(s), missingServices(s)
		mayBeInUse := map[string]bool{} // by the ID of a Service
		return collectors.Folder[[]string]{
			Add: func(_ int, o objects.Object) {
				for _, service := range missing {
					if service.mayBeServedBy(o) {
						mayBeInUse[service.ID()] = true
					}
				}
			},
			Done: func(answers []collectors.Answered) (ids []string, _ error) {
				unread := map[string]bool{}
				for i, answer := range answers {
					if answer.Gap != nil || answer.Partial {
						unread[searched[i/len(workloadLists)]] = true
					}
				}
				for _, service := range missing {
					wasSearched := slices.Contains(searched, service.Namespace) && !unread[service.Namespace]
					isGone := service.lacksNamespace || (wasSearched && !mayBeInUse[service.ID()])
					if isGone && !slices.Contains(ids, service.ID()) {
						ids = append(ids, service.ID())
					}
				}
				return ids, nil
			},
		}
	},
}

// StillInstalled lists the missing Services of webhooks and APIServices whose workload of the same name remains, as namespace/name.
// It shares its lists with [Uninstalled].
var StillInstalled = &collectors.Fact[[]string]{
	ID:      "webhooks.still-installed",
	Doc:     "the missing Services of webhooks and APIServices whose namespace has a workload of the same name",
	Needs:   Uninstalled.Needs,
	Partial: true,
	Targets: Uninstalled.Targets,
	Ask:     Uninstalled.Ask,
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]string] {
		missing := missingServices(s)
		var ids []string
		return collectors.Folder[[]string]{
			Add: func(_ int, o objects.Object) {
				for _, service := range missing {
					if o.GetName() == service.Name && service.mayBeServedBy(o) && !slices.Contains(ids, service.ID()) {
						ids = append(ids, service.ID())
					}
				}
			},
			Done: func([]collectors.Answered) ([]string, error) { return ids, nil },
		}
	},
}

// A missingService is the Service of a webhook or an APIService that does not exist.
type missingService struct {
	Service
	lacksNamespace bool // it is known to be gone, or is being deleted
}

// commonWords do not tell one add-on from another.
var commonWords = []string{"admission", "api", "controller", "k8s", "kube", "manager", "server", "service", "svc", "webhook", "webhooks"}

// IsInSharedNamespace reports whether the Service is in a namespace into which unrelated add-ons are usually installed.
func (s Service) IsInSharedNamespace() bool {
	return slices.Contains([]string{"kube-system", "default", "monitoring", "operators", "openshift-operators"}, s.Namespace)
}

// mayBeServedBy reports whether a workload or pod could be the Service's backend. In a namespace that many add-ons share,
// their names must have a word in common, unless the Service's name has only common words.
func (s missingService) mayBeServedBy(o objects.Object) bool {
	if o.GetNamespace() != s.Namespace || o.GetDeletionTimestamp() != nil {
		return false
	}
	words := slices.DeleteFunc(strings.Split(s.Name, "-"), func(word string) bool { return slices.Contains(commonWords, word) })
	if !s.IsInSharedNamespace() || len(words) == 0 {
		return true
	}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(o.GetName(), word) })
}

// missingServices returns none for files or a partial list of namespaces, because nobody knows what they leave out.
// It also skips a Service with a namesake, because the webhook may only name the wrong namespace.
func missingServices(s *collectors.Snapshot) (missing []missingService) {
	access, _ := cluster.HowReached.One(s)
	hooks, _ := Configured.One(s)
	backends, backendsGap := Backends.One(s)
	reach, reachGap := Reach.One(s)
	hasAllNamespaces := reachGap == nil && reach.All > 0 && !reach.isPartial
	if access.Server == "" || backendsGap != nil || (len(hooks) > 0 && !hasAllNamespaces) {
		return nil
	}
	isMissing := func(service Service) bool {
		backend := backends[service.ID()]
		return service.Name != "" && !backend.Exists && !backend.hasNamesake
	}
	for i, hook := range hooks {
		if isMissing(hook.Service) {
			missing = append(missing, missingService{hook.Service, !reach.Of[i].hasServiceNamespace})
		}
	}
	extensions, _ := Extensions.One(s)
	for _, extension := range extensions {
		if isMissing(extension.Service) {
			missing = append(missing, missingService{Service: extension.Service})
		}
	}
	conversions, _ := Conversions.One(s)
	for _, converter := range conversions.By {
		if isMissing(converter.Service) {
			missing = append(missing, missingService{Service: converter.Service})
		}
	}
	return missing
}

func searchedNamespaces(s *collectors.Snapshot) (namespaces []string) {
	for _, missing := range missingServices(s) {
		if !missing.lacksNamespace && !slices.Contains(namespaces, missing.Namespace) {
			namespaces = append(namespaces, missing.Namespace)
		}
	}
	return namespaces[:min(len(namespaces), maxSearched)]
}
