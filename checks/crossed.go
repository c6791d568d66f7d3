package checks

import (
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Crossed reports whether the value is on the wrong side of a numeric threshold. A limit of zero, or one that is no
// number of the value's kind, is not a threshold.
func (e Evidence) Crossed() bool {
	limit, kind := quantity(e.Limit)
	value, of := quantity(e.Value)
	if m := fraction().FindStringSubmatch(e.Value); m != nil && kind == "%" {
		part, _ := strconv.ParseFloat(m[1], 64)
		whole, _ := strconv.ParseFloat(m[2], 64)
		value, of = 100*part/whole, kind
	}
	switch {
	case kind == "" || kind != of || limit == 0:
		return false
	case e.Floor:
		return value < limit
	}
	return value >= limit
}

var (
	fraction = lazyregexp.New(`^(\d+) of (\d+)$`)
	amount   = lazyregexp.New(`^>?(\d+(?:\.\d+)?)(?: ?(%|[KMGT]iB|B\b)|(µs|ms|[smhd]))?`)
)

// units gives the kind of each unit, and its size in the kind's base unit.
var units = map[string]struct {
	kind string
	size float64
}{
	"": {"count", 1}, "%": {"%", 1},
	"µs": {"s", 1e-6}, "ms": {"s", 1e-3}, "s": {"s", 1}, "m": {"s", 60}, "h": {"s", 3600}, "d": {"s", 86400},
	"B": {"B", 1}, "KiB": {"B", 1 << 10}, "MiB": {"B", 1 << 20}, "GiB": {"B", 1 << 30}, "TiB": {"B", 1 << 40},
}

// quantity reads the number that a text begins with, as this package's formatters write it. Its kind is empty if
// there is none, as in a date or a version.
func quantity(s string) (x float64, kind string) {
	for {
		m := amount().FindStringSubmatch(s)
		if m == nil {
			break
		}
		u := units[m[2]+m[3]]
		if kind != "" && u.kind != "s" {
			break
		}
		n, _ := strconv.ParseFloat(m[1], 64)
		x, kind, s = x+n*u.size, u.kind, s[len(m[0]):]
		if s == "" || strings.ContainsRune(" ,/", rune(s[0])) {
			if s = strings.TrimPrefix(s, " "); kind != "s" { // a duration may go on: "1h 15m"
				break
			}
		} else if kind != "s" {
			return 0, ""
		}
	}
	return x, kind
}
