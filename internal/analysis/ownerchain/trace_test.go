package ownerchain

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// A cluster has one object, as YAML, for each path of a list.
type cluster map[string]string

const (
	deployments    = "/apis/apps/v1/namespaces/shop/deployments"
	kustomizations = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/cd/kustomizations"
	releases       = "/apis/helm.toolkit.fluxcd.io/v2/namespaces/cd/helmreleases"
	repositories   = "/apis/source.toolkit.fluxcd.io/v1/namespaces/cd/gitrepositories"
	applications   = "/apis/argoproj.io/v1alpha1/applications"
	databases      = "/apis/db.example.com/v1/namespaces/shop/databases"

	forbidden = "forbidden"
	commit    = "0123456789abcdef0123456789abcdef01234567"

	ofKustomization = "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: cd}"
	ofRelease       = "labels: {helm.toolkit.fluxcd.io/name: web, helm.toolkit.fluxcd.io/namespace: cd}"
	ofApplication   = "annotations: {argocd.argoproj.io/tracking-id: 'shop:apps/Deployment:shop/web'}"

	cpuPath = "spec.template.spec.containers[name=web].resources.requests.cpu"
)

var kindsByResource = map[string]string{
	"kustomizations": "Kustomization", "helmreleases": "HelmRelease", "gitrepositories": "GitRepository",
	"applications": "Application", "databases": "Database",
}

func (c cluster) reader(t *testing.T) Reader {
	return func(request string) (any, *collectors.Gap) {
		if strings.Contains(request, "secrets") {
			t.Errorf("%s was requested", request)
		}
		u, _ := url.Parse(request)
		if c[u.Path] == forbidden {
			return nil, collectors.Gapf(collectors.Forbidden, "no")
		}
		body := c.answer(u.Path)
		if body == "" {
			return nil, collectors.Gapf(collectors.Absent, "404")
		}
		var doc any
		if err := yaml.Unmarshal([]byte(body), &doc); err != nil {
			t.Fatalf("%v in %s", err, body)
		}
		return doc, nil
	}
}

// answer returns a list, or the discovery document that leads to it.
func (c cluster) answer(path string) string {
	if object, found := c[path]; found {
		return "items: [" + object + "]"
	}
	for list := range c {
		parts := strings.Split(list, "/")
		resource := parts[len(parts)-1]
		switch path {
		case strings.Join(parts[:3], "/"):
			return "versions: [{version: " + parts[3] + "}]"
		case strings.Join(parts[:4], "/"):
			return fmt.Sprintf("resources: [{name: %s/status, kind: %s}, {name: %[1]s, kind: %[2]s, namespaced: true}]", resource, kindsByResource[resource])
		}
	}
	return ""
}

func deployment(metadata string) string {
	return "{metadata: {name: web, namespace: shop, " + metadata + "}, spec: {replicas: 0, template: {spec: {tolerations: [{key: a}], " +
		"containers: [{name: proxy, resources: {}}, {name: web, resources: {requests: {cpu: '64'}}}]}}}}"
}

func flux(metadata, spec, status string) cluster {
	return cluster{
		deployments: deployment(metadata),
		kustomizations: "{metadata: {name: apps, namespace: cd}, spec: {interval: 10m, path: ./prod, sourceRef: {kind: GitRepository, name: fleet}, " + spec +
			"}, status: {lastAppliedRevision: 'main@sha1:" + commit + "', " + status + "}}",
		repositories: "{metadata: {name: fleet, namespace: cd}, spec: {url: 'https://bot:hunter2@git.example.com/fleet.git'}}",
	}
}

func helmRelease(spec string) cluster {
	return flux(ofRelease, "", "").with(releases, "{metadata: {name: web, namespace: cd, "+ofKustomization+"}, spec: {interval: 5m, "+
		"chart: {spec: {chart: web, version: 1.2.0, sourceRef: {kind: GitRepository, name: fleet}}}, "+spec+"}}")
}

func argo(metadata, spec, status string) cluster {
	return cluster{
		deployments: deployment(metadata),
		applications: "{metadata: {name: shop, namespace: team}, status: {controllerNamespace: argocd}}, " +
			"{metadata: {name: shop, namespace: argocd}, spec: {source: {repoURL: 'git@git.example.com:shop.git', path: web, targetRevision: main}, " + spec +
			"}, status: {controllerNamespace: argocd, sync: {revision: '" + commit + "'}, " + status + "}}",
	}
}

