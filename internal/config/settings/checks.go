package settings

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/config/lookup"
	"github.com/ktriage/ktriage/internal/parse/spelling"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Checks returns the built-in checks and the user's rules.
func (c *Effective) Checks() []*checks.Check {
	out := append(suite.All(), c.own...)
	slices.SortFunc(out, func(x, y *checks.Check) int { return cmp.Compare(x.ID, y.ID) })
	return out
}

// OwnIDs returns the IDs of the user's rules.
func (c *Effective) OwnIDs() map[checks.ID]bool {
	out := map[checks.ID]bool{}
	for _, k := range c.own {
		out[k.ID] = true
	}
	return out
}

// Disabled returns the checks that the configuration turns off and that did not run.
func (c *Effective) Disabled(run []*checks.Check) []checks.ID {
	var out []checks.ID
	for _, id := range c.Off {
		if !slices.ContainsFunc(run, func(k *checks.Check) bool { return k.ID == id }) {
			out = append(out, id)
		}
	}
	return out
}

// Enabled is Named, but without names it omits the checks that are turned off.
func (c *Effective) Enabled(only []string) ([]*checks.Check, error) {
	out, err := c.Named(only)
	if len(only) == 0 {
		out = slices.DeleteFunc(slices.Clone(out), func(k *checks.Check) bool { return slices.Contains(c.Off, k.ID) })
	}
	return out, err
}

// Named returns the checks that match the IDs, patterns or components, or all
// checks if there are none. A name without a match is a usage error.
func (c *Effective) Named(only []string) ([]*checks.Check, error) {
	if len(only) == 0 {
		return c.Checks(), nil
	}
	var out []*checks.Check
	used := map[string]bool{}
	for _, k := range c.Checks() {
		for _, name := range only {
			match, err := path.Match(name, string(k.ID))
			if err != nil {
				return nil, usererr.Usagef("--only %q is not a valid pattern", name)
			}
			if match || name == string(k.Component) {
				used[name] = true
				if !slices.Contains(out, k) {
					out = append(out, k)
				}
			}
		}
	}
	for _, name := range only {
		if !used[name] {
			return nil, usererr.Hint(usererr.Usagef("--only: there is no check or component %q", name), c.SuggestCheck(name))
		}
	}
	return out, nil
}

// SuggestCheck returns a hint for a name that is neither a check nor a component.
func (c *Effective) SuggestCheck(name string) string {
	all := c.Checks()
	program := strings.TrimSuffix(strings.TrimPrefix(name, "kube-"), "-manager")
	for _, k := range all {
		if name != string(k.Component) && spelling.Distance(program, string(k.Component)) <= 1 {
			return "did you mean " + string(k.Component) + "?"
		}
	}
	if found := lookup.Search(all, strings.ReplaceAll(name, "-", " ")); len(found) > 0 {
		return "did you mean " + string(found[0].ID) + "?"
	}
	var names []string
	for _, k := range all {
		names = append(names, string(k.Component), string(k.ID))
	}
	if !strings.ContainsAny(name, " *?[") {
		if near := config.Nearest(name, names); near != "" {
			return "did you mean " + near + "? ktriage checks lists all checks"
		}
	}
	return "ktriage checks lists all checks"
}
