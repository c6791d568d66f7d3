package permissions

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Decision is the result of the access review for one permission.
type Decision struct {
	Right   string          `json:"right"`
	Allowed *bool           `json:"allowed"` // null if it could not be asked for
	Needed  []string        `json:"neededBy"`
	Gap     *collectors.Gap `json:"gap,omitempty"`
}

// Review tests the current user's permissions with SelfSubjectAccessReviews.
func Review(ctx context.Context, src collectors.Source, now time.Time, needs []Need) []Decision {
	fact := reviews(needs)
	snap := collectors.Collect(ctx, src, now, 0, collectors.Options{}, fact).Snapshot
	var out []Decision
	for i, n := range needs {
		allowed, gap := fact.Of(snap, reviewTarget(i))
		d := Decision{Right: n.String(), Needed: n.By, Gap: gap}
		if gap == nil {
			d.Allowed = &allowed
		}
		out = append(out, d)
	}
	return out
}

// Count returns how many permissions are denied and how many could not be reviewed.
func Count(ds []Decision) (missing, unknown int) {
	for _, d := range ds {
		if d.Gap != nil {
			unknown++
		} else if !*d.Allowed {
			missing++
		}
	}
	return missing, unknown
}

// Text renders one line per decision.
func Text(ds []Decision) string {
	var b strings.Builder
	said := map[string]bool{}
	for _, x := range ds {
		switch {
		case x.Gap != nil:
			fmt.Fprintf(&b, "unknown  %s\n", x.Right)
			if text := term.Clean(x.Gap.Error()); !said[text] {
				said[text] = true
				fmt.Fprintf(&b, "         %s\n", text)
			}
		case *x.Allowed:
			fmt.Fprintf(&b, "yes      %s\n", x.Right)
		default:
			fmt.Fprintf(&b, "NO       %s: needed by %s\n", x.Right, checks.List(x.Needed, 3))
		}
	}
	return b.String()
}

func reviewTarget(i int) collectors.Target {
	return collectors.Target{Component: collectors.Cluster, Name: fmt.Sprintf("%04d", i), Addr: "kube:"}
}

// reviews is the fact of which rights the user has.
func reviews(needs []Need) *collectors.Fact[bool] {
	return &collectors.Fact[bool]{
		ID: "cluster.rights", Doc: "the current user's RBAC permissions",
		Targets: func(*collectors.Snapshot) ([]collectors.Target, error) {
			var out []collectors.Target
			for i := range needs {
				out = append(out, reviewTarget(i))
			}
			return out, nil
		},
		Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
			i, _ := strconv.Atoi(t.Name) // reviewTarget wrote it
			return []collectors.Request{{Verb: collectors.Review, URL: "kube:/?" + question(needs[i].Right).Encode()}}
		},
		Read: func(rs []collectors.Answered) (bool, error) {
			var r struct {
				Status *struct{ Allowed bool }
			}
			if err := json.Unmarshal(rs[0].Body, &r); err != nil {
				return false, fmt.Errorf("the reply is not an access review: %w", err)
			}
			if r.Status == nil {
				return false, collectors.Gapf(collectors.Malformed, "the access review has no decision")
			}
			return r.Status.Allowed, nil
		},
	}
}

func question(r rights.Right) url.Values {
	q := url.Values{"verb": {r.Verb}}
	if r.Path != "" {
		q.Set("path", r.Path)
		return q
	}
	name, sub, _ := strings.Cut(r.Resource, "/")
	q.Set("resource", name)
	for k, v := range map[string]string{"group": r.Group, "subresource": sub, "namespace": r.Namespace, "name": r.Name} {
		if v != "" {
			q.Set(k, v)
		}
	}
	return q
}
