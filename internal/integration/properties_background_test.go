package integration

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
)

const backgroundDir = "testdata/background/"

// TestPropertiesOfBackgroundTrouble adds the objects of an everyday trouble to the capture of an incident.
// The capture's healthy record, if it has one, does not know the trouble.
func TestPropertiesOfBackgroundTrouble(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	var all []incident
	for _, name := range everyCapture(t) {
		all = append(all, incident{name: strings.ReplaceAll(name, "/", "-"), captures: []string{captureFile(name)}})
	}
	var troubles []property
	for _, name := range namesBelow(t, backgroundDir, ".yaml") {
		troubles = append(troubles, property{name, addingTrouble(t, name), sameFirstAndPlan})
	}
	troubles = append(troubles, property{"repaired-fault", addingRepairedFault, sameFirstAndPlan})
	testProperties(t, troubles, all, 6, requireInputs(t))
}

// TestBackgroundTroubleIsSeen shows that the added objects reach the checks.
func TestBackgroundTroubleIsSeen(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Replay)
	healthy := incident{name: "healthy", captures: []string{recordingsDir + "kubeadm/healthy-workstation.tar.gz"}}
	was := healthy.diagnose(t)
	for name, want := range map[string]string{
		"pending-pod": "pod everyday/train-", "wrong-image": "shop/preview:typo", "crashing-application": "CrashLoopBackOff",
		"unused-claim": "everyday/old-uploads", "full-quota": "everyday/sandbox", "dead-webhook": "everyday/injector",
		"old-cordon": "2 nodes", "dedicated-pool": "2 nodes",
	} {
		in := healthy
		in.rewritten = withObjects(membersOf(in.captures[0]), troubleOf(t, name, was.StartedAt, time.Hour, "cp-1"))
		args, remove := in.write(t)
		_, out, _ := invoke(append([]string{"doctor", "-v"}, args...)...)
		remove()
		if !strings.Contains(unwrapped(out), want) {
			t.Errorf("%s: the report lacks %q", name, want)
		}
		if skips := strings.HasPrefix(out, "WARNING  Changes are admitted without the checks of a failing webhook"); skips != (name == "dead-webhook") {
			t.Errorf("%s: got the report\n%s", name, out)
		}
	}
}

func addingTrouble(t *testing.T, name string) func(*rand.Rand, incident, baseline) (incident, precondition) {
	return func(r *rand.Rand, in incident, was baseline) (incident, precondition) {
		ages := []time.Duration{2 * time.Minute, 40 * time.Minute, threeDays}
		switch first := was().first(); {
		case first.isIncident():
		case first.Check == "", impact.Level(first.Impact) == impact.Risk, first.FirstSeen.IsZero(), was().StartedAt.Sub(first.FirstSeen) > time.Hour:
			return in, "its first problem is an incident of the control plane, or a failure that began in the last hour"
		default: // only its age tells it from the trouble
			ages = []time.Duration{threeDays}
		}
		return withTrouble(t, in, name, was().StartedAt, ages[r.IntN(len(ages))])
	}
}

// withTrouble adds the objects of a trouble to a capture that was made at a time.
func withTrouble(t *testing.T, in incident, name string, now time.Time, age time.Duration) (incident, precondition) {
	members := membersOf(in.captures[0])
	node := firstNode(members)
	if node == "" {
		return in, "the API server lists a node"
	}
	objects := troubleOf(t, name, now, age, node)
	if why := whyIncomplete(members, objects); why != "" {
		return in, why
	}
	in.rewritten = withObjects(members, objects)
	if slices.Equal(members, in.rewritten) {
		return in, "it has a list to add that to"
	}
	return in, ""
}

