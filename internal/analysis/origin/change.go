package origin

import (
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

// OfChange returns the origin of an object that has changed since the last healthy run.
func OfChange(c healthy.Change) Origin {
	o := Origin{Kind: c.Kind, Name: c.Name, Field: c.Setting, Manager: c.By, Action: Written, Time: c.At}
	if namespace, name, ok := strings.Cut(c.Name, "/"); ok {
		o.Namespace, o.Name = namespace, name
	}
	switch c.Action {
	case healthy.Created:
		o.Action = Created
	case healthy.Deleted:
		o.Action = Missing
	}
	o.Summary = c.Summary + " " + c.When()
	if o.Action == Written {
		o.Summary = c.Summary + "; the change was made " + c.When()
	}
	return o
}