func (c cluster) with(path, object string) cluster {
	c[path] = object
	return c
}

func editOf(changes ...edit.Change) *edit.Object {
	return &edit.Object{Resource: "deployment", Namespace: "shop", Name: "web", Changes: changes}
}

var setCPU = edit.Change{Op: edit.Set, Name: cpuPath, Value: "1"}

func TestTheNoteNamesTheSourceAndTheRevert(t *testing.T) {
	const (
		selfHeals = "syncPolicy: {automated: {selfHeal: true}}"
		inFleet   = "path ./prod of https://git.example.com/fleet.git at main@sha1:01234567"
		inventory = "inventory: {entries: [{id: shop_%s_apps_Deployment}]}, lastAttemptedRevision: 'main@sha1:%s'"
		ofParent  = "ownerReferences: [{apiVersion: db.example.com/v1, kind: Database, name: orders, controller: true}]"
	)
	for _, c := range []struct {
		name    string
		cluster cluster
		outcome Outcome
		note    string
	}{
		{"Kustomization", flux(ofKustomization, "", ""), Reverted, "the object is managed by Flux (Kustomization cd/apps), " +
			"which reverts this edit within 10m. Make the change in " + inFleet + ": merge this step's YAML into"},
		{"suspended", flux(ofKustomization, "suspend: true", ""), AtRisk, "once it is no longer suspended"},
		{"skipped", flux(ofKustomization+", annotations: {kustomize.toolkit.fluxcd.io/ssa: ifnotpresent}", "", ""), Kept, "keeps this edit"},
		{"ignored field", flux(ofKustomization, "ignore: [{paths: [/spec/template/spec/containers/1]}]", ""), AtRisk, "ignores changes"},
		{"another container is ignored", flux(ofKustomization, "ignore: [{paths: [/spec/template/spec/containers/0]}]", ""), Reverted, "10m"},
		{"another kind is ignored", flux(ofKustomization, "ignore: [{paths: [/spec], target: {kind: Service}}]", ""), Reverted, "10m"},
		{"in the inventory", flux(ofKustomization, "", fmt.Sprintf(inventory, "web", commit)), Reverted, "10m"},
		{"removed from Git", flux(ofKustomization, "", fmt.Sprintf(inventory, "api", commit)), Disowned, "will not revert"},
		{"outdated inventory", flux(ofKustomization, "", fmt.Sprintf(inventory, "api", "newer")), Reverted, "10m"},
		{"unreadable settings", flux(ofKustomization, "", "").with(kustomizations, forbidden), Likely, "when it next reconciles. Make the change in " +
			"the source of Kustomization cd/apps: merge this step's YAML into Deployment shop/web. ktriage could not read Kustomization cd/apps (forbidden)"},
		{"missing repository", flux(ofKustomization, "", "").with(repositories, ""), Reverted, "path ./prod of GitRepository cd/fleet"},

		{"HelmRelease", helmRelease(""), AtRisk, "at the next upgrade of the release. Make the change in the values of HelmRelease cd/web " +
			"(chart web 1.2.0 of https://git.example.com/fleet.git), which comes from " + inFleet},
		{"drift is only reported", helmRelease("driftDetection: {mode: warn}"), AtRisk, "next upgrade"},
		{"drift is corrected", helmRelease("driftDetection: {mode: enabled}"), Reverted, "within 5m"},

		{"self-healing", argo(ofApplication, selfHeals, ""), Reverted, "path web of git@git.example.com:shop.git at main@01234567"},
		{"automated", argo(ofApplication, "syncPolicy: {automated: {}}", ""), AtRisk, "at the next sync"},
		{"automation is off", argo(ofApplication, "syncPolicy: {automated: {selfHeal: true, enabled: false}}", ""), AtRisk, "manual sync"},
		{"ignored by jq", argo(ofApplication, selfHeals+", ignoreDifferences: [{kind: Deployment, "+
			"jqPathExpressions: ['.spec.template.spec.containers[]?.resources']}]", ""), AtRisk, "ignores changes"},
		{"to be pruned", argo(ofApplication, selfHeals, "resources: [{kind: Deployment, namespace: shop, name: web, requiresPruning: true}]"), Disowned, "will not revert"},
		{"Argo CD runs elsewhere", cluster{deployments: deployment(ofApplication)}, "", "Application shop (it is not in this cluster)"},
		{"copied tracking ID", argo(strings.Replace(ofApplication, "Deployment", "Service", 1), selfHeals, ""), "", ""},

		{"operator", flux(ofParent, "", "").with(databases, "{metadata: {name: orders, namespace: shop, "+ofKustomization+"}}"), Likely,
			"Make the change in Database shop/orders, which comes from " + inFleet},
		{"cycle", cluster{deployments: deployment(ofParent), databases: "{metadata: {name: orders, namespace: shop, " + ofParent + "}}"}, Likely, "Database"},
		{"owned by a Secret", cluster{deployments: deployment("ownerReferences: [{apiVersion: v1, kind: Secret, name: s, controller: true}]")},
			Likely, "does not read that kind"},
		{"Helm", cluster{deployments: deployment("annotations: {meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop}")},
			AtRisk, "next upgrade or rollback. Make the change in the values of release shop/web"},
		{"nobody", cluster{deployments: deployment("")}, "", ""},
	} {
		e := editOf(setCPU)
		chain := Trace(c.cluster.reader(t), e)
		note := chain.Note(e)
		if chain.Fate.Outcome != c.outcome || !strings.Contains(note, c.note) || (note == "") != (c.note == "") {
			t.Errorf("%s: got %q and %q, want %q and %q", c.name, chain.Fate.Outcome, note, c.outcome, c.note)
		}
		lasts := c.note == "" || c.outcome == AtRisk || c.outcome == Kept || c.outcome == Disowned
		if (chain.Warning() == "") != lasts {
			t.Errorf("%s: got the warning %q", c.name, chain.Warning())
		}
	}
}

