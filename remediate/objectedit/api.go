package objectedit

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/ktriage/ktriage/checks"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// An api is the API server of the cluster that is edited.
type api struct{ kube *writer.Kube }

// A document is an object as plain values. Nil is one that does not exist.
type document = map[string]any

const (
	asJSON = "application/json"
	// strict makes the API server reject a field that it would otherwise drop with a warning.
	strict = "?fieldValidation=Strict"
	dryRun = strict + "&dryRun=All"
	// glance limits a request whose failure is tolerated, as that of an aggregated API that hangs.
	glance = 3 * time.Second
)

func (a api) read(ctx context.Context, path string, into any) error {
	return a.kube.Request(ctx, http.MethodGet, path, "", asJSON, nil, into)
}

// asMetadataList keeps the data of Secrets on the server.
const asMetadataList = asJSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"

// listPages visits each object of a collection. The query sets the size of a page.
func listPages[T any](ctx context.Context, a api, collection string, query url.Values, accept string, visit func(T)) error {
	for {
		var page struct {
			Metadata metav1.ListMeta
			Items    []T
		}
		if err := a.kube.Request(ctx, http.MethodGet, collection+"?"+query.Encode(), "", accept, nil, &page); err != nil {
			return err
		}
		for _, o := range page.Items {
			visit(o)
		}
		if page.Metadata.Continue == "" {
			return nil
		}
		query.Set("continue", page.Metadata.Continue)
	}
}

// listAll reads every page of a collection.
func listAll[T any](ctx context.Context, a api, path string) (items []T, _ error) {
	if err := listPages(ctx, a, path, url.Values{"limit": {"250"}}, asJSON, func(o T) { items = append(items, o) }); err != nil {
		return nil, err
	}
	return items, nil
}

func (a api) send(ctx context.Context, method, path string, in any) (document, error) {
	var raw []byte
	if err := a.kube.Request(ctx, method, path, asJSON, asJSON, in, &raw); err != nil {
		return nil, err
	}
	return decode(raw)
}

// get returns nil if the object does not exist.
func (a api) get(ctx context.Context, path string) (document, error) {
	d, err := a.send(ctx, http.MethodGet, path, nil)
	if writer.StatusCode(err) == http.StatusNotFound {
		return nil, nil
	}
	return d, err
}

// write turns the object now, as it was just read, into next. It fails with 409 if the object has changed since.
func (a api) write(ctx context.Context, at, query string, now, next document) (document, error) {
	switch {
	case now == nil:
		return a.send(ctx, http.MethodPost, path.Dir(at)+query, next)
	case next == nil:
		m := meta(now)
		options := metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: new(m.GetUID()), ResourceVersion: new(m.GetResourceVersion())}}
		if query == dryRun {
			options.DryRun = []string{metav1.DryRunAll} // a body overrides the query
		}
		_, err := a.send(ctx, http.MethodDelete, at, options)
		return nil, err
	}
	next = clone(next)
	meta(next).SetUID(meta(now).GetUID())
	meta(next).SetResourceVersion(meta(now).GetResourceVersion())
	if status, ok := now["status"]; ok { // a custom resource without the subresource would lose it
		next["status"] = status
	}
	return a.send(ctx, http.MethodPut, at+query, next)
}

// decode keeps integers exact.
func decode(raw []byte) (d document, err error) {
	err = utiljson.Unmarshal(raw, &d)
	return d, err
}

// convert copies a value into one of another type, through JSON.
func convert(from, into any) error {
	raw, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}

// A resource is one version of a resource, as discovery describes it.
type resource struct {
	metav1.APIResource
	version schema.GroupVersion
}

func (r resource) String() string { return r.version.WithResource(r.Name).GroupResource().String() }

// path returns the path of the collection in a namespace, or in all.
func (r resource) path(namespace string) string {
	if r.Namespaced && namespace != "" {
		return path.Join(root(r.version), "namespaces", namespace, r.Name)
	}
	return path.Join(root(r.version), r.Name)
}

func root(v schema.GroupVersion) string {
	if v.Group == "" {
		return "/api/" + v.Version
	}
	return "/apis/" + v.String()
}

// discover visits the resources of the wanted versions in the API server's order of priority, until visit returns
// false. It skips and returns the versions whose discovery fails.
func (a api) discover(ctx context.Context, want func(schema.GroupVersion) bool, visit func(resource) bool) (failed []string, err error) {
	var groups metav1.APIGroupList
	if err := a.read(ctx, "/apis", &groups); err != nil {
		return nil, fmt.Errorf("list the API groups: %w", err)
	}
	versions := []schema.GroupVersion{{Version: "v1"}}
	for _, g := range groups.Groups {
		for _, v := range g.Versions {
			versions = append(versions, schema.GroupVersion{Group: g.Name, Version: v.Version})
		}
	}
	for _, v := range versions {
		if !want(v) {
			continue
		}
		var list metav1.APIResourceList
		limited, cancel := context.WithTimeout(ctx, glance)
		err := a.read(limited, root(v), &list)
		cancel()
		if err != nil {
			failed = append(failed, v.String())
		}
		for _, r := range list.APIResources {
			if !strings.Contains(r.Name, "/") && !visit(resource{r, v}) {
				return failed, nil
			}
		}
	}
	return failed, ctx.Err()
}

// resolve finds a resource by its plural, singular, kind or short name, which a group or a version and a group may
// follow. As in kubectl, a short name counts only if nothing has that name in full.
func (a api) resolve(ctx context.Context, arg string) (found resource, err error) {
	name, group, _ := strings.Cut(strings.ToLower(arg), ".")
	failed, err := a.discover(ctx, func(v schema.GroupVersion) bool {
		return group == "" || strings.HasPrefix(v.Group+".", group+".") || group == v.Version+"."+v.Group
	}, func(r resource) bool {
		full := name == r.Name || name == r.SingularName || name == strings.ToLower(r.Kind)
		if full || found.Name == "" && slices.Contains(r.ShortNames, name) {
			found = r
		}
		return !full
	})
	switch {
	case err != nil || found.Name != "":
		return found, err
	case len(failed) > 0:
		return found, fmt.Errorf("found no resource type %q; discovery failed for %s", arg, checks.List(failed, 3))
	}
	return found, fmt.Errorf("the server has no resource type %q", arg)
}
