package healthy

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/function"
)

var t0 = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func record(after time.Duration, kinds string, parts ...Part) *Record {
	worked := map[function.Function]time.Time{function.Schedule: t0.Add(after)}
	return &Record{Version: Version, At: t0.Add(after), Worked: worked, Setup: Setup{Kinds: strings.Fields(kinds), Parts: parts}}
}

func class(name, value string, changed time.Duration) Part {
	return Part{Kind: "PriorityClass", Name: name, Values: map[string]string{"value": value}, Changed: t0.Add(changed), By: "helm"}
}

func flags(value string) Part {
	return Part{Kind: "etcd", Name: "cp-1", Aspect: "flags", Values: map[string]string{"--quota": value}}
}

func told(changes []Change) (out []string) {
	for _, c := range changes {
		out = append(out, c.Summary+", "+c.When())
	}
	return out
}

const day = 24 * time.Hour

func TestChanges(t *testing.T) {
	before := record(0, "PriorityClass", class("gone", "1", -day), class("raised", "1", -day), flags("8"))
	before.Usual = []Rate{{Target: collectors.Target{Component: collectors.APIServer}, Name: "qps LIST", Value: 2}, {Name: "idle", Value: 0.1}}
	busy := record(day, "")
	busy.Usual = []Rate{{Target: collectors.Target{Component: collectors.APIServer}, Name: "qps LIST", Value: 90}, {Name: "idle", Value: 3}}
	for name, tt := range map[string]struct {
		later *Record
		want  []string
	}{
		"the undated come first, then the newest": {
			record(30*day, "PriorityClass", class("raised", "9", day), class("new", "5", 2*day), flags("")),
			[]string{
				"etcd on cp-1: --quota was removed (it was 8), after 2026-03-01 12:00:00 UTC",
				"PriorityClass gone was deleted, after 2026-03-01 12:00:00 UTC",
				"PriorityClass new was created, at 2026-03-03 12:00:00 UTC by helm",
				"PriorityClass raised: value changed from 1 to 9, at 2026-03-02 12:00:00 UTC by helm",
			},
		},
		"what the later run could not see is not gone":  {record(day, ""), nil},
		"what the earlier run could not see is not new": {record(day, "StorageClass", Part{Kind: "StorageClass", Name: "fast"}), nil},
		"a secret is not compared":                      {record(day, "", flags("redacted-token-1")), nil},
		"nor is the stand-in for an address":            {record(day, "", flags("https://240.0.0.1:2379")), nil},
		"only a rate that is high now has shifted":      {busy, []string{"apiserver: qps LIST is 90.0/s (it was 2.0/s), after 2026-03-01 12:00:00 UTC"}},
	} {
		if diff := cmp.Diff(tt.want, told(before.Changes(tt.later))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestSucceed(t *testing.T) {
	first := record(0, "PriorityClass", class("a", "1", -day), flags("8"))
	impaired := func(r *Record) *Record { r.Impaired = []string{"dns"}; return r }
	now := record(200*day, "PriorityClass", class("a", "2", time.Hour), class("b", "1", time.Hour), flags("9"))
	const (
		altered = "PriorityClass a: value changed from 1 to 2"
		created = "PriorityClass b was created"
		quota   = "etcd on cp-1: --quota changed from 8 to 9"
	)
	for name, tt := range map[string]struct {
		run  *Record
		want []string // how a later run differs from the successor
	}{
		"a run that is not healthy changes nothing":  {nil, []string{altered, created, quota}},
		"a narrower run keeps what it could not see": {record(day, ""), []string{altered, created, quota}},
		"but not for ever":                           {record(100*day, ""), nil},
		"a change of a minute ago is not trusted":    {record(61*time.Minute, "PriorityClass", now.Setup.Parts[:2]...), []string{altered, created, quota}},
		"a change of an hour ago is":                 {record(2*time.Hour, "PriorityClass", now.Setup.Parts...), nil},
		"a newly impaired function keeps the record": {impaired(record(day, "PriorityClass", now.Setup.Parts...)), []string{altered, created, quota}},
		"unless it has been so for a week":           {impaired(record(8*day, "PriorityClass", now.Setup.Parts...)), nil},
	} {
		var got []string
		for _, c := range first.Succeed(tt.run).Compare(now.Setup) {
			got = append(got, c.Summary)
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestADeletionIsRememberedUntilItHasProvedHarmless(t *testing.T) {
	r, gone := record(0, "PriorityClass", class("a", "1", -day)), Setup{Kinds: []string{"PriorityClass"}}
	for i, want := range []int{1, 1, 0} {
		if r = r.Succeed(record(day+time.Duration(i)*6*time.Minute, "PriorityClass")); len(r.Compare(gone)) != want {
			t.Errorf("after run %d: got %v, want %d changes", i+1, told(r.Compare(gone)), want)
		}
	}
}

func TestAnUpgradeDropsTheNodesUnseenSettings(t *testing.T) {
	image := func(tag string) Part {
		return Part{Kind: "etcd", Name: "cp-1", Aspect: "container", Values: map[string]string{Image: tag}}
	}
	if got, want := record(0, "", image("3.5"), flags("8")).Succeed(record(day, "", image("3.6"))).Setup.Parts, []Part{image("3.6")}; !cmp.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAProblemKeepsItsFirstTime(t *testing.T) {
	first, second := record(0, ""), record(day, "")
	first.Problems, second.Problems = []Known{{Check: "a", Since: t0}, {Check: "b", Since: t0}}, []Known{{Check: "a", Since: second.At}}
	if got, want := first.Succeed(second).Problems, []Known{{Check: "a", Since: t0}}; !cmp.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnObjectIsComparedByItsNamedItems(t *testing.T) {
	hooks := func(generation int64, bundle string, names ...string) Part {
		c := &admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "guard", Generation: generation}}
		for _, name := range names {
			c.Webhooks = append(c.Webhooks, admissionv1.ValidatingWebhook{Name: name, ClientConfig: admissionv1.WebhookClientConfig{CABundle: []byte(strings.Repeat(bundle, 300))}})
		}
		return partOf("ValidatingWebhookConfiguration", c)
	}
	before := record(0, "", hooks(1, "x", "a", "b"))
	for want, later := range map[string]Part{
		"": hooks(1, "x", "b", "a"),
		"ValidatingWebhookConfiguration guard was edited":                                 hooks(2, "x", "a", "b"),
		"ValidatingWebhookConfiguration guard: webhooks[a].clientConfig.caBundle changed": hooks(2, "y", "a", "b"),
	} {
		if got := append(before.Compare(Setup{Parts: []Part{later}}), Change{})[0].Summary; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNoSecretEntersARecord(t *testing.T) {
	const secret = "Zq8vK2mN4xR7tY1wB5cD9fG3"
	ds := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Name: "agent", Annotations: map[string]string{"key": secret}, Labels: map[string]string{"key": secret}}}
	ds.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "agent:1", Args: []string{"--password=" + secret}}}
	ds.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: secret}}
	long := strings.Repeat("https://db.example,", 20) + "postgres://app:" + secret + "@db/k3s"
	b, _ := json.Marshal([]any{partOf("DaemonSet", ds), Value("--token", secret), Value("--oidc-required-claim", "email="+secret+"@example.com"), Value("--datastore-endpoint", long)})
	if got := string(b); strings.Contains(got, secret) || strings.Contains(got, digestPrefix) || !strings.Contains(got, "agent:1") {
		t.Errorf("got %s, want the image, and neither the secret nor a digest of it", got)
	}
}

// A stored record must open in every later release.
func TestDecode(t *testing.T) {
	r, err := Decode([]byte(`{"version":1,"at":"2026-03-01T12:00:00Z","later":true,"impaired":["dns"],
		"setup":{"kinds":["PriorityClass"],"parts":[{"kind":"etcd","name":"cp-1","aspect":"flags","values":{"--quota":"8"}}]},
		"problems":[{"check":"a","target":"etcd/cp-1","status":"warning","since":"2026-03-01T12:00:00Z"}],
		"usual":[{"target":"etcd/cp-1","name":"fsync p99","value":0.002,"latency":true}]}`))
	if _, known := r.Knows(Known{Check: "a", Target: "etcd/cp-1", Status: checks.Warning}); err != nil || !known || !cmp.Equal(r.Setup, record(0, "PriorityClass", flags("8")).Setup) || !r.Usual[0].Latency {
		t.Errorf("got %+v, %v", r, err)
	}
	if _, err := Decode([]byte(`{"version":2}`)); err == nil || !strings.Contains(err.Error(), "version is 2") {
		t.Errorf("got %v, want an error that names the version", err)
	}
}

func TestARedactedValueIsComparedByItsPresence(t *testing.T) {
	was := flags("email=" + anyMailbox)
	for value, want := range map[string]int{"": 1, "mail=" + anyMailbox: 0} {
		if is := flags(value); len(differences(&was, &is)) != want {
			t.Errorf("%q: got %+v, want %d changes", value, differences(&was, &is), want)
		}
	}
}

func TestAnEditOfAnUnrecordedFieldIsAChange(t *testing.T) {
	manifest := func(quota string, modified time.Duration) []Part {
		f := flags(quota)
		f.Changed = t0.Add(modified)
		return []Part{f, {Kind: "etcd", Name: "cp-1", Aspect: "hostPaths", Changed: f.Changed}}
	}
	for want, later := range map[string][]Part{
		"": manifest("8", -day),
		"etcd on cp-1: its manifest was modified, at 2026-03-01 13:00:00 UTC":   manifest("8", time.Hour),
		"etcd on cp-1: --quota changed from 8 to 9, at 2026-03-01 13:00:00 UTC": manifest("9", time.Hour),
	} {
		if got := strings.Join(told(record(0, "", manifest("8", -day)...).Compare(Setup{Parts: later})), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestANodesTaintsAndPodLimit(t *testing.T) {
	node := func(pods string, keys ...string) Part {
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w-1"}}
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse(pods)}
		for _, key := range keys {
			n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: key, Effect: corev1.TaintEffectNoSchedule})
		}
		return partOf("Node", n)
	}
	later := Setup{Parts: []Part{node("12", "repair", corev1.TaintNodeNotReady)}}
	want := []string{
		"Node w-1: spec.taints changed from [] to [repair:NoSchedule], after 2026-03-01 12:00:00 UTC",
		"Node w-1: status.allocatable.pods changed from 110 to 12, after 2026-03-01 12:00:00 UTC",
	}
	if diff := cmp.Diff(want, told(record(0, "", node("110")).Compare(later))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := record(0, "", Part{Kind: "Node", Name: "w-1"}).Compare(later); len(got) > 0 {
		t.Errorf("got %v since a record that has neither", told(got))
	}
}
