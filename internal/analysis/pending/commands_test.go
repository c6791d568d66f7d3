package pending

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
	"github.com/ktriage/ktriage/internal/model/fit"
)

func changeOf(s subject, edits ...fit.Edit) Change {
	g := &grouper{in: Input{World: &placement.World{}}}
	return g.change(s, fit.Change{Summary: "do it", Edits: edits}).settled()
}

func TestTheCommandForEachChange(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app"}}}}
	of := func(kind string) subject {
		return subject{pod: pod, ns: "shop", name: "web-1", owner: pods.Owner{Kind: kind, Name: "web"}, siblings: siblings{counted: true}}
	}
	web, bare := of("Deployment"), subject{pod: pod, ns: "shop", name: "alone"}
	node := fit.Ref{Kind: fit.Nodes, Name: "worker-1"}
	gpu := &fit.Taint{Key: "dedicated", Value: "gpu", Effect: "NoSchedule"}
	lower := fit.Edit{Kind: fit.LowerRequest, Resource: "cpu", Container: "app", From: 64000, To: 7200}
	const set = " -n shop --set 'spec.template.spec.containers[name=app].resources.requests.cpu=7200m'"
	for _, c := range []struct {
		name   string
		s      subject
		e      fit.Edit
		want   []string
		manual bool
	}{
		{"a Deployment", web, lower, []string{"ktriage fix object deployment/web" + set}, false},
		{"a StatefulSet waits for its Pending pod", of("StatefulSet"), lower, []string{"ktriage fix object statefulset/web" + set, "ktriage fix evict web-1 -n shop --unscheduled"}, false},
		{"a pod of nobody", bare, lower, []string{"kubectl -n shop get pod alone -o yaml > ktriage-pod.yaml && vi ktriage-pod.yaml && kubectl replace --force -f ktriage-pod.yaml"}, true},
		{"a Job's template cannot be changed", of("Job"), lower,
			[]string{"kubectl -n shop get job web -o yaml > ktriage-job.yaml && vi ktriage-job.yaml && kubectl replace --force -f ktriage-job.yaml"}, true},
		{"an operator's pod", of("Kafka"), lower, []string{"kubectl -n shop edit kafka/web"}, true},
		{"a pod of nobody may be given a toleration", bare, fit.Edit{Kind: fit.Tolerate, Taint: gpu},
			[]string{`ktriage fix object pod/alone -n shop --append 'spec.tolerations={"key":"dedicated","value":"gpu","effect":"NoSchedule"}'`}, true},
		{"a taint off a node", web, fit.Edit{Kind: fit.RemoveTaint, Object: node, Taint: gpu}, []string{"kubectl taint node worker-1 dedicated:NoSchedule-"}, true},
		{"uncordon", web, fit.Edit{Kind: fit.Uncordon, Object: node}, []string{"kubectl uncordon worker-1"}, true},
		{"a label", web, fit.Edit{Kind: fit.AddLabel, Object: node, Labels: map[string]string{"disk": "nvme", "a/b": ""}},
			[]string{"kubectl label node worker-1 a/b= disk=nvme --overwrite"}, true},
		{"a term of another pod", web, fit.Edit{Kind: fit.RelaxAffinity, Object: fit.Ref{Namespace: "a", Name: "b"}, Terms: []fit.PodTerm{{Index: 1}}},
			[]string{`kubectl -n a get pod b -o jsonpath='{.spec.affinity.podAntiAffinity}'`}, true},
		{"a node that is ill", web, fit.Edit{Kind: fit.MendNode, Object: node, Taint: gpu}, []string{"kubectl describe node worker-1"}, true},
		{"a claim whose node was chosen", web, fit.Edit{Kind: fit.ResetClaim, Object: fit.Ref{Namespace: "shop", Name: "data"}},
			[]string{`ktriage fix object persistentvolumeclaim/data -n shop --remove 'metadata.annotations["volume.kubernetes.io/selected-node"]'`}, true},
		{"volumes that nobody uses", web, fit.Edit{Kind: fit.Detach, Attachments: []fit.Ref{{Name: "csi-1"}}}, []string{"kubectl delete volumeattachment csi-1"}, true},
		{"devices that nobody uses", web, fit.Edit{Kind: fit.FreeDevices, Claims: []fit.Ref{{Namespace: "shop", Name: "gpu"}}},
			[]string{"kubectl -n shop delete resourceclaim gpu"}, true},
		{"devices of a pod", web, fit.Edit{Kind: fit.FreeDevices, Pods: []fit.Ref{{Namespace: "shop", Name: "p"}}, Claims: []fit.Ref{{Namespace: "shop", Name: "gpu"}}},
			[]string{}, true},
		{"what the scheduler does itself", web, fit.Edit{Kind: fit.EvictPods, Self: true, Pods: []fit.Ref{{Namespace: "a", Name: "b"}}}, []string{}, true},
		{"pods that can move", web, fit.Edit{Kind: fit.EvictPods, Moves: true, Pods: []fit.Ref{{Namespace: "a", Name: "b"}, {Namespace: "c", Name: "d"}, {Namespace: "a", Name: "e"}}},
			[]string{"ktriage fix evict b e -n a", "ktriage fix evict d -n c"}, true},
		{"a name that is none", web, fit.Edit{Kind: fit.Uncordon, Object: fit.Ref{Name: "x; rm -rf '/'"}}, []string{`kubectl uncordon 'x; rm -rf '\''/'\'''`}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := changeOf(c.s, c.e)
			if diff := cmp.Diff(c.want, got.Commands); diff != "" || got.Manual != c.manual {
				t.Errorf("manual %t (-want +got):\n%s", got.Manual, diff)
			}
		})
	}
}