func TestOnlyWhatTheSourceSetsIsReverted(t *testing.T) {
	const (
		applied = `{manager: kustomize-controller, operation: Apply, fieldsV1: {"f:spec": {"f:template": {"f:spec": {"f:tolerations": {}, "f:containers": {` +
			`'k:{"name":"proxy"}': {"f:resources": {}}, 'k:{"name":"web"}': {"f:resources": {"f:requests": {"f:cpu": {}}}}}}}}}}`
		replicas = `, {manager: %s, operation: Update, fieldsV1: {"f:spec": {"f:replicas": {}}}}`
		podSpec  = "spec.template.spec."
	)
	scale := edit.Change{Op: edit.Set, Name: "spec.replicas", Value: "1"}
	for _, c := range []struct {
		name, managers string
		change         edit.Change
		want           Outcome
	}{
		{"a field of the source", applied, setCPU, Reverted},
		{"a new field", applied, edit.Change{Op: edit.Set, Name: podSpec + "priorityClassName", Value: "high"}, Kept},
		{"a field in an empty map", applied, edit.Change{Op: edit.Set, Name: podSpec + "containers[name=proxy].resources.limits.cpu", Value: "1"}, Kept},
		{"an item of an atomic list", applied, edit.Change{Op: edit.Append, Name: podSpec + "tolerations", Value: "{key: b}"}, Reverted},
		{"an item of a keyed list", applied, edit.Change{Op: edit.Append, Name: podSpec + "containers", Value: "{name: b}"}, Kept},
		{"a removed item", applied, edit.Change{Op: edit.Remove, Name: podSpec + "containers[name=web]"}, Reverted},
		{"a rollback", applied, edit.Change{Op: edit.RollBack}, Reverted},
		{"another operation", applied, edit.Change{Op: edit.ExemptControlPlane, Name: "guard"}, Reverted},
		{"a file that the source does not have", applied, edit.Change{Op: edit.SetInFile, Name: "config:a", Value: "1"}, Kept},
		{"a deletion", applied, edit.Change{Op: edit.Delete}, Reverted},
		{"a change in the cluster", applied + fmt.Sprintf(replicas, "kubectl-edit"), scale, Kept},
		{"an undone repair", applied + fmt.Sprintf(replicas, "ktriage"), scale, Reverted},
		{"an object that was adopted without server-side apply", "{manager: other}" + fmt.Sprintf(replicas, "helm"), scale, Reverted},
	} {
		read := flux(ofKustomization+", managedFields: ["+c.managers+"]", "", "").reader(t)
		if got := Trace(read, editOf(c.change)).Fate; got.Outcome != c.want {
			t.Errorf("%s: got %+v, want %q", c.name, got, c.want)
		}
	}
}

