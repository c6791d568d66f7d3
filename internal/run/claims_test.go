package run

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/collectors/capture"
	identities "github.com/ktriage/ktriage/internal/analysis/identity"
)

const claimIsUnbound = "pod has unbound immediate PersistentVolumeClaims"

func mounting(claims ...string) string {
	var volumes []string
	for _, claim := range claims {
		volumes = append(volumes, fmt.Sprintf("{name: %[1]s, persistentVolumeClaim: {claimName: %[1]s}}", claim))
	}
	return "volumes: [" + strings.Join(volumes, ", ") + "], "
}

func unboundClaim(name, spec string) string {
	return fmt.Sprintf(`metadata: {name: %[1]s, namespace: shop, uid: new-%[1]s}
spec: {%[2]s accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
status: {phase: Pending}
`, name, spec)
}

func releasedVolume(name, formerClaim string) string {
	return fmt.Sprintf(`metadata: {name: %s}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], claimRef: {namespace: shop, name: %s, uid: old}}
status: {phase: Released}
`, name, formerClaim)
}

func storageOf(classes, volumes []string, claims ...string) string {
	script := "-- list kube:/apis/storage.k8s.io/v1/storageclasses --\n" + strings.Join(classes, "---\n") +
		"-- list kube:/api/v1/persistentvolumes --\n" + strings.Join(volumes, "---\n") +
		"-- list kube:/api/v1/persistentvolumeclaims --\n" + strings.Join(claims, "---\n")
	for _, resource := range []string{"csinodes", "csidrivers", "csistoragecapacities", "volumeattachments"} {
		script += "-- list kube:/apis/storage.k8s.io/v1/" + resource + " --\n"
	}
	return script
}

func TestTheRepairOfClaimsIsTheOneThatMostVictimsNeed(t *testing.T) {
	const want = "every claim that names no class then gets it, and keeps it; this frees Deployment shop/cart and Deployment shop/web $"
	storage := storageOf([]string{"metadata: {name: fast}\nprovisioner: disk.example.com\n"}, nil,
		unboundClaim("web", ""), unboundClaim("cart", ""), unboundClaim("huge", ""), unboundClaim("scans", "storageClassName: retired,"))
	for _, waited := range []time.Duration{5*time.Minute + 50*time.Second, 6*time.Minute + 10*time.Second} {
		inEveryOrder([]string{
			pendingPod("archive", mounting("scans")+smallPod, claimIsUnbound, waited),
			pendingPod("trainer", mounting("huge")+hugePod, claimIsUnbound, 6*time.Minute),
			pendingPod("web", mounting("web")+smallPod, claimIsUnbound, 6*time.Minute),
			pendingPod("cart", mounting("cart")+smallPod, claimIsUnbound, 6*time.Minute),
		}, func(pending []string) {
			got := allRemedies(t, clusterOf(twoWorkers(), pending...)+storage, pods.Unschedulable)
			if first, _, _ := strings.Cut(got, "\n"); !strings.Contains(first, want) {
				t.Errorf("beside a pod that has waited for %s: got\n%swant %q first", waited, got, want)
			}
		})
	}
}