func TestOneUnsafeArgumentWithholdsAllCommands(t *testing.T) {
	uncordon := func(node string) fit.Edit { return fit.Edit{Kind: fit.Uncordon, Object: fit.Ref{Name: node}} }
	for name, want := range map[string]int{"b": 1, "--x=1": 0, "b\nid": 0, "{node}": 0} {
		if got := changeOf(subject{}, uncordon("a"), uncordon(name)).Commands; len(got) != want {
			t.Errorf("%q: got %q, want %d commands", name, got, want)
		}
	}
}

func TestWhatTheInputDoesNotNameIsAPlaceholder(t *testing.T) {
	look := subjectOf(pods.Waiter{Name: "events.txt:3"}).describe().reads(checks.Inspect)[0]
	got, _ := command.Place{}.Render(look.Command)
	if want := []string{"NAMESPACE", "POD"}; got.Text != "kubectl -n NAMESPACE describe pod POD" || !slices.Equal(got.Blanks, want) {
		t.Errorf("got %+v", got)
	}
}

// No look lists the pods of the whole cluster, or prints a list of any length.
func TestLooksAreBounded(t *testing.T) {
	for _, r := range byReason {
		got := r.look(subject{ns: "shop", name: "web-1"}).template
		if strings.Contains(got, "pods -A") || strings.Contains(got, " get ") && !strings.HasSuffix(got, "| head -n 50") {
			t.Errorf("%s: %s", r.part, got)
		}
	}
}

