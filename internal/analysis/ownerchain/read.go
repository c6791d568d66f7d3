package ownerchain

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

type object = unstructured.Unstructured

// A Reader returns the decoded JSON at a path of the Kubernetes API.
type Reader func(path string) (any, *collectors.Gap)

var (
	errNotFound  = errors.New("it is not in this cluster")
	errNotAsked  = errors.New("this run does not have it")
	errForbidden = errors.New(string(collectors.Forbidden))
	errAmbiguous = errors.New("several namespaces have one of that name")
)

func (read Reader) get(path string) (any, error) {
	doc, gap := read(path)
	switch {
	case gap == nil:
		return doc, nil
	case gap.Reason == collectors.Absent:
		return nil, errNotFound
	case gap.Reason == collectors.NotAsked:
		return nil, errNotAsked
	case gap.Reason == collectors.Forbidden:
		return nil, errForbidden
	}
	return nil, errors.New(string(gap.Reason))
}

func (read Reader) list(path string) (all []*object, _ error) {
	doc, err := read.get(path)
	for _, item := range items(doc, "items") {
		if fields, ok := item.(map[string]any); ok {
			all = append(all, &object{Object: fields})
		}
	}
	return all, err
}

// object reads one object. It lists it by name, which needs no other RBAC verb than the checks do, and also finds
// an Application whose namespace is unknown.
func (read Reader) object(ref ownership.Ref) (*object, error) {
	path, err := read.listPath(ref)
	if err != nil {
		return nil, err
	}
	found, err := read.list(path + "?fieldSelector=" + url.QueryEscape("metadata.name="+ref.Name))
	found = slices.DeleteFunc(found, func(o *object) bool {
		home := text(o.Object, "status.controllerNamespace") // only an Application in Argo CD's own namespace goes by its name alone
		return o.GetName() != ref.Name || (ref.Namespace == "" && home != "" && home != o.GetNamespace())
	})
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, errNotFound
	case len(found) > 1:
		return nil, errAmbiguous
	}
	found[0].SetKind(ref.Kind) // the items of a built-in list have none
	return found[0], nil
}

// listPath returns the path of the list that has an object. Of the core group it knows only the kinds of package
// objects, so it never leads to a Secret.
func (read Reader) listPath(ref ownership.Ref) (string, error) {
	join := func(prefix, resource string, isNamespaced bool) string {
		if isNamespaced && ref.Namespace != "" {
			prefix += "/namespaces/" + url.PathEscape(ref.Namespace)
		}
		return prefix + "/" + resource
	}
	if kind, isKnown := objects.ForResource(ref.Kind); isKnown && kind.Group() == ref.Group {
		return join(strings.TrimSuffix(kind.Path(), "/"+kind.Resource), kind.Resource, true), nil
	}
	if ref.Group == "" {
		return "", errors.New("ktriage does not read that kind")
	}
	groupPath := "/apis/" + url.PathEscape(ref.Group)
	group, err := read.get(groupPath)
	if err != nil {
		return "", err
	}
	for _, version := range items(group, "versions") {
		prefix := groupPath + "/" + text(version, "version")
		served, err := read.get(prefix)
		if err != nil {
			return "", err
		}
		for _, r := range items(served, "resources") {
			if name := text(r, "name"); text(r, "kind") == ref.Kind && !strings.Contains(name, "/") {
				return join(prefix, name, value(r, "namespaced") == true), nil
			}
		}
	}
	return "", errNotFound
}

// value returns the field of a document at a path of keys and dots, or nil.
func value(doc any, path string) any {
	for key := range strings.SplitSeq(path, ".") {
		fields, _ := doc.(map[string]any)
		doc = fields[key]
	}
	return doc
}

func text(doc any, path string) string {
	s, _ := value(doc, path).(string)
	return s
}

func items(doc any, path string) []any {
	list, _ := value(doc, path).([]any)
	return list
}

func texts(doc any, path string) (all []string) {
	for _, item := range items(doc, path) {
		if s, ok := item.(string); ok {
			all = append(all, s)
		}
	}
	return all
}
