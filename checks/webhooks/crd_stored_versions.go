package webhooks

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed crd_stored_versions.md
var crdStoredVersionsDoc string

// CRDStoredVersions looks for versions in which objects may be stored and that are gone.
var CRDStoredVersions = &checks.Check{
	ID:        "crd-stored-versions",
	Component: collectors.Webhooks,
	Title:     "objects are stored in versions that their CustomResourceDefinition has",
	Doc:       crdStoredVersionsDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{webhooks.Defined},
	Remedies: []checks.Remedy{
		{
			Title:   "compare the stored versions with the defined versions",
			Command: `kubectl get {kind} {obj} -o jsonpath='{.status.storedVersions}{"\n"}{.spec.versions[*].name}{"\n"}'`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "rewrite every object in the storage version, then remove the old one from status.storedVersions",
			Command: "kubectl get {obj} -A -o json | kubectl replace -f -",
			Risk:    checks.Disruptive,
		},
	},
	Run: crdStoredVersions,
}

func crdStoredVersions(p *checks.Pass) {
	d, ok := definitions(p)
	if !ok {
		return
	}
	bad := 0
	for _, x := range d.Bad {
		if len(x.Lost)+len(x.Unserved) == 0 || !x.Deleted.IsZero() {
			continue
		}
		bad++
		t := definition(x.Name)
		if len(x.Lost) > 0 {
			p.Warn(t, "objects may be stored as %s, which the CRD no longer defines", checks.List(x.Lost, 3)).About(crdRef(x.Name)).
				WithEffect("such objects cannot be read").
				Saw(webhooks.Defined, "storedVersions", strings.Join(x.Lost, ", "), "spec.versions", "Kubernetes documentation, versions of CustomResourceDefinitions")
			continue
		}
		p.Info(t, "objects may still be stored as %s, which is no longer served", checks.List(x.Unserved, 3)).About(crdRef(x.Name)).
			WithEffect("the version cannot be removed until its objects are migrated").
			Saw(webhooks.Defined, "storedVersions", strings.Join(x.Unserved, ", "), "", "Kubernetes documentation, versions of CustomResourceDefinitions")
	}
	if bad == 0 {
		p.OK(webhooks.All, "%s: all stored versions are defined", checks.Count(d.All, "CustomResourceDefinition"))
	}
}