func TestAdmit(t *testing.T) {
	const (
		quota   = "exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2"
		tooMuch = "maximum cpu usage per Container is 1, but limit is 2"
		unsafe  = `violates PodSecurity "restricted:latest": runAsNonRoot != true`
		editor  = "kubectl -n shop edit statefulset/db"
	)
	cpu := func(name, request, limit string) corev1.Container {
		return corev1.Container{Name: name, Resources: corev1.ResourceRequirements{Requests: amounts("cpu=" + request), Limits: amounts("cpu=" + limit)}}
	}
	small := []controllers.Quota{{Namespace: "shop", Name: "small", Hard: amounts("pods=2"), Used: amounts("pods=2")}}
	for _, c := range []struct {
		name, kind, message string
		quotas              []controllers.Quota
		containers          []corev1.Container
		want, says          string
	}{
		{"a quota", "StatefulSet", quota, small, nil, "ktriage fix object resourcequota/small -n shop --set spec.hard.pods=3", "you lose the namespace's limit of pods=2"},
		{"a quota that was not read", "StatefulSet", quota, nil, nil, "", ""},
		{"only the container above a LimitRange", "StatefulSet", tooMuch, nil, []corev1.Container{cpu("log", "100m", "200m"), cpu("db", "2", "2")},
			"ktriage fix object statefulset/db -n shop --set 'spec.template.spec.containers[name=db].resources.requests.cpu=1'" +
				" --set 'spec.template.spec.containers[name=db].resources.limits.cpu=1'", "restarts 2 running replicas"},
		{"an injected container above it", "StatefulSet", tooMuch, nil, []corev1.Container{cpu("db", "1", "1")}, editor, "restarts 2 running replicas"},
		{"Pod Security", "StatefulSet", unsafe, nil, nil, editor, "restarts 2 running replicas"},
		{"a Job", "Job", unsafe, nil, nil, "kubectl -n shop get job db -o yaml > ktriage-job.yaml && vi ktriage-job.yaml && kubectl replace --force -f ktriage-job.yaml", "created again"},
		{"a webhook that is down", "StatefulSet", `failed calling webhook "a.example.com": EOF`, nil, nil, "", ""},
		{"an unknown reason", "StatefulSet", "no", nil, nil, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			short := controllers.Short{Kind: c.kind, Namespace: "shop", Name: "db", Missing: 1, Message: c.message}
			g := NotCreatedGroups(Input{Shortage: controllers.Shortage{Of: []controllers.Short{short}}, Quotas: c.quotas})[0]
			set := &appsv1.StatefulSet{}
			set.Spec.Template.Spec.Containers, set.Status.ReadyReplicas = c.containers, 2
			read := func(Workload) objects.Object { return set }
			g.Changes = g.Comply(read, nil)
			g.Changes = g.Weigh(read)
			var got advice.Step
			if rs := g.Admit(); len(rs) > 0 {
				got, _ = advice.Build(command.Place{}, rs[0])
			}
			if got.Line.Text != c.want || !strings.Contains(got.Title(), c.says) || c.want != "" && !got.NeedsDecision() {
				t.Errorf("got %q: %s", got.Title(), got.Line.Text)
			}
		})
	}
}

func TestAdviceFromAMessage(t *testing.T) {
	const controlPlane = "1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }"
	for reasons, want := range map[string]string{
		"3 node(s) had untolerated taint {node.kubernetes.io/disk-pressure: }":                        "relieve each tainted node of its disk pressure",
		"3 node(s) had taint {node.kubernetes.io/memory-pressure: }, that the pod didn't tolerate":    "relieve each tainted node of its memory pressure",
		controlPlane + ", 1 node(s) had untolerated taint {node.kubernetes.io/network-unavailable: }": "repair the network",
		"3 node(s) had untolerated taint {readiness.k8s.io/gpu-driver: pending}":                      "fix the node condition",
		"3 node(s) had untolerated taint {aws-node-termination-handler/spot-itn: a}":                  "wait for the cloud provider",
		"3 node(s) had pid pressure": "relieve each tainted node of its PID pressure",
		"3 node(s) had untolerated taint {node.cilium.io/agent-not-ready: true}":                              "get the agent",
		"3 node(s) had untolerated taint {ToBeDeletedByClusterAutoscaler: 1700000000}":                        "wait for the autoscaler",
		"3 node(s) had untolerated taint(s)":                                                                  "fix the node condition behind a node.kubernetes.io/* taint",
		controlPlane:                                                                                          "add a worker node",
		"3 node(s) had untolerated taint {dedicated: gpu}":                                                    "add a toleration with key dedicated and value gpu",
		"3 node(s) had untolerated taint {eks.amazonaws.com/compute-type: fargate}":                           "add a Fargate profile",
		controlPlane + ", 2 Too many pods":                                                                    "add a node, or raise the kubelet's maxPods",
		"2 Insufficient nvidia.com/gpu":                                                                       "get the device plugin for nvidia.com/gpu running",
		"2 Insufficient cpu, 1 node(s) had untolerated taint {node.kubernetes.io/unreachable: }":              "bring back the 1 node",
		"2 node(s) had volume node affinity conflict, 1 Insufficient memory":                                  "lower the memory request",
		"2 node(s) had volume node affinity conflict, 1 node(s) were unschedulable":                           "uncordon",
		"3 node(s) had volume node affinity conflict":                                                         "bring back or add a node where the pod's volume is",
		"2 node(s) didn't match Pod's node affinity/selector, 1 node(s) exceed max volume count":              "add a node, or move pods with volumes",
		"2 node(s) didn't match Pod's node affinity/selector, 1 node(s) didn't match pod anti-affinity rules": "add a node, lower the replicas",
		"3 node(s) didn't satisfy existing pods anti-affinity rules":                                          "add a node, or relax the required podAntiAffinity of the running pods",
		"3 node(s) didn't match pod topology spread constraints (missing required label)":                     "give the nodes the label",
		`persistentvolumeclaim "data" not found`:                                                              "create PersistentVolumeClaim data",
	} {
		var x Group
		x.pod.Name = "web-1"
		x.pod.Said = pods.ParseMessage("0/3 nodes are available: " + reasons + ".")
		new(grouper).byMessage(&x, x.pod)
		if got := reasonAdvice(x, subject{ns: "shop", name: "web-1"}, nodeEditor{}).Summary; !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", reasons, got, want)
		}
	}
}