func TestEachClaimGetsItsOwnReleasedVolume(t *testing.T) {
	give := func(volume, claim string) string {
		return fmt.Sprintf(`fix object persistentvolume/%s --set spec.claimRef={"namespace":"shop","name":"%s"}`, volume, claim)
	}
	const static = `storageClassName: "",`
	claims := []string{unboundClaim("data", static), unboundClaim("wal", static), unboundClaim("cache", static)}
	cluster := clusterOf(twoWorkers(),
		pendingPod("db", mounting("data", "wal")+smallPod, claimIsUnbound, 7*time.Minute),
		pendingPod("web", mounting("cache")+smallPod, claimIsUnbound, 7*time.Minute-time.Second))

	volumes := []string{releasedVolume("pv-1", "cache"), releasedVolume("pv-2", "wal"), releasedVolume("pv-3", "data")}
	if got, want := firstRepair(t, cluster+storageOf(nil, volumes, claims...)), give("pv-3", "data")+"\n"+give("pv-2", "wal"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNoRepairGivesAClaimDataThatMayNotBeItsOwn(t *testing.T) {
	const static, dynamic = `storageClassName: "",`, "metadata: {name: fast}\nprovisioner: disk.example.com\n"
	cluster := clusterOf(twoWorkers(), pendingPod("db", mounting("data-0")+smallPod, claimIsUnbound, 7*time.Minute))
	own := unboundClaim("data-0", static)
	for name, tt := range map[string]struct{ storage, want, not string }{
		"the volume of a claim that was created again": {
			storageOf(nil, []string{releasedVolume("pv-1", "cache")}, own, unboundClaim("cache", static)), "create a PersistentVolume", "give the Released",
		},
		"that of the next replica": {storageOf(nil, []string{releasedVolume("pv-1", "data-1")}, own), "create a PersistentVolume", "give the Released"},
		"that of a stranger":       {storageOf(nil, []string{releasedVolume("pv-1", "payroll")}, own), "the deleted claim shop/payroll", "claimRef="},
		"one of two of its own": {
			storageOf(nil, []string{releasedVolume("pv-2", "data-0"), releasedVolume("pv-1", "data-0")}, own), "that name had pv-1 and pv-2", "claimRef=",
		},
		"an empty volume in place of its own, which has a class": {
			storageOf([]string{dynamic}, []string{strings.Replace(releasedVolume("pv-1", "data-0"), "spec: {", "spec: {storageClassName: fast, ", 1)},
				unboundClaim("data-0", "")),
			"needs its earlier data on the Released volume pv-1", "fix object",
		},
		"an empty volume for the next replica, through a default class": {
			storageOf([]string{dynamic}, []string{releasedVolume("pv-1", "data-1")}, unboundClaim("data-0", "")),
			"persistentvolumeclaim/data-0 -n shop --set spec.storageClassName", "is-default-class",
		},
		"an empty volume, through the default class of another claim": {
			storageOf([]string{dynamic}, []string{releasedVolume("pv-1", "orders")}, unboundClaim("data-0", ""), unboundClaim("orders", "")),
			"persistentvolumeclaim/data-0 -n shop --set spec.storageClassName", "is-default-class",
		},
	} {
		if got := allRemedies(t, cluster+tt.storage, pods.Unschedulable); !strings.Contains(got, tt.want) || strings.Contains(got, tt.not) {
			t.Errorf("%s: got\n%swant %q without %q", name, got, tt.want, tt.not)
		}
	}
}

func TestARepairOfClaimsNamesNoWorkloadThatItMayNotFree(t *testing.T) {
	cluster := clusterOf(twoWorkers(),
		pendingPod("db", mounting("data")+smallPod, claimIsUnbound, 7*time.Minute), pendingPod("web", mounting("cache")+smallPod, claimIsUnbound, 7*time.Minute))
	const onLostNode = "spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: Exists}]}]}}, "
	local := func(name, claim string) string {
		return strings.Replace(releasedVolume(name, claim), "spec: {", onLostNode, 1)
	}
	const free = "metadata: {name: pv-1}\nspec: {storageClassName: local, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce]}\nstatus: {phase: Available}\n"
	for name, storage := range map[string]string{
		"local volumes": storageOf(nil, []string{local("pv-1", "data"), local("pv-2", "cache")}, unboundClaim("data", ""), unboundClaim("cache", "")),
		"one volume for two claims": storageOf([]string{"metadata: {name: local}\nprovisioner: kubernetes.io/no-provisioner\n"}, []string{free},
			unboundClaim("data", ""), unboundClaim("cache", "")),
	} {
		if got := allRemedies(t, cluster+storage, pods.Unschedulable); !strings.Contains(got, "fix object") || strings.Contains(got, "frees") {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
}

func TestOneRepairStartsAllWorkloadsThatMayNotRunAsRoot(t *testing.T) {
	failing := func(deployment, message string, waited time.Duration) string {
		head, _, _ := strings.Cut(pendingPod(deployment, "nodeName: w-1, "+smallPod, "", waited), "status:")
		return head + fmt.Sprintf(`status: {phase: Pending, startTime: %q, conditions: [{type: PodScheduled, status: "True"}],
  containerStatuses: [{name: app, state: {waiting: {reason: CreateContainerConfigError, message: %q}}}]}
`, stampAgo(waited), message)
	}
	const (
		asRoot = "container has runAsNonRoot and image will run as root"
		set    = " -n shop --set spec.template.spec.containers[name=app].securityContext.runAsUser=65532"
	)
	inEveryOrder([]string{
		failing("web", asRoot, 4*time.Minute), failing("cart", asRoot, 3*time.Minute), failing("aaa", `secret "db" not found`, 2*time.Minute),
		strings.Replace(failing("agent", asRoot, 2*time.Minute), "namespace: shop", "namespace: ops", 1),
	}, func(pending []string) {
		cluster := clusterOf(twoWorkers(), pending...)
		if got, want := firstRepair(t, cluster, pods.CreatingStuck), "fix object deployment/web"+set+"\nfix object deployment/cart"+set; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestAWaitingPodStaysAnEffectOfItsProvisioner(t *testing.T) {
	head, _, _ := strings.Cut(pendingPod("web", mounting("data")+smallPod, "", 8*time.Minute), "status:")
	asked := "annotations: {volume.kubernetes.io/selected-node: w-1, volume.kubernetes.io/storage-provisioner: example.com/op}, uid:"
	claim := strings.Replace(unboundClaim("data", "storageClassName: fast,"), "uid:", asked, 1)
	cluster := clusterOf(twoWorkers(), head+"status: {phase: Pending}\n") +
		storageOf([]string{"metadata: {name: fast}\nprovisioner: example.com/op\n"}, nil, claim) +
		fmt.Sprintf(`-- list kube:/api/v1/events?fieldSelector=involvedObject.kind%%3DPersistentVolumeClaim%%2Ctype%%3DWarning --
-- list kube:/api/v1/events?fieldSelector=involvedObject.kind%%3DPersistentVolumeClaim --
metadata: {name: data.1, namespace: shop}
involvedObject: {kind: PersistentVolumeClaim, namespace: shop, name: data}
reason: ExternalProvisioning
count: 30
lastTimestamp: %q
message: Waiting for a volume to be created either by the external provisioner 'example.com/op' or manually by the system administrator.
-- list kube:/apis/apps/v1/deployments --
metadata: {name: op-provisioner, namespace: db}
`, stampAgo(time.Second))
	_, stopped, _ := strings.Cut(operatorWorkload(0, ""), "metadata: {name: w-1}\n")
	stopped = strings.NewReplacer("-- list kube:/api/v1/pods --\n", "", "{name: op,", "{name: op-provisioner,").Replace(stopped)
	root := func(script string) checks.Finding {
		r := Evaluate(t.Context(), Spec{
			Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
			Checks: []*checks.Check{pods.Unschedulable},
		})
		if len(r.Diagnosis.Problems) != 1 {
			t.Fatalf("got the findings %+v, want one problem", r.Findings)
		}
		return r.Diagnosis.Problems[0].Root
	}
	waiting, followed := root(cluster), root(cluster+stopped)
	if !strings.HasPrefix(followed.Summary, "Deployment db/op-provisioner is scaled to 0") {
		t.Fatalf("got the cause %q", followed.Summary)
	}
	effects := identities.PartsOf(identities.FormerOf([]checks.Finding{followed}), nil)
	if want := identities.PartsOf([]checks.Finding{waiting}, nil); !slices.Equal(effects, want) {
		t.Errorf("got the effects %v, want %v", effects, want)
	}
}
