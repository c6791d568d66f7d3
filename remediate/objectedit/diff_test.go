package objectedit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (s *server) preview(e *Edit, detail Detail) txn.Preview {
	s.t.Helper()
	e.Detail = detail
	p, err := e.Preview(s.t.Context(), txn.Forward)
	if err != nil {
		s.t.Fatal(err)
	}
	return p
}

func TestManyRestoredDefaultsAreCountedButAllAreBound(t *testing.T) {
	s := newKubeadmServer(t)
	before := len(s.objects)
	s.deleteControllerBindings()
	delete(s.objects, clusterBindings+"cluster-admin")
	bindings := before - len(s.objects)
	delete(s.objects, clusterRoles+jobController)
	e, err := s.cluster.PlanRBACDefaults(t.Context(), &edit.RBACDefaults{})
	if err != nil {
		t.Fatal(err)
	}
	if bindings = min(bindings, len(e.Objects)-1); bindings < 20 { // those of gated controllers are not restored
		t.Fatalf("only %d bindings are restored", bindings)
	}
	brief, whole := s.preview(e, Brief), s.preview(e, Whole)
	start := fmt.Sprintf("creates ClusterRole %s\ncreates %d ClusterRoleBindings: ", jobController, bindings)
	end := fmt.Sprintf(" and %d more\n", bindings-mostNamed)
	if !strings.HasPrefix(brief.Diff, start) || !strings.HasSuffix(brief.Diff, end) || strings.Count(brief.Diff, "\n") != 2 {
		t.Errorf("got\n%swant\n%s…%s", brief.Diff, start, end)
	}
	if got := strings.Count(whole.Diff, "+roleRef:"); got != bindings {
		t.Errorf("the whole preview has %d bindings, want %d", got, bindings)
	}
	if len(brief.Binding) != bindings+1 || fmt.Sprint(brief.Binding) != fmt.Sprint(whole.Binding) {
		t.Errorf("the brief preview binds %v, want %v", brief.Binding, whole.Binding)
	}
}

func TestABriefPreviewTellsWhatAnObjectGrants(t *testing.T) {
	const binding = `{kind: RoleBinding, metadata: {name: ci, namespace: shop}, roleRef: {kind: ClusterRole, name: admin},
		subjects: [{kind: ServiceAccount, namespace: ci, name: runner}, {kind: Group, name: devs}]}`
	for manifest, want := range map[string]string{
		binding: "creates RoleBinding shop/ci, which grants ClusterRole admin to ServiceAccount ci/runner and Group devs\n",
		"{kind: FlowSchema, metadata: {name: slow}, spec: {matchingPrecedence: 850}}": "creates FlowSchema slow\n",
		"{kind: ClusterRole, metadata: {name: reader}, rules: [{verbs: [escalate]}]}": "+  - escalate\n",
		"{kind: NetworkPolicy, metadata: {name: dns}, spec: {egress: [{}]}}":          "+  egress:\n",
	} {
		d := parse(t, manifest)
		e := Edit{Detail: Brief}
		got := e.diff([]objectChange{{object: &object{After: d}, next: d}})
		if isDiff := strings.HasPrefix(want, "+"); got != want && !(isDiff && strings.Contains(got, want)) {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}

func TestABriefPreviewNamesEveryDeletedObject(t *testing.T) {
	var changes []objectChange
	for _, name := range strings.Fields("a b c d e f g") {
		d := parse(t, "{kind: ClusterRole, metadata: {name: "+name+"}}")
		changes = append(changes, objectChange{object: &object{Before: d}, now: d})
	}
	e := Edit{Detail: Brief}
	if got, want := e.diff(changes), "deletes 7 ClusterRoles: a, b, c, d, e, f and g\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAPlanShowsNewCABundlesInOneLine(t *testing.T) {
	withWebhook := func(fields string) document {
		return parse(t, "{kind: ValidatingWebhookConfiguration, metadata: {name: guard}, webhooks: [{"+fields+"}]}")
	}
	before := withWebhook("failurePolicy: Fail, clientConfig: {caBundle: b2xk}")
	for fields, want := range map[string]string{
		"failurePolicy: Fail, clientConfig: {caBundle: bmV3}":   "changes the caBundle of ValidatingWebhookConfiguration guard\n",
		"failurePolicy: Ignore, clientConfig: {caBundle: bmV3}": "+  failurePolicy: Ignore",
	} {
		after := withWebhook(fields)
		e := &Edit{Detail: Brief}
		if got := e.diff([]objectChange{{&object{Before: before, After: after}, before, after}}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestThePreviewOfAPauseShowsNoOtherSettingOfTheOwner(t *testing.T) {
	const (
		application = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop, annotations: {original: hunter}, labels: {%s}}, " +
			"operation: {url: hunter}, spec: {source: {repoURL: 'https://hunter@git.example.com/shop'}, syncPolicy: {%s}}}"
		release = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: shop, labels: {%s}}, spec: {%s values: {pin: hunter}}}"
		paused  = "ktriage.dev/paused: '1'"
	)
	for want, versions := range map[string][2]string{
		"-      selfHeal: true": {fmt.Sprintf(application, "", "automated: {selfHeal: true}"), fmt.Sprintf(application, paused, "")},
		"+  suspend: true":      {fmt.Sprintf(release, "", ""), fmt.Sprintf(release, paused, "suspend: true,")},
	} {
		before, after := parse(t, versions[0]), parse(t, versions[1])
		got := new(Edit).diff([]objectChange{{&object{Before: before, After: after}, before, after}})
		if !strings.Contains(got, want) || strings.Contains(got, "hunter") || strings.Contains(got, "spec: {}") {
			t.Errorf("got\n%swant %q and no secret", got, want)
		}
	}
}