func FuzzRefusals(f *testing.F) {
	fuzzseed.Add(f)
	f.Add(`exceeded quota: a, requested: pods=1, used: pods=2, limited: pods=2`)
	f.Add(`maximum cpu usage per Container is 1, but limit is 2`)
	f.Add(`minimum memory usage per Pod is 1Gi.  No request is specified`)
	f.Add(`Error creating: pods "a" is forbidden: pods "b" is forbidden: `)
	template := &corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: amounts("cpu=2")}}}}
	f.Fuzz(func(t *testing.T, m string) {
		if detail(m) == "" && m != "" {
			t.Errorf("nothing is left of %q", m)
		}
		refusal{Short: controllers.Short{Kind: "DaemonSet", Namespace: "n", Name: "d", Message: m}}.withinLimits(template).settled()
		if x := asked().FindStringSubmatch(m); x != nil {
			amounts(x[1])
		}
	})
}

func TestOnlyTheContainerThatRunsAsRootGetsAUser(t *testing.T) {
	x := Group{}
	x.pod.Container, x.pod.Waiting = "logs", "container has runAsNonRoot and image will run as root"
	x.stall.hitch = hitches["CreateContainerConfigError"]
	web := subject{ns: "shop", name: "web-1", owner: pods.Owner{Kind: "Deployment", Name: "web"}, siblings: siblings{counted: true}}
	const want = "ktriage fix object deployment/web -n shop --set 'spec.template.spec.containers[name=logs].securityContext.runAsUser=65532'"
	if got := startAdvice(x, web).settled().Commands; !slices.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	x.pod.Mounts = []string{"data"}
	if got := startAdvice(x, web).settled().Commands; slices.Contains(got, want) {
		t.Errorf("got %q for a pod with a claim", got)
	}
}

func TestAPodThatFitsByNowIsReplacedOnlyIfItComesBack(t *testing.T) {
	const evict = "ktriage fix evict db-0 -n shop --unscheduled"
	for name, tt := range map[string]struct {
		owner  string
		waited time.Duration
		want   string
	}{
		"of a StatefulSet":               {"StatefulSet", 4 * time.Minute, evict},
		"the scheduler has not had time": {"StatefulSet", 5 * time.Second, ""},
		"of a Job":                       {"Job", 4 * time.Minute, ""},
		"of nobody":                      {"", 4 * time.Minute, ""},
	} {
		x := Group{fitsNow: true, Oldest: Span(tt.waited.Seconds())}
		got := ""
		for _, c := range retryNow(x, subject{ns: "shop", name: "db-0", owner: pods.Owner{Kind: tt.owner, Name: "db"}}) {
			got = strings.Join(c.settled().Commands, " ")
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAMoveNamesThePodThatItFrees(t *testing.T) {
	agent := subject{ns: "logging", name: "agent-1", owner: pods.Owner{Kind: "DaemonSet", Name: "agent"}}
	got := changeOf(agent, fit.Edit{Kind: fit.EvictPods, Moves: true, Pods: []fit.Ref{{Namespace: "shop", Name: "web-1"}}})
	if want := "do it; this frees pod logging/agent-1"; got.Summary != want {
		t.Errorf("got %q, want %q", got.Summary, want)
	}
}
