package integration

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"mvdan.cc/sh/v3/shell"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	guardPath         = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/guard"
	kustomizationPath = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/cd/kustomizations/infra"
	helmReleasePath   = "/apis/helm.toolkit.fluxcd.io/v2/namespaces/cd/helmreleases/guard"
	applicationPath   = "/apis/argoproj.io/v1alpha1/namespaces/cd/applications/infra"
	rootPath          = "/apis/argoproj.io/v1alpha1/namespaces/cd/applications/root"

	byKustomization = "labels: {kustomize.toolkit.fluxcd.io/name: infra, kustomize.toolkit.fluxcd.io/namespace: cd}"
	byHelmRelease   = "labels: {helm.toolkit.fluxcd.io/name: guard, helm.toolkit.fluxcd.io/namespace: cd}"
	byApplication   = "annotations: {argocd.argoproj.io/tracking-id: 'infra:admissionregistration.k8s.io/ValidatingWebhookConfiguration:ingress/guard'}"
	byRoot          = "annotations: {argocd.argoproj.io/tracking-id: 'root:argoproj.io/Application:cd/infra'}"

	onPods      = "apiGroups: [''], resources: [pods]"
	onIngresses = "apiGroups: [networking.k8s.io], resources: [ingresses]"

	// otherIngress keeps the webhook's namespace in use.
	otherIngress = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: traefik, namespace: ingress}, spec: {replicas: 0, selector: {}}}`
	repository   = `{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: fleet, namespace: cd},
spec: {url: 'https://git.example.com/fleet', interval: 1m, ref: {branch: main}}}`
	helmRelease = `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: guard, namespace: cd},
spec: {interval: 5m, driftDetection: {mode: enabled}, suspend: false, values: {replicas: 2},
  chart: {spec: {chart: guard, version: 1.2.0, sourceRef: {kind: GitRepository, name: fleet}}}}}`
)

// deadWebhook returns a webhook whose Service does not exist.
func deadWebhook(owner, rule string) string {
	return `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: guard, ` + owner + `},
webhooks: [{name: guard.example.com, failurePolicy: Fail, sideEffects: None, objectSelector: {}, timeoutSeconds: 10,
  namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [ingress, kube-system]}]},
  clientConfig: {service: {namespace: ingress, name: guard, port: 443}}, rules: [{apiVersions: ['*'], operations: [CREATE, UPDATE], ` + rule + `}]}]}`
}

func kustomization(spec string) string {
	return `{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: infra, namespace: cd},
spec: {interval: 20s, path: ./prod, prune: true, sourceRef: {kind: GitRepository, name: fleet}, ` + spec + `},
status: {lastAppliedRevision: 'main@sha1:3f9c2ab1', lastAttemptedRevision: 'main@sha1:3f9c2ab1', inventory: {entries: [
  {id: ingress_traefik_apps_Deployment, v: v1}, {id: _guard_admissionregistration.k8s.io_ValidatingWebhookConfiguration, v: v1}]}}}`
}

func application(name, metadata, policy string) string {
	resources := "{group: apps, kind: Deployment, namespace: ingress, name: traefik}, " +
		"{group: admissionregistration.k8s.io, kind: ValidatingWebhookConfiguration, name: guard}"
	if name == "root" {
		resources = "{group: argoproj.io, kind: Application, namespace: cd, name: infra}"
	}
	return fmt.Sprintf(`{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: %s, namespace: cd, %s},
spec: {project: default, destination: {server: 'https://kubernetes.default.svc', namespace: ingress},
  source: {repoURL: 'https://git.example.com/fleet', path: apps/%[1]s, targetRevision: main}, syncPolicy: {%[3]s}},
