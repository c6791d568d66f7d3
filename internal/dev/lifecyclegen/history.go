package main

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/version"
)

// A history is consecutive releases of a project.
type history []release

func (h history) table() (string, error) {
	var b strings.Builder
	newest := h[len(h)-1]
	for _, title := range slices.Sorted(maps.Keys(newest.sections)) {
		names := section{}
		for _, r := range h {
			if s, ok := r.sections[title]; ok && len(s) == 0 {
				return "", fmt.Errorf("%s: none found in minor version %d", title, r.minor)
			}
			maps.Copy(names, r.sections[title])
		}
		fmt.Fprintf(&b, "[%s]\n", title)
		for _, name := range slices.Sorted(maps.Keys(names)) {
			row, err := h.row(title, name)
			if err != nil {
				return "", fmt.Errorf("%s: %s: %w", title, name, err)
			}
			b.WriteString(row)
		}
	}
	for _, role := range slices.Sorted(maps.Keys(newest.etcd)) {
		fmt.Fprintf(&b, "[etcd %s]\n", role)
		for _, r := range h {
			if v, ok := r.etcd[role]; ok {
				var minor, patch int
				if _, err := fmt.Sscanf(v, "3.%d.%d", &minor, &patch); err != nil {
					return "", fmt.Errorf("etcd %s of minor version %d: %w", role, r.minor, err)
				}
				fmt.Fprintf(&b, "%d minor=%d patch=%d\n", r.minor, minor, patch)
			}
		}
	}
	if newest.coreDNS != "" {
		b.WriteString("[coredns installed]\n")
		for _, r := range h {
			fmt.Fprintf(&b, "%d tag=%s\n", r.minor, r.coreDNS)
		}
	}
	return b.String(), nil
}

// row returns the line of a name, or "" for an API that is still served.
func (h history) row(title, name string) (string, error) {
	var e entry
	first, last, locked := -1, -1, 0
	for i, r := range h {
		next, ok := r.sections[title][name]
		switch {
		case !ok:
			continue
		case first < 0:
			first = i
		case last != i-1:
			return "", fmt.Errorf("it returns in minor version %d, which the table cannot say", r.minor)
		}
		if e.locked && (!next.locked || next.on != e.on) {
			return "", fmt.Errorf("its lock changes in minor version %d, which the table cannot say", r.minor)
		}
		if next.locked && !e.locked {
			locked = r.minor
		}
		e, last = next, i
	}
	var other []string // the releases in which a gate has the other default
	for _, r := range h[first:last] {
		if r.sections[title][name].on != e.on {
			other = append(other, strconv.Itoa(r.minor))
		}
	}
	row := name
	add := func(ok bool, key string, value any) {
		if ok {
			row += fmt.Sprintf(" %s%v", key, value)
		}
	}
	add(first > 0, "added=", h[first].minor)
	add(e.locked, "locked=", locked)
	add(e.on, "on=", 1)
	add(other != nil, "except=", strings.Join(other, ","))
	if last < len(h)-1 {
		after := h[last+1].sections[title]
		flag, api := renamed(name, e.note, after), replacement(name, after)
		add(true, "removed=", h[last+1].minor)
		add(e.kind != "", "kind=", e.kind)
		add(e.kind != "" && api != "", "use=", api)
		add(e.gate != "", "gate=", e.gate)
		add(e.gate == "" && flag != "", "flag=", flag)
		add(flag == "" && e.note != "", "# ", e.note)
	} else if e.kind != "" {
		return "", nil
	}
	return row + "\n", nil
}

var useInstead = regexp.MustCompile(`(?i)\buse --([\w-]+) instead`)

// renamed returns the flag that a removed one graduated to, or the one that its deprecation message names.
func renamed(name, note string, flags section) string {
	name = strings.TrimPrefix(name, "experimental-")
	if m := useInstead.FindStringSubmatch(note); m != nil {
		name = m[1]
	}
	if _, ok := flags[name]; !ok {
		return ""
	}
	return name
}

// replacement returns the most stable group/version that serves the resource of a group/version/resource.
func replacement(name string, served section) (best string) {
	for other := range served {
		gv := path.Dir(other)
		if path.Base(other) == path.Base(name) && path.Dir(gv) == path.Dir(path.Dir(name)) &&
			(best == "" || version.CompareKubeAwareVersionStrings(path.Base(gv), path.Base(best)) > 0) {
			best = gv
		}
	}
	return best
}
