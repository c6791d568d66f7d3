package objectedit

import (
	"context"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// CheckAccess returns why the API server cannot be used, in the words of every other command, or nil. It asks for
// the API groups, which every user may list and which do not depend on etcd.
func CheckAccess(ctx context.Context, config live.Config) error {
	source, err := live.New(config)
	if err != nil {
		return err
	}
	defer source.Close()
	reply, err := source.Fetch(ctx, collectors.Request{Verb: collectors.Get, URL: "kube:/apis"})
	if err == nil {
		reply.Body.Close()
	} else if collectors.AsGap(err, collectors.Bug).Reason == collectors.Timeout {
		return nil // an edit waits longer, and may be the cure for an overload
	}
	return config.Access.Or(nil)
}

// needing adds the permissions that would help to the error of a request that was forbidden.
func needing(err error, permissions string) error {
	if writer.IsForbidden(err) {
		return usererr.Hint(err, "to check that, ktriage needs "+permissions)
	}
	return err
}
