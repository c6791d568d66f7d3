package restore

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var errNotLocated = errors.New("the fault cannot be told apart from the file's other changes, which may be deliberate")

// takeBackFault takes back only the difference from the copy that is the fault.
func (r Request) takeBackFault() (Result, error) {
	if len(bytes.TrimSpace(r.Present)) == 0 {
		return Result{Text: r.Copy, MayBeOutdated: true}, nil
	}
	present, copied := splitLines(r.Present), splitLines(r.Copy)
	if max(len(present), len(copied)) > maxLines {
		return Result{}, errNotLocated
	}
	c := compare(present, copied)
	var fault selection
	switch endsInMidLine := !bytes.HasSuffix(r.Present, []byte("\n")); {
	case endsInMidLine && len(c.missingEnd()) > 0:
		c = compare(present[:len(present)-1], copied)
		fault = c.missingEnd()
	case IsLoadable(r.Type, r.Present):
		fault = r.findRejectedSetting(c)
	default:
		fault = r.findSyntaxError(c)
	}
	result := Result{Text: c.takeBack(fault)}
	if len(fault) == 0 || !IsLoadable(r.Type, result.Text) {
		return Result{}, errNotLocated
	}
	missing := slices.DeleteFunc(fault, func(i int) bool { return !c[i].isMissing() })
	result.MayBeOutdated = len(missing) > 1 || slices.Contains(missing, len(c)-1)
	if !bytes.Equal(result.Text, r.Copy) {
		if r.isPolicy() && result.MayBeOutdated { // the start of one rule could be joined to the end of another
			return Result{}, errNotLocated
		}
		result.Notes = []string{"takes back only the lines in the diff, and keeps the file's other changes"}
	}
	return result, nil
}

// isPolicy reports whether the file has rules for auditing, admission or authorization. Without one of its lines, a rule matches other requests.
func (r Request) isPolicy() bool { return r.Type == host.ComponentFile && r.Role == host.APIServer }

var settingLine = lazyregexp.New(`^\s*(- +\S|-+ *[\w"'-]|["'\]{}]|\[+[\w"]|[\w./-]+ *[:=]|[a-z]+[A-Z]\w* )`)

// isStray reports whether an added line sets nothing, as pasted prose or a merge conflict marker does.
func isStray(r row) bool {
	return r.isAdded() && !isComment(r.present) && !settingLine().MatchString(r.present)
}

// findSyntaxError returns the rows without which the file can be loaded. It returns nil if there are several such choices.
func (r Request) findSyntaxError(c comparison) selection {
	repairs := func(rows selection) bool { return IsLoadable(r.Type, c.takeBack(rows)) }
	stray := c.where(isStray)
	for _, i := range c.where(isStray) {
		stray = append(stray, c.missingIn(c[i].hunk)...)
	}
	isInRule := func(i int) bool { return c[i].isAdded() && indentOf(c[i].present) > 0 } // such as a line of a CEL expression
	if r.isPolicy() && slices.ContainsFunc(stray, isInRule) {
		stray = nil
	}
	for _, rows := range []selection{c.missingEnd(), stray} {
		if repairs(rows) {
			return rows
		}
	}
	candidates := slices.DeleteFunc(c.differences(), func(rows selection) bool {
		first := c[rows[0]]
		dropsBlock := len(rows) > 1 && c[rows[1]].isAdded()
		altersRule := r.isPolicy() && first.isAdded() && len(rows) == 1 && indentOf(first.present) > 0
		return dropsBlock || altersRule || !repairs(rows)
	})
	return c.only(candidates)
}

// findRejectedSetting returns the rows that the program's error names. Otherwise it returns a lost end or, unless the
// error is about something else, the only difference.
func (r Request) findRejectedSetting(c comparison) selection {
	all := c.differences()
	message, _, _ := strings.Cut(r.Error, "supported values")
	copiedWords := word().FindAllString(string(r.Copy), -1)
	isNamed := func(w string) bool {
		const shortest = 4 // shorter words, such as "not" or "10", are in many errors
		return len(w) >= shortest && !slices.Contains(copiedWords, w) && setup.HasWord(message, w)
	}
	var named []selection
	for _, rows := range all {
		first := c[rows[0]]
		key := word().FindString(first.present)
		namesChangedKey := !first.isAdded() && key != "" && bytes.Count(r.Present, []byte(key)) == 1 && setup.HasWord(message, key)
		if namesChangedKey || slices.ContainsFunc(word().FindAllString(first.present, -1), isNamed) {
			// An error names the whole path of a field, and the innermost part is the faulty one.
			named = slices.DeleteFunc(named, func(outer selection) bool { return slices.Contains(outer, rows[0]) })
			named = append(named, rows)
		}
	}
	if len(named) > 0 {
		return c.only(named)
	}
	replacingEnd := c.where(func(x row) bool { return x.isAdded() && x.hunk == c[len(c)-1].hunk })
	if end := c.missingEnd(); len(end) > len(replacingEnd) {
		return end
	}
	if len(all) == 0 || slices.ContainsFunc(all, func(rows selection) bool { return !slices.Contains(all[0], rows[0]) }) {
		return nil
	}
	if r.Error != "" && !c[all[0][0]].isMissing() { // the program fails on something else, and the edit may have worked
		return nil
	}
	return c.only(all[:1])
}

var inlineSetting = lazyregexp.New(`--\w[^\s"']*|"\w+": *[^\s,{\[]+`)

// only returns the single candidate. It returns nil if its line has several new settings, as KUBELET_EXTRA_ARGS can.
func (c comparison) only(candidates []selection) selection {
	if len(candidates) != 1 {
		return nil
	}
	first := c[candidates[0][0]]
	copied := inlineSetting().FindAllString(first.copied, -1)
	added := slices.DeleteFunc(inlineSetting().FindAllString(first.present, -1), func(s string) bool { return slices.Contains(copied, s) })
	if len(added) > 1 {
		return nil
	}
	return candidates[0]
}