func TestOwnersOfCoreDNS(t *testing.T) {
	const (
		list    = "/apis/apps/v1/namespaces/kube-system/deployments"
		coredns = "{metadata: {name: coredns, namespace: kube-system, labels: {%s}}, spec: {template: {metadata: {annotations: {%s}}}}}"
		mode    = "addonmanager.kubernetes.io/mode: Reconcile"
		machine = "{metadata: {annotations: {cluster.x-k8s.io/machine: cp-1}}}"
		image   = "spec.template.spec.containers[name=coredns].image"
	)
	for _, c := range []struct {
		labels, annotations, node, field string
		want                             ownership.Tool
	}{
		{mode, "createdby: kubespray", "", image, ownership.Kubespray},
		{mode, "", "", image, ownership.AddonManager},
		{"", "", machine, image, ownership.ClusterAPI},
		{"", "", machine, "spec.replicas", ""},
		{"", "", "{}", image, ""},
	} {
		read := cluster{list: fmt.Sprintf(coredns, c.labels, c.annotations), "/api/v1/nodes": c.node}.reader(t)
		e := &edit.Object{Resource: "deployment", Namespace: "kube-system", Name: "coredns", Changes: []edit.Change{{Op: edit.Set, Name: c.field}}}
		var got ownership.Tool
		if links := Trace(read, e).Links; len(links) > 0 {
			got = links[0].Tool
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestCredentialsAreRemovedFromAnAddress(t *testing.T) {
	for address, want := range map[string]string{
		"https://git.example.com/a.git":                "https://git.example.com/a.git",
		"ssh://git@git.example.com:22/a":               "ssh://git@git.example.com:22/a",
		"https://secret@git.example.com/a.git":         "https://git.example.com/a.git",
		"https://git:se/c@ret@git.example.com/a.git":   "https://git.example.com/a.git",
		"https://git.example.com/a.git?token=secret":   "https://git.example.com/a.git",
		"https://git.example.com/a.git?token=sec@ret":  "https://***",
		"bot:secret@git.example.com:a.git":             "git.example.com:a.git",
		"bot:se://cret@git.example.com:a.git#fragment": "git.example.com:a.git",
	} {
		if got := maskURL(address); got != want {
			t.Errorf("%s: got %s, want %s", address, got, want)
		}
	}
}

func TestTheNoteHasEveryChangeOfAnEdit(t *testing.T) {
	for change, want := range map[edit.Change]string{
		{Op: edit.ExemptControlPlane, Name: "audit"}:                  `'tokenreviews']))"} to webhooks[name=audit].matchConditions`,
		{Op: edit.AddPlugin, Name: "cache 30 {\n}"}:                   `add the plugin "cache 30 {\n}" to the Corefile`,
		{Op: edit.RemovePlugin, Name: "loop"}:                         "remove the plugin loop from the Corefile",
		{Op: edit.RenamePlugin, Name: "proxy", Value: "forward"}:      "rename the Corefile's plugin proxy to forward",
		{Op: edit.SetPlugin, Name: "forward", Value: ". 10.0.0.2"}:    `plugin forward to ". 10.0.0.2"`,
		{Op: edit.SetRootZone, Name: ".:53"}:                          "root zone to .:53",
		{Op: edit.Set, Name: "a", Value: strings.Repeat("x", 10_000)}: "set a to the value that ktriage fix shows with --dry-run",
	} {
		e := editOf(change, setCPU, edit.Change{Op: edit.Remove, Name: "b"}) // YAML cannot say the last one
		if got := Trace(flux(ofKustomization, "", "").reader(t), e).Note(e); !strings.Contains(got, want+", and set "+cpuPath) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
