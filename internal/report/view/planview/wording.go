package planview

import (
	"errors"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/remediate"
)

// Plans and journals store guard names and the rule's expression. Only the verbose form shows them.
var (
	storedRule  = lazyregexp.New(`(?s); the rule selects it: .*`)
	storedGuard = lazyregexp.New(`(would be refused) by [a-z-]+`)
)

// plainText rewords a plan's note or a step's reason.
func plainText(text string) string {
	text = storedGuard().ReplaceAllString(storedRule().ReplaceAllString(text, ""), "$1")
	return strings.Replace(text, "skipped by the rule", "skipped, because --rule does not select it", 1)
}

// PlainError rewords a guard's refusal without the guard's name. The result wraps err.
func PlainError(err error) error {
	denied, ok := errors.AsType[*remediate.Denied](err)
	if !ok {
		return err
	}
	text := strings.Replace(err.Error(), denied.Error(), denial(denied.Finding), 1)
	if reason, ok := strings.CutPrefix(text, "not now: "); ok {
		text = "it is not safe to start, because " + reason
	}
	return reworded{err, text}
}

func denial(f checks.Finding) string {
	subject := f.Target.String()
	if f.Target.Component == collectors.Etcd && f.Target.Name != "" {
		subject = "etcd member " + f.Target.Name
	}
	switch verb, _, _ := strings.Cut(f.Summary, " "); {
	case f.Status == checks.Unknown || f.Status == checks.OutOfScope:
		return "a safety check of " + subject + " got no data: " + f.Summary
	case verb == "its":
		return "on " + subject + ", " + f.Summary
	case f.Target.Name == "" && verb != "has" && verb != "must": // a summary about a whole component has its own subject
		return f.Summary
	}
	return subject + " " + f.Summary
}

type reworded struct {
	error
	text string
}

func (e reworded) Error() string { return e.text }
func (e reworded) Unwrap() error { return e.error }
