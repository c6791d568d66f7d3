package canary

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// An Object is a kind of test object, as a sentence names it.
type Object string

// The test objects.
const (
	ConfigMap     Object = "a ConfigMap"
	Deployment    Object = "a one-pod Deployment"
	Service       Object = "a Service"
	EndpointSlice Object = "an EndpointSlice"
)

var createdBy = map[Stage]Object{Written: ConfigMap, Deployed: Deployment, Exposed: Service}

// A Footprint has the objects that tests create and delete, by namespace.
type Footprint map[string][]Object

// FootprintOf returns what some stages create in a namespace.
func FootprintOf(namespace string, stages []Stage) (f Footprint) {
	for _, stage := range stages {
		if object, found := createdBy[stage]; found {
			f.Add(Footprint{namespace: {object}})
		}
	}
	return f
}

// Add adds the objects of another footprint, each kind once.
func (f *Footprint) Add(other Footprint) {
	for namespace, objects := range other {
		if *f == nil {
			*f = Footprint{}
		}
		all := slices.Concat((*f)[namespace], objects)
		slices.Sort(all)
		(*f)[namespace] = slices.Compact(all)
	}
}

// String lists the objects, as "a ConfigMap and a Service in namespace default".
func (f Footprint) String() string {
	var lists []string
	for _, namespace := range slices.Sorted(maps.Keys(f)) {
		var names []string
		for _, object := range f[namespace] {
			names = append(names, string(object))
		}
		lists = append(lists, phrase.And(names)+" in namespace "+namespace)
	}
	return strings.Join(lists, ", and ")
}
