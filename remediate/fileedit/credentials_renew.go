package fileedit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// planRenewal reads the node's certificates, and plans to issue them again. It needs no diagnosis.
func (c *credentialsEdit) planRenewal(ctx context.Context, f *edit.File) error {
	if len(f.Changes) > 1 {
		return errors.New("a renewal cannot be combined with other changes")
	}
	if err := c.node.checkNoUnfinishedEdit(anyProgram); err != nil {
		return err
	}
	files := machine.DescribeFiles(machine.Config{Root: string(c.node.root)})
	node := pki.Of(c.node.found, files, host.Tails{}, time.Now())
	if node == nil {
		return errors.New("kubeadm has not set up this node")
	}
	plan, err := node.PlanRenewal()
	if err != nil {
		return usererr.Hint(err, "ktriage doctor on this node shows the repair")
	}
	for _, skipped := range plan.Refused {
		c.notes = append(c.notes, "WARNING: a file is not renewed, because "+skipped.Reason)
	}
	c.isRenewal = true
	return c.planRequests(ctx, plan.Edit())
}

// IsRescue implements txn.Rescue.
func (e *Edit) IsRescue() bool {
	c, isCredentials := e.kind.(*credentialsEdit)
	if !isCredentials || !c.isRenewal || len(c.restarted) == 0 || !e.WasDown() {
		return false
	}
	all := pki.Credentials(e.node.found)
	return slices.ContainsFunc(e.Entry.Items, func(it journal.Item) bool {
		isInUse := slices.ContainsFunc(all, func(leaf pki.Credential) bool { return leaf.Path == it.Name && leaf.Reader != "" })
		end, isCertificate := endOfValidity(it.Name, it.Before)
		return isInUse && isCertificate && end.Before(time.Now())
	})
}

// HasBrokenNothing implements txn.Rescue. What the edit restarts did no work before it.
func (e *Edit) HasBrokenNothing(ctx context.Context) bool {
	worked := without(e.before.healthy(), e.kind.restarts(e.before))
	return len(without(worked, e.observe(ctx, txn.Forward).healthy())) == 0
}

// endOfValidity returns when the certificate in a file expires. The operator's own kubeconfig counts as having none.
func endOfValidity(file string, content []byte) (end time.Time, isCertificate bool) {
	f := pki.Inspect(file, content)
	chain, _ := certificates.Read([]byte(f.Certs + f.Client))
	if len(chain) == 0 || strings.HasSuffix(file, homeKubeconfig) {
		return time.Time{}, false
	}
	return chain[0].NotAfter, true
}

// summarizeRenewal takes the place of two diffs for each certificate.
func (c *credentialsEdit) summarizeRenewal() string {
	var names []string
	var end time.Time
	for _, it := range c.Entry.Items {
		if own, isCertificate := endOfValidity(it.Name, c.after[it.Name]); isCertificate {
			names = append(names, strings.TrimPrefix(strings.TrimPrefix(it.Name, unfinished.ConfigDir+"/"), "pki/"))
			if end.IsZero() || own.Before(end) {
				end = own
			}
		}
	}
	if c.node.Brief {
		names = []string{"kubeadm's certificates and kubeconfigs"}
	}
	return fmt.Sprintf("renews %s until %s, with new keys", phrase.And(names), end.UTC().Format(time.DateOnly))
}