// addingRepairedFault gives a scheduler that works three crashes, of which the last was two minutes before the incident.
func addingRepairedFault(_ *rand.Rand, in incident, was baseline) (incident, precondition) {
	first := was().first()
	if !first.isIncident() || first.FirstSeen.IsZero() {
		return in, "its first problem is an incident of the control plane, with a known start"
	}
	members := membersOf(in.captures[0])
	urls := listURLs(members)
	in.rewritten = slices.Clone(members)
	for i, m := range members {
		var list corev1.PodList
		if u := urls[m.name]; u == nil || !strings.HasSuffix(u.Path, "/pods") || json.Unmarshal([]byte(m.text), &list) != nil {
			continue
		}
		if addCrashes(list.Items, first.FirstSeen.Add(-2*time.Minute)) {
			text, _ := json.Marshal(list)
			in.rewritten[i].text = string(text)
		}
	}
	if slices.Equal(members, in.rewritten) {
		return in, "it lists a scheduler that has never restarted"
	}
	return in, ""
}

func addCrashes(pods []corev1.Pod, repaired time.Time) (isChanged bool) {
	for _, pod := range pods {
		for i, c := range pod.Status.ContainerStatuses {
			if c.Name != "kube-scheduler" || !c.Ready || c.RestartCount > 0 || c.State.Running == nil || c.State.Running.StartedAt.After(repaired) {
				continue
			}
			c.RestartCount, c.State.Running.StartedAt = 3, metav1.NewTime(repaired)
			c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
				ExitCode: 1, Reason: "Error", StartedAt: metav1.NewTime(repaired.Add(-21 * time.Second)), FinishedAt: metav1.NewTime(repaired.Add(-20 * time.Second)),
			}
			pod.Status.ContainerStatuses[i], isChanged = c, true
		}
	}
	return isChanged
}

// whyIncomplete says what else a real cluster would show of a trouble, and the capture cannot.
func whyIncomplete(members []inputFile, objects []unstructured.Unstructured) precondition {
	adds := func(kind string) bool {
		return slices.ContainsFunc(objects, func(o unstructured.Unstructured) bool { return o.GetKind() == kind })
	}
	urls := listURLs(members)
	for _, m := range members {
		switch u := urls[m.name]; {
		case u == nil:
		case adds("Node") && strings.HasSuffix(u.Path, "/daemonsets") && strings.Contains(m.text, "desiredNumberScheduled"):
			return "it has no DaemonSet that would need a pod on another node"
		case adds("MutatingWebhookConfiguration") && strings.Contains(u.Query().Get("labelSelector"), "kubernetes.io/service-name in"):
			return "it has no request for the endpoints of webhooks, which another webhook would change"
		}
	}
	return ""
}

// isIncident reports whether the problem is critical, or harms more than a few workloads.
// A dead webhook that fails open, or the stuck deletion of one CRD, is everyday trouble itself.
func (p reported) isIncident() bool {
	level := impact.Level(p.Impact)
	isOfAdmission := strings.HasPrefix(p.Target, "webhooks/") && !p.FailsOpen && p.Condition != string(condition.DeletionStuck)
	return p.Check != "" && (!level.Minor() || (level == impact.Limited && isOfAdmission))
}

// troubleOf returns the objects of a trouble that began some time ago.
func troubleOf(t *testing.T, name string, now time.Time, age time.Duration, node string) (objects []unstructured.Unstructured) {
	text, err := os.ReadFile(backgroundDir + name + ".yaml")
	if err != nil {
		t.Error(err)
	}
	ago := func(d time.Duration) string { return now.Add(-d).UTC().Format(time.RFC3339) }
	values := strings.NewReplacer(
		"$BEGAN", ago(age), "$LAST_MONTH", ago(30*24*time.Hour), "$NOW", ago(0), "$NODE", node,
		"$RENEWED", now.UTC().Format("2006-01-02T15:04:05.000000Z"),
	)
	for document := range strings.SplitSeq(values.Replace(string(text)), "\n---\n") {
		var o unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &o.Object); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		objects = append(objects, o)
	}
	return objects
}

// listURLs returns the URL of each list in a capture, by the member that has its reply.
func listURLs(members []inputFile) map[string]*url.URL {
	urls := map[string]*url.URL{}
	for _, m := range members {
		var request struct{ Verb, URL string }
		name, isRequest := strings.CutSuffix(m.name, ".json")
		if !isRequest || json.Unmarshal([]byte(m.text), &request) != nil || request.Verb != "list" {
			continue
		}
		if u, err := url.Parse(request.URL); err == nil && u.Scheme == "kube" {
			urls[name+".body"] = u
		}
	}
	return urls
}

