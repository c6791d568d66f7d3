package host

import (
	"cmp"
	_ "embed"
	"path"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed manifest_broken.md
var manifestBrokenDoc string

// ManifestBroken checks that every static pod manifest is valid.
var ManifestBroken = &checks.Check{
	ID:        "host-manifest-broken",
	Component: collectors.Host,
	Title:     "every static pod manifest is valid",
	Doc:       manifestBrokenDoc,
	Observes:  condition.ManifestInvalid,
	Needs:     []collectors.Any{host.Nodes},
	Remedies: []checks.Remedy{
		{
			Title:   "correct the manifest; the kubelet then starts the pod",
			Command: `vi {manifest}`,
			Risk:    checks.Disruptive,
			Where:   effect.Node,
			Effect:  effect.EditManifest,
		},
		{Title: "read the kubelet's error", Command: `{kubelet-log 1d} | grep -i manifest | tail`, Risk: checks.ReadOnly},
		{
			Title:   "list the manifests by modification time",
			Command: `ls -lt --time-style=full-iso {etc manifests}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Run: manifestBroken,
}

func manifestBroken(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	if g := missedOf(n, "manifest"); g != nil {
		p.Unknown(self(p), g)
	}
	for _, m := range n.Manifests {
		t := collectors.Target{Component: collectors.Host, Name: path.Base(m.Path), Node: n.Name}
		if m.Role != "" {
			t.Name = string(m.Role)
		}
		broken := m.Broken
		// A component that runs shows that the feature gate is off, or that the kubelet has not restarted since its upgrade.
		if broken == "" && m.References != "" && rejectsReferences(n.KubeletVersion) && len(n.Of(m.Role)) == 0 {
			broken = "static pods may not reference " + m.References + " (kubelet " + n.KubeletVersion + ")"
		}
		switch {
		case broken != "":
			v := p.Critical(t, "invalid static pod manifest %s: %s", m.Path, broken).About(onNode(p, condition.RefHost, "")).
				Saw(host.Nodes, "manifest", broken, "", "").
				With(condition.Role, cmp.Or(string(m.Role), string(condition.Workload))).With(condition.Manifest, m.Path)
			if own, _ := n.Manifest(m.Role); own.Path == m.Path && m.Broken != "" {
				v.Remedy(putBackCopies(v, n, m.Role)...)
			}
		case m.References != "":
			p.Warn(t, "%s references %s", m.Path, m.References).About(onNode(p, condition.RefHost, "")).
				WithEffect("kubelets from 1.34 reject such a static pod").
				Saw(host.Nodes, "kubelet version", cmp.Or(n.KubeletVersion, "unknown"), "", "").
				Observes(condition.Hazard).With(condition.Manifest, m.Path)
		default:
			p.OK(t, "%s is valid", m.Path).Saw(host.Nodes, "manifest", m.Path, "", "")
		}
	}
	if len(n.Manifests) == 0 && missedOf(n, "manifest") == nil {
		p.Nothing(self(p), "there are no manifests in %s", n.Folder)
	}
}

// rejectsReferences reports whether a kubelet is known to have PreventStaticPodAPIReferences on by default.
func rejectsReferences(kubelet string) bool {
	v, err := version.ParseGeneric(kubelet)
	return err == nil && v.AtLeast(version.MajorMinor(1, 34))
}