status: {controllerNamespace: cd, sync: {status: Synced, revision: 3f9c2ab1}, resources: [%[4]s]}}`,
		name, metadata, policy, resources)
}

// restoreUnless makes the cluster's owners put an object back after each write, unless they are paused.
func (c *ownedCluster) restoreUnless(at string, isPaused func() bool) {
	source, earlier := c.objects[at].DeepCopy(), c.reconcile
	c.reconcile = func() {
		earlier()
		if !isPaused() {
			c.objects[at] = source.DeepCopy()
		}
	}
}

func (c *ownedCluster) doctor(home string, flags ...string) (*report.Report, int) {
	c.t.Helper()
	code, out := c.ktriage(home, slices.Concat([]string{"doctor", "--window", "1s", "--logs=false", "-o", "json"}, flags)...)
	rep := new(report.Report)
	if err := json.Unmarshal([]byte(out), rep); err != nil {
		c.t.Fatalf("%v in %s", err, out)
	}
	return rep, code
}

func (c *ownedCluster) webhookProblem() report.Problem {
	c.t.Helper()
	rep, _ := c.doctor(c.home)
	i := slices.IndexFunc(rep.Problems, func(p report.Problem) bool { return p.Check == "webhook-backend-missing" })
	if i < 0 {
		c.t.Fatalf("the webhook is no problem: %+v", rep.Problems)
	}
	return rep.Problems[i]
}

// pauses returns the problems about pauses, as a workstation without a journal sees them.
func (c *ownedCluster) pauses() []report.Problem {
	rep, _ := c.doctor(c.t.TempDir(), "--only", "setup-owner-paused")
	return rep.Problems
}

// paste runs a printed command, and requires an exit code and some texts in this order.
func (c *ownedCluster) paste(home, line string, want int, texts ...string) string {
	c.t.Helper()
	args, err := shell.Fields(line, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	code, out := c.ktriage(home, append(args[1:], "--yes")...)
	c.t.Log(out)
	if code != want {
		c.t.Fatalf("%s: got the exit code %d, want %d", line, code, want)
	}
	wantInOrder(c.t, strings.Join(strings.Fields(out), " "), texts...)
	return out
}

func wantInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or too early in\n%s", part, text)
		}
	}
}

func titlesOf(p report.Problem) string {
	var titles []string
	for _, repair := range p.Repairs() {
		for _, step := range repair.Steps {
			titles = append(titles, step.Title)
		}
	}
	return strings.Join(titles, "\n")
}

var undoCommand = regexp.MustCompile(`ktriage fix undo .*`)

// bypassedWebhook returns a dead webhook that fails open. Its repair is a deletion.
func bypassedWebhook(owner string) string {
	return strings.Replace(deadWebhook(owner, onPods), "failurePolicy: Fail", "failurePolicy: Ignore", 1)
}

func lastPlan(p report.Problem) string { return p.Plans[len(p.Plans)-1].Command }

var ownedPaths = []string{guardPath, kustomizationPath, helmReleasePath, applicationPath, rootPath}

// Each of these mostly waits for the verification of its edits, so all run at once, whatever -parallel says.
func TestPlansUnderOwners(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	var all sync.WaitGroup
	all.Go(func() { t.Run("outage", testInAnOutageThePauseComesFirst) })
	all.Go(func() { t.Run("deletion", testADeletionIsFixedUnderAPause) })
	all.Go(func() { t.Run("earlier pause", testAnEarlierPauseOfAPersonIsNamedButNotReported) })
	all.Go(func() { t.Run("unreadable owner", testAnEditUnderAnUnreadableOwnerIsNotFixed) })
	all.Go(func() { t.Run("running sync", testAnEditDuringASyncIsNotFixed) })
	all.Wait()
}

func testAnEditDuringASyncIsNotFixed(t *testing.T) {
	syncing := strings.Replace(application("infra", "", "automated: {selfHeal: true}"), "status: {", "status: {operationState: {phase: Running}, ", 1)
	c := newOwnedCluster(t, bypassedWebhook(byApplication), syncing, otherIngress)
	c.paste(c.home, lastPlan(c.webhookProblem()), 5, "IMPROVED", "a sync that has already begun", "argocd app terminate-op infra", "Lift the pause")
}

func testInAnOutageThePauseComesFirst(t *testing.T) {
	c := newOwnedCluster(t, deadWebhook(byKustomization, onPods), kustomization(""), repository, otherIngress)
	c.restoreUnless(guardPath, func() bool {
		return c.field(guardPath, "metadata", "labels", "kustomize.toolkit.fluxcd.io/reconcile") == "disabled"
	})
	before := c.content(ownedPaths...)
	p := c.webhookProblem()
	wantInOrder(t, titlesOf(p), "make Flux skip ValidatingWebhookConfiguration guard", "this one object",
		"failurePolicy=Ignore", "when the pause is lifted", "alternatively", "change the source")
	// The bypass leaves a warning about the backend, so the result is not FIXED with any owner.
	out := c.paste(c.home, p.Repairs()[0].Plan.Command+" --wait 1s", 5, "2/2", "Lift the pause")
	if pauses := c.pauses(); len(pauses) != 1 || !strings.Contains(c.content(guardPath), "failurePolicy: Ignore") {
		t.Fatalf("got %d pauses and\n%s", len(pauses), c.content(guardPath))
	}
	c.paste(c.home, undoCommand.FindString(out), 0, "UNDONE")
	if after := c.content(ownedPaths...); after != before {
		t.Errorf("got\n%s\nwant\n%s", after, before)
	}
}

func testADeletionIsFixedUnderAPause(t *testing.T) {
	var all sync.WaitGroup
	defer all.Wait()
	const selfHeals = "automated: {prune: false, selfHeal: true}"
	isManual := func(c *ownedCluster, at string) func() bool {
		return func() bool { return c.field(at, "spec", "syncPolicy", "automated") == nil }
	}
	untilSuspended := func(at string) func(*ownedCluster) {
		return func(c *ownedCluster) {
			c.restoreUnless(guardPath, func() bool { return c.field(at, "spec", "suspend") == true })
		}
	}
	for name, tc := range map[string]struct {
		objects []string
		own     func(*ownedCluster)
		pauses  []string
	}{
		"Kustomization": {
			[]string{bypassedWebhook(byKustomization), kustomization(""), repository}, untilSuspended(kustomizationPath),
			[]string{"the sync of all objects of Kustomization cd/infra (Deployment ingress/traefik"},
		},
		"HelmRelease": {
			[]string{bypassedWebhook(byHelmRelease), helmRelease, repository}, untilSuspended(helmReleasePath), []string{"suspend HelmRelease cd/guard"},
		},
		"Application of Applications": {
			[]string{
				bypassedWebhook(byApplication), application("infra", byRoot, selfHeals+", syncOptions: [CreateNamespace=true]"), application("root", "", selfHeals),
			},
			func(c *ownedCluster) {
				c.restoreUnless(applicationPath, isManual(c, rootPath))
				c.restoreUnless(guardPath, isManual(c, applicationPath))
			},
			[]string{"automated sync of Application cd/root", "automated sync of Application cd/infra"},
		},
	} {
		for _, ending := range []string{"undo", "lift"} {
			test := func(t *testing.T) {
				c := newOwnedCluster(t, slices.Concat(tc.objects, []string{otherIngress})...)
				tc.own(c)
				before := c.content(ownedPaths...)
				p := c.webhookProblem()
				wantInOrder(t, titlesOf(p), slices.Concat([]string{"change the source"}, tc.pauses, []string{"delete the webhook", "when the pause is lifted"})...)
				out := c.paste(c.home, lastPlan(p), 0, "FIXED", "Source", "Lift the pause after you have corrected the source")
				pauses := c.pauses()
				if len(pauses) == 0 || pauses[0].Status != checks.Warning || len(pauses[0].Plans) > 0 {
					t.Fatalf("want a warning that no plan ends, got %+v", pauses)
				}
				var lifts []string
				for _, step := range pauses[0].Repairs()[0].Steps[1:] {
					lifts = append(lifts, step.Command)
				}
				if wantInOrder(t, out, lifts...); len(lifts) != len(tc.pauses) {
					t.Fatalf("doctor has the commands %q", lifts)
				}
				if ending == "undo" {
					c.paste(c.home, undoCommand.FindString(out), 0, "UNDONE")
				} else {
					if len(lifts) > 1 { // the parent's sync resumes its child
						wantInOrder(t, out, "fix object application.argoproj.io/root", "Let the owner sync", lifts[1])
					}
					c.paste(t.TempDir(), lifts[0], 0)
					before = strings.Replace(before, "  suspend: false\n", "", 1) // only an undo knows that the default was spelt out
				}
				if after := c.content(ownedPaths...); after != before {
					t.Errorf("got\n%s\nwant\n%s", after, before)
				}
				if left := c.pauses(); len(left) > 0 {
					t.Errorf("doctor still reports %+v", left)
				}
			}
			all.Go(func() { t.Run(name+"/"+ending, test) })
		}
	}
}

func TestTheSourceComesFirst(t *testing.T) {
	t.Parallel()
	const ofSet = "ownerReferences: [{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, name: all, uid: u, controller: true}]"
	const ofOperator = "ownerReferences: [{apiVersion: policy.example.com/v1, kind: Guard, name: main, uid: u, controller: true}]"
	for name, tc := range map[string]struct{ objects, titles []string }{
		"no outage": {
			[]string{deadWebhook(byKustomization, onIngresses), kustomization(""), repository},
			[]string{
				"path ./prod of https://git.example.com/fleet at main@sha1:3f9c2ab1: remove ValidatingWebhookConfiguration guard",
				"if it is still there", "make Flux skip", "failurePolicy=Ignore",
			},
		},
		"ApplicationSet": {
			[]string{deadWebhook(byApplication, onPods), application("infra", ofSet, "automated: {selfHeal: true}")},
			[]string{"path apps/infra", "no pause, because ApplicationSet cd/all would revert a pause of Application cd/infra"},
		},
		"the webhook rejects the pause": {
			[]string{deadWebhook(byHelmRelease, "apiGroups: ['*'], resources: ['*']"), helmRelease, repository},
			[]string{"the values of HelmRelease cd/guard", "no pause, because the webhook also rejects changes of HelmRelease cd/guard"},
		},
		"operator": {
			[]string{deadWebhook(ofOperator, onPods), "{apiVersion: policy.example.com/v1, kind: Guard, metadata: {name: main}}"},
			[]string{"Make the change in Guard main: merge this step's YAML into"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newOwnedCluster(t, append(tc.objects, otherIngress)...).webhookProblem()
			if first := p.Repairs()[0]; first.Plan != nil || !strings.Contains(first.Steps[0].Title, "change the source") {
				t.Errorf("the source is not first:\n%s", titlesOf(p))
			}
			wantInOrder(t, titlesOf(p), tc.titles...)
		})
	}
}

func testAnEarlierPauseOfAPersonIsNamedButNotReported(t *testing.T) {
	c := newOwnedCluster(t, bypassedWebhook(byKustomization), kustomization("suspend: true"), repository, otherIngress)
	out := c.paste(c.home, lastPlan(c.webhookProblem()), 0, "FIXED", "Somebody else has paused Kustomization cd/infra")
	if strings.Contains(out, "--remove spec.suspend") {
		t.Errorf("a command lifts that pause:\n%s", out)
	}
	if pauses := c.pauses(); len(pauses) > 0 {
		t.Errorf("doctor reports %+v", pauses)
	}
}

func testAnEditUnderAnUnreadableOwnerIsNotFixed(t *testing.T) {
	c := newOwnedCluster(t, bypassedWebhook(byKustomization), kustomization(""), repository, otherIngress)
	readable, code := c.doctor(c.home)
	c.forbidden = []string{"/kustomizations"}
	if denied, got := c.doctor(c.home); denied.Totals.Unknown != readable.Totals.Unknown || got != code {
		t.Errorf("got %+v and %d, want %+v and %d", denied.Totals, got, readable.Totals, code)
	}
	c.forbidden = nil // a deletion needs to list every resource
	delete(c.objects, kustomizationPath)
	c.paste(c.home, lastPlan(c.webhookProblem()), 5, "IMPROVED", "Flux may revert this edit")
}

func TestAPauseThatWasResumedByOtherMeansIsNotReported(t *testing.T) {
	t.Parallel()
	c := newOwnedCluster(t, kustomization("suspend: true"))
	c.objects[kustomizationPath].SetLabels(map[string]string{"ktriage.dev/paused": "1"})
	if pauses := c.pauses(); len(pauses) != 1 {
		t.Fatalf("got %+v", pauses)
	}
	_, text := c.ktriage(c.home, "doctor", "--window", "1s", "--only", "setup-owner-paused")
	wantInOrder(t, text, "WARNING  Kustomization cd/infra is still paused", "--remove spec.suspend")
	unstructured.RemoveNestedField(c.objects[kustomizationPath].Object, "spec", "suspend")
	if pauses := c.pauses(); len(pauses) > 0 {
		t.Errorf("got %+v", pauses)
	}
}

func TestNoPauseIsLookedForWithoutArgoCDAndFlux(t *testing.T) {
	t.Parallel()
	c := newOwnedCluster(t, otherIngress)
	c.doctor(c.home)
	if i := slices.IndexFunc(c.requests, regexp.MustCompile(`paused|argoproj|fluxcd|secrets`).MatchString); i >= 0 {
		t.Errorf("%s was requested", c.requests[i])
	}
}
