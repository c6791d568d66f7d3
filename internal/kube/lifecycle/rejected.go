package lifecycle

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// A Build is one of upstream's releases of a program, with its patch.
type Build struct {
	Program      Program
	Minor, Patch int
}

// upstreamTag matches the tags of upstream's images. Those of etcd may end in the revision of the image, as 3.6.5-0 does.
var upstreamTag = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:v1\.(\d{1,3})\.(\d{1,3})|v?3\.(\d{1,3})\.(\d{1,3})(?:-\d)?)$`)
})

// BuildOf returns the build that an image's tag names. It fails for a release outside the table, and for the tag of a vendor,
// whose build may have further flags and gates.
func BuildOf(p Program, tag string) (Build, bool) {
	m := upstreamTag().FindStringSubmatch(tag)
	if m == nil {
		return Build{}, false
	}
	numbers := m[1:3]
	if p == Etcd {
		numbers = m[3:5]
	}
	b := Build{Program: p}
	b.Minor, _ = strconv.Atoi(numbers[0]) // 0 for the tag of another program
	b.Patch, _ = strconv.Atoi(numbers[1])
	return b, Covers(p, b.Minor) && len(Flags(p)) > 0
}

// RejectsFlag reports whether the build certainly exits on a flag.
func (b Build) RejectsFlag(name string) bool {
	flag, isKnown := LookupFlag(b.Program, name)
	return b.lacks(flag.Span, isKnown)
}

// RejectsGate reports whether the build certainly exits on a feature gate, whatever its value.
func (b Build) RejectsGate(name string) bool {
	gate, isKnown := LookupGate(b.Program, name)
	return b.lacks(gate.Span, isKnown)
}

// LocksGateAgainst reports whether the build certainly refuses a value of a feature gate. It assumes no --emulated-version.
func (b Build) LocksGateAgainst(name string, value bool) bool {
	gate, isKnown := LookupGate(b.Program, name)
	return isKnown && gate.LockedIn(b.Minor) && value != gate.Value && !b.isNewerThanTable()
}

// backportedReleases is to how many earlier minor versions upstream backports a change.
const backportedReleases = 3

// lacks allows for a name that was backported after the table was made.
func (b Build) lacks(span Span, isKnown bool) bool {
	switch {
	case isKnown && span.In(b.Minor):
		return false
	case isKnown && span.RemovedBy(b.Minor), !b.isNewerThanTable():
		return true
	}
	// A name that no release of the table has could only be backported from a release after the newest.
	return !isKnown && b.Program != Etcd && b.Minor <= Newest-backportedReleases
}

// isNewerThanTable reports whether the table was read from an earlier patch of the build's minor version.
func (b Build) isNewerThanTable() bool {
	_, header, _ := strings.Cut(text, "\n")
	header, _, _ = strings.Cut(header, "\n")
	_, rest, found := strings.Cut(header, " v"+b.Program.Release(b.Minor)+".")
	var patch int
	if _, err := fmt.Sscanf(rest, "%d", &patch); !found || err != nil {
		return true
	}
	return b.Patch > patch
}
