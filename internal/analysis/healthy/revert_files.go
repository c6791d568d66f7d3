package healthy

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/addonfile"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// RecordedFile returns a file of an add-on's ConfigMap as the last healthy run saw it, or "". The name is NAMESPACE/NAME.
func (h History) RecordedFile(name, key string) string {
	if h.Record == nil || h.Record.Server != "" { // a baseline may be another cluster's
		return ""
	}
	if text := filesOf(h.Record.Setup.Find("ConfigMap", name, ""))[key]; isExact(text) {
		return text
	}
	return ""
}

// filesOf returns the files of a recorded ConfigMap, which may be nil.
func filesOf(configMap *Part) map[string]string {
	if configMap == nil {
		return nil
	}
	files := map[string]string{}
	data, _ := decode(configMap.Object)["data"].(document)
	for key, text := range data {
		files[key], _ = text.(string)
	}
	return files
}

// fileDifferences compares the files of an add-on line by line.
func (c comparison) fileDifferences() (out []difference) {
	if c.files == nil {
		return nil
	}
	recorded := filesOf(c.old)
	for _, key := range slices.Sorted(maps.Keys(recorded)) {
		out = append(out, changedFile{key, recorded[key], c.files[key]}.differences()...)
	}
	return out
}

// A changedFile is one key of a ConfigMap. The present text lacks comments and the arguments of unknown plugins.
type changedFile struct{ key, recorded, present string }

func (f changedFile) differences() (out []difference) {
	present, isReduced := strings.CutSuffix(f.present, allowlist.Reduced)
	switch {
	case f.present == f.recorded:
		return nil
	case strings.TrimSpace(present) == "":
		return []difference{{changes: f.setTo(f.recorded), isFault: true, loses: "any change that was made to " + f.key + " after that run"}}
	case len(present) > 2*largestObject:
		return []difference{{summary: f.key}}
	}
	lines := linesOf(present)
	hunks := compareLines(linesOf(f.recorded), lines)
	isBroken := !f.isValid(present)
	var fixes []int // the differences whose revert alone makes the file valid
	for i, h := range hunks {
		reverted := strings.Join(h.revert(lines), "\n") + "\n"
		d := f.differenceOf(h)
		switch {
		case len(hunks) == 1:
			d.changes = f.setTo(f.recorded)
		case !isReduced: // else the other lines cannot be written back
			d.changes = f.setTo(reverted)
		}
		switch {
		case !isBroken && f.addsStubDomain(h):
			d.needsError = true
			d.words = append(d.words, f.stubDomainErrors(h)...)
		case !isBroken:
		case len(h.added) > 1: // the mistake would be only a part of what was added
			d.needsError = true
			d.words = nil
		case f.isValid(reverted):
			fixes = append(fixes, i)
		}
		out = append(out, d)
	}
	if len(fixes) == 1 {
		out[fixes[0]].isFault = true
	}
	return out
}

// addsStubDomain reports whether a hunk is a new server block that answers for none of the cluster's names.
// Cluster DNS fails because of it only if CoreDNS exits, and that leaves an error.
func (f changedFile) addsStubDomain(h hunk) bool {
	if f.key != "Corefile" || len(h.removed) > 0 || len(h.added) < 2 || !strings.HasPrefix(h.added[0], nameOf(h.added[0])) {
		return false
	}
	recorded, _ := addonfile.ParseCorefile(f.recorded) // it has no plugins if it is invalid
	present, _ := addonfile.ParseCorefile(f.present)
	kubernetes, isKnown := recorded.Plugin("kubernetes")
	isInRootZone := h.at >= present.Root.From && h.at < present.Root.To
	if !isKnown || isInRootZone {
		return false
	}
	domain := "." + strings.TrimSuffix(nameOf(kubernetes.Args), ".")
	return !slices.ContainsFunc(zonesOf(h.added[0]), func(zone string) bool {
		return zone == "" || strings.HasSuffix(domain, "."+zone) || strings.HasSuffix(zone, domain)
	})
}

// zonesOf returns the zones in the first line of a server block, without their last dot.
func zonesOf(line string) (zones []string) {
	for key := range strings.FieldsSeq(strings.TrimRight(line, " \t{")) {
		zone, _, _ := strings.Cut(strings.TrimPrefix(key, "dns://"), ":")
		zones = append(zones, strings.TrimRight(zone, ".,"))
	}
	return zones
}

// stubDomainErrors returns the words of the errors with which CoreDNS exits because of a new server block.
func (f changedFile) stubDomainErrors(h hunk) (words [][]string) {
	for _, zone := range zonesOf(h.added[0]) {
		words = append(words, []string{"plugin/loop", zone}, []string{"already defined", zone})
	}
	known := strings.Fields(f.recorded)
	for _, line := range h.added[1:] {
		if name := nameOf(line); name != "" && !slices.Contains(known, name) {
			words = append(words, []string{"Error during parsing", name}, []string{"plugin/" + name})
		}
	}
	return words
}

func (f changedFile) setTo(text string) []edit.Change {
	return []edit.Change{setOrRemove(child("data", f.key), text)}
}

func (f changedFile) isValid(text string) bool {
	if f.key == "Corefile" {
		_, err := addonfile.ParseCorefile(text)
		return !errors.Is(err, addonfile.ErrUnbalanced)
	}
	_, err := field.Value(text)
	return err == nil
}

// differenceOf describes a hunk. An error names it by one of its new values.
func (f changedFile) differenceOf(h hunk) difference {
	d := difference{setting: strings.TrimSuffix(nameOf(slices.Concat(h.added, h.removed)[0]), ":")}
	switch {
	case len(h.added) == 0:
		d.summary = "the removed line " + quoteLine(h.removed[0]) + " in " + f.key
	case len(h.added) == 1:
		d.summary = "the line " + quoteLine(h.added[0]) + " in " + f.key
	default:
		d.summary = "the block " + quoteLine(h.added[0]) + " in " + f.key
		d.loses = "all that was added to that block after that run"
	}
	known := strings.Fields(f.recorded)
	for _, line := range h.added {
		for i, word := range strings.Fields(line) {
			if isValue := i > 0; isValue && !slices.Contains(known, word) {
				d.words = append(d.words, distinctiveWords(strings.Trim(word, `"'`))...)
			}
		}
	}
	return d
}

func quoteLine(line string) string {
	if strings.TrimSpace(line) == "}" {
		return "with a closing brace"
	}
	return `"` + collectors.OneLine(strings.Trim(line, " \t{"), 60) + `"`
}
