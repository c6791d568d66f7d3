package edit

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/internal/edit/field"
)

// Parse reads the argument of an operation's flag.
func (o Op) Parse(arg string) (c Change, err error) {
	c = Change{Op: o, Name: arg}
	ok := true
	switch {
	case o.Operands() == 0:
		return Change{Op: o}, nil
	case o == Set || o == Append:
		if c.Name, c.Value, ok = field.Cut(arg); !ok {
			return c, errors.New("want PATH=VALUE")
		}
		_, err = field.Value(c.Value)
	case o == Remove:
		_, err = field.Parse(arg)
	case o.Operands() == 2:
		c.Name, c.Value, ok = strings.Cut(arg, "=")
	}
	switch {
	case !ok:
		return c, errors.New("want NAME=VALUE")
	case c.Name == "":
		return c, errors.New("the name is empty")
	}
	return c, err
}

// Apply returns a decoded document with a Set, Remove or Append made. It leaves doc as it is. To remove what does not
// exist changes nothing.
func (c Change) Apply(doc any) (any, error) {
	path, err := field.Parse(c.Name)
	if err != nil {
		return nil, err
	}
	value, err := field.Value(c.Value)
	if err != nil {
		return nil, fmt.Errorf("the value of %s: %w", c.Name, err)
	}
	switch c.Op {
	case Set:
		return path.Set(doc, value)
	case Append:
		return path.Append(doc, value)
	case Remove:
		out, err := path.Remove(doc)
		if errors.Is(err, field.ErrNotFound) {
			return doc, nil
		}
		return out, err
	}
	return nil, fmt.Errorf("--%s does not apply here", c.Op)
}