func firstNode(members []inputFile) string {
	urls := listURLs(members)
	for _, m := range members {
		var list struct {
			Items []struct{ Metadata struct{ Name string } }
		}
		if u := urls[m.name]; u != nil && u.Path == "/api/v1/nodes" && json.Unmarshal([]byte(m.text), &list) == nil && len(list.Items) > 0 {
			return list.Items[0].Metadata.Name
		}
	}
	return ""
}

// withObjects adds each object to the lists that would have had it.
func withObjects(members []inputFile, objects []unstructured.Unstructured) []inputFile {
	urls := listURLs(members)
	members = slices.Clone(members)
	for i, m := range members {
		for _, o := range objects {
			if u := urls[m.name]; u != nil && selects(u, o) {
				members[i].text = withItem(members[i].text, o)
			}
		}
	}
	if slices.ContainsFunc(objects, func(o unstructured.Unstructured) bool { return o.GetKind() == "MutatingWebhookConfiguration" }) {
		members = withEmptyBackend(members)
	}
	return members
}

// withEmptyBackend adds the lists that a run asks for only because of the webhook of dead-webhook.yaml. They are empty.
func withEmptyBackend(members []inputFile) []inputFile {
	const configurations = "kube:/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
	i := slices.IndexFunc(members, func(m inputFile) bool {
		return strings.HasSuffix(m.name, ".json") && strings.Contains(m.text, `"url": "`+configurations+`"`)
	})
	if i < 0 {
		return members
	}
	request := members[i].text
	for n, list := range []string{
		"kube:/api/v1/namespaces/everyday/services?fieldSelector=metadata.name%3Dinjector",
		"kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+%28injector%29",
	} {
		name := fmt.Sprintf("requests/9999%d", n)
		members = slices.Insert(members, i,
			inputFile{name + ".json", strings.ReplaceAll(request, configurations, list)}, inputFile{name + ".body", `{"items":[]}`})
	}
	return members
}

func withItem(list string, o unstructured.Unstructured) string {
	const start = `"items":[`
	before, items, isList := strings.Cut(list, start)
	if !isList {
		return list
	}
	item, _ := json.Marshal(o.Object)
	if !strings.HasPrefix(strings.TrimSpace(items), "]") {
		item = append(item, ',')
	}
	return before + start + "\n" + string(item) + items
}

// selects reports whether the API server would list an object at a URL.
func selects(u *url.URL, o unstructured.Unstructured) bool {
	group := "/apis/" + o.GetAPIVersion()
	if o.GetAPIVersion() == "v1" {
		group = "/api/v1"
	}
	resource := strings.ToLower(o.GetKind()) + "s"
	if u.Path != path.Join(group, resource) && u.Path != path.Join(group, "namespaces", o.GetNamespace(), resource) {
		return false
	}
	byLabel, labelErr := labels.Parse(u.Query().Get("labelSelector"))
	byField, fieldErr := fields.ParseSelector(u.Query().Get("fieldSelector"))
	if labelErr != nil || fieldErr != nil {
		return false
	}
	values := fields.Set{}
	for _, requirement := range byField.Requirements() {
		values[requirement.Field], _, _ = unstructured.NestedString(o.Object, strings.Split(requirement.Field, ".")...)
	}
	return byLabel.Matches(labels.Set(o.GetLabels())) && byField.Matches(values)
}

func sameFirstAndPlan(was, got diagnosis) error {
	if err := sameFirst(was, got); err != nil {
		return err
	}
	if a, b := was.first().plan(), got.first().plan(); !slices.Equal(a, b) {
		return fmt.Errorf("the plan of %s changed\nwas: %q\nnow: %q", was.first(), a, b)
	}
	return nil
}

// plan returns the commands of the chosen steps that repair. A step without a command is represented by its title.
func (p reported) plan() (steps []string) {
	for _, raw := range p.Steps {
		var step report.Remedy
		if err := json.Unmarshal(raw, &step); err == nil && step.Role == checks.Repair {
			steps = append(steps, cmp.Or(step.Command, step.Title))
		}
	}
	return steps
}
