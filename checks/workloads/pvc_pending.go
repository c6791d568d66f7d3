package workloads

import (
	_ "embed"
	"path"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed pvc_pending.md
var pvcPendingDoc string

// PVCPending looks for claims that wait for a volume, by whom they wait for.
var PVCPending = &checks.Check{
	ID:        "pvc-pending",
	Component: collectors.Controllers,
	Title:     "every PersistentVolumeClaim is bound or waits for its first consumer",
	Doc:       pvcPendingDoc,
	Observes:  condition.ClaimPending,
	Needs:     []collectors.Any{controllers.Claims, controllers.ComparedClaims},
	Remedies: []checks.Remedy{
		{Title: "show the claim's events", Command: "kubectl -n {ns} describe pvc {obj}", Risk: checks.ReadOnly},
		{Title: "list the StorageClasses", Command: "kubectl get storageclasses", Risk: checks.ReadOnly},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Claims, words{
			lag:  "waiting to be handed to a provisioner",
			ok:   "waits for its controller",
			note: explainClaim,
		})
	},
}

// explainClaim adds the nearest volume, and lets a missing StorageClass explain a Pending claim in a table.
func explainClaim(p *checks.Pass, v *checks.Verdict, h controllers.Held) {
	claims, _ := checks.One(p, controllers.ComparedClaims) // without it, the finding stands alone
	switch c := claims[h.Example]; {
	case c.Compared:
		v.Saw(controllers.ComparedClaims, h.Example+":", c.Why, "", "").Note(checks.NoteReason, "%s", c.Why)
	case c.ClassMissing && !v.Status.Bad():
		v.Observes(condition.StorageClassMissing).With(condition.Namespace, path.Dir(h.Example)).Flag(condition.InGrace)
	}
}
