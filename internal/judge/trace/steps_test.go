package trace

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A scene is a cluster as YAML objects by the URL that lists them. It always has a tainted control-plane node.
type scene map[string][]string

const pendingPods = "/api/v1/pods?fieldSelector=status.phase%3DPending"

func (s scene) add(url, format string, args ...any) scene {
	s[url] = append(s[url], fmt.Sprintf(format, args...))
	return s
}

func (s scene) node(name, labels, spec string) scene {
	return s.add("/api/v1/nodes", `{metadata: {name: %s, labels: {kubernetes.io/hostname: %[1]s, %s}}, spec: {%s},
 status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}}}`, name, labels, spec)
}

func (s scene) workers() scene { return s.node("w1", "", "").node("w2", "", "") }

// pod adds a pod of the Deployment and template hash in its name: web-new-1.
func (s scene) pod(name, node, spec, container, status string) scene {
	parts := strings.Split(name, "-")
	text := fmt.Sprintf(`{metadata: {name: %s, namespace: shop, creationTimestamp: "2026-12-25T04:50:00Z", labels: {app: %s, pod-template-hash: %s},
 ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[2]s-%[3]s, controller: true}]},
 spec: {nodeName: "%s", %s containers: [{name: app, %s}]}, status: {%s}}`, name, parts[0], parts[1], node, spec, container, status)
	if strings.Contains(status, "Pending") {
		s.add(pendingPods, "%s", text)
	}
	return s.add("/api/v1/pods", "%s", text)
}

func (s scene) waits(name, spec, container string) scene {
	return s.pod(name, "", spec, container, `phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]`)
}

func (s scene) runs(name, node, spec, container string) scene {
	return s.pod(name, node, spec, container, "phase: Running")
}

func (s scene) stalls(status string) scene {
	return s.workers().pod("web-new-1", "w1", "", "", `phase: Pending, startTime: "2026-12-25T04:50:00Z", `+status)
}

func (s scene) replicaSet(hash string, revision, ready int, container string) scene {
	return s.add("/apis/apps/v1/namespaces/shop/replicasets", `{metadata: {name: web-%s, namespace: shop, creationTimestamp: "2026-12-24T00:00:00Z",
 annotations: {deployment.kubernetes.io/revision: "%d"}, ownerReferences: [{kind: Deployment, name: web, controller: true}]},
 spec: {template: {spec: {containers: [{name: app, %s}]}}}, status: {readyReplicas: %d}}`, hash, revision, container, ready)
}

func (s scene) deployment(metadata string, ready int) scene {
	return s.add("/apis/apps/v1/namespaces/shop/deployments?fieldSelector=metadata.name%3Dweb",
		"{metadata: {name: web, namespace: shop, %s}, status: {readyReplicas: %d}}", metadata, ready)
}

func (s scene) claim(spec string) scene {
	return s.workers().waits("web-new-1", "volumes: [{name: d, persistentVolumeClaim: {claimName: data}}],", "").
		add("/api/v1/persistentvolumeclaims", `{metadata: {name: data, namespace: shop, uid: b},
 spec: {%s accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}, status: {phase: Pending}}`, spec)
}

func (s scene) class(name, rest string) scene {
	return s.add("/apis/storage.k8s.io/v1/storageclasses", "{metadata: {name: %s}, %s}", name, rest)
}

func (s scene) volume(spec, phase string) scene {
	return s.add("/api/v1/persistentvolumes", "{metadata: {name: disk}, spec: {%s accessModes: [ReadWriteOnce]}, status: {phase: %s}}", spec, phase)
}

// advise returns what doctor and pending say of the pod web-new-1.
func (s scene) advise(t *testing.T) pending.Group {
	s.node("cp", "node-role.kubernetes.io/control-plane: ''", "taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]")
	s["/api/v1/namespaces/shop/pods?fieldSelector=metadata.name%3Dweb-new-1"] = s[pendingPods]
	for _, url := range []string{"/api/v1/namespaces", "/apis/policy/v1/poddisruptionbudgets", "/apis/scheduling.k8s.io/v1/priorityclasses", "/api/v1/persistentvolumes"} {
		s[url] = slices.Clone(s[url]) // an empty list, unless the scene has one
	}
	for _, resource := range []string{"storageclasses", "csinodes", "csidrivers", "csistoragecapacities", "volumeattachments"} {
		url := "/apis/storage.k8s.io/v1/" + resource
		s[url] = slices.Clone(s[url])
	}
	script := &txtar.Archive{Files: []txtar.File{{Name: "get kube:/version", Data: []byte(`{"gitVersion": "v1.37.2"}`)}}}
	for url, items := range s {
		script.Files = append(script.Files, txtar.File{Name: "list kube:" + url, Data: []byte(strings.Join(items, "\n---\n"))})
	}
	src := capture.NewScript(now, 10*time.Second, script)
	snap := collectors.Collect(t.Context(), src, now, 0, collectors.Options{}, pending.Facts()...).Snapshot
	g, ok := pending.Read(snap, pending.Schedulers{}, nil, -1).Advise("shop/web-new-1")
	if !ok {
		t.Fatal("the pod is not Pending")
	}
	return New(t.Context(), src, collectors.Options{}, snap).Advise(g)
}

func cpu(n string) string { return `resources: {requests: {cpu: "` + n + `"}}` }

func memory(n string) string { return "resources: {requests: {memory: " + n + "}}" }

func TestOnlyAPodThatLosesNothingIsMoved(t *testing.T) {
	const budgets = "/apis/policy/v1/poddisruptionbudgets"
	pinned := "nodeSelector: {kubernetes.io/hostname: w1},"
	full := func(spec string) scene {
		return scene{}.workers().runs("hog-a-1", "w1", spec, cpu("3")).waits("web-new-1", pinned, cpu("2"))
	}
	budget := func(selector string, allowed int) scene {
		return full("").add(budgets, "{metadata: {name: b, namespace: shop}, spec: {selector: %s}, status: {disruptionsAllowed: %d}}", selector, allowed)
	}
	ownedBy := func(kind string) scene {
		s := full("")
		s["/api/v1/pods"][0] = strings.Replace(s["/api/v1/pods"][0], "kind: ReplicaSet, name: hog-a, controller: true", kind, 1)
		return s
	}
	for name, c := range map[string]struct {
		scene scene
		moves bool
	}{
		"a replica":                      {full(""), true},
		"within its budget":              {budget("{matchLabels: {app: hog}}", 1), true},
		"outside its budget":             {budget("{matchLabels: {app: hog}}", 0), false},
		"outside a budget for all":       {budget("{}", 0), false},
		"with an emptyDir":               {full("volumes: [{name: d, emptyDir: {}}],"), false},
		"with a hostPath":                {full("volumes: [{name: d, hostPath: {path: /data}}],"), false},
		"without a controller":           {ownedBy("kind: ConfigMap, name: x"), false},
		"of a Job":                       {ownedBy("kind: Job, name: x, controller: true"), false},
		"that selects its node":          {full(pinned), false},
		"that the other has no room for": {full("").runs("db-a-1", "w2", "", cpu("2")), false},
	} {
		t.Run(name, func(t *testing.T) {
			changes := c.scene.advise(t).Changes
			touches := func(change pending.Change) bool {
				return change.Harm == fit.Disrupts || strings.Contains(strings.Join(change.Commands, " "), "hog-a-1")
			}
			isMoved := slices.Equal(changes[0].Commands, []string{"ktriage fix evict hog-a-1 -n shop"})
			if isMoved != c.moves || slices.ContainsFunc(changes, touches) != c.moves {
				t.Errorf("got %+v", changes)
			}
		})
	}
}

func TestSteps(t *testing.T) {
	const (
		cordon = "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]"
		port   = "ports: [{containerPort: 80, hostPort: 8080}]"
		static = "provisioner: kubernetes.io/no-provisioner"
		blue   = "nodeSelector: {pool: blue},"
		apart  = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}},"
		spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}],"
	)
	taint := func(key string) string { return "taints: [{key: " + key + ", effect: NoSchedule}]" }
	for _, c := range []struct {
		name   string
		scene  scene
		says   string // part of the cause and its detail
		repair string // part of the repair's title and command
		manual bool
	}{
		{"a request that may be meant is not lowered",
			scene{}.workers().waits("web-new-1", "", cpu("64")).waits("web-new-2", "", cpu("64")).waits("web-new-3", "", cpu("64")),
			"the largest node has only 4", "add a node with at least 64 cpu allocatable", true},
		{"a request without its m", scene{}.workers().waits("web-new-1", "", cpu("500")),
			"insufficient cpu", "$ ktriage fix object deployment/web -n shop --set 'spec.template.spec.containers[name=app].resources.requests.cpu=500m'", true},
		{"Gi for Mi, in a rollout that also has a new image",
			scene{}.workers().waits("web-new-1", "", memory("512Gi")).replicaSet("old", 1, 1, memory("256Mi")).replicaSet("new", 2, 0, memory("512Gi")),
			"insufficient memory", "requests.memory=512Mi", true},
		{"a typo in a selector", scene{}.node("w1", "pool: bleu", "").waits("web-new-1", blue, ""),
			"values of pool are bleu", "--set spec.template.spec.nodeSelector.pool=bleu", true},
		{"a typo in its key", scene{}.node("w1", "pol: blue", "").waits("web-new-1", blue, ""),
			"no node has the label pool", "--remove spec.template.spec.nodeSelector.pool --set spec.template.spec.nodeSelector.pol=blue", true},
		{"a label goes back to every node that had it",
			scene{}.workers().node("w3", "", "").runs("db-a-1", "w2", blue, "").runs("db-a-2", "w3", blue, "").waits("web-new-1", blue, ""),
			"pool", "$ kubectl label node w2 w3 pool=blue", true},
		{"a node on which others tolerate the taint is dedicated",
			scene{}.node("w1", "", taint("team")).runs("db-a-1", "w1", "tolerations: [{key: team, operator: Exists}],", "").waits("web-new-1", "", ""),
			"team", "--append 'spec.template.spec.tolerations=", true},
		{"full nodes do not send the pod to a dedicated pool",
			scene{}.node("w1", "", "").node("gpu", "", taint("dedicated")).runs("hog-a-1", "w1", "", cpu("3800m")).waits("web-new-1", "", cpu("2")),
			"has only 200m free. Deployment shop/hog requests the most cpu (3800m on w1)", "the best-fitting node lacks 1800m cpu; or lower the replicas or requests of Deployment shop/hog", true},
		{"as many nodes are uncordoned as the replicas need",
			scene{}.node("w1", "", cordon).node("w2", "", cordon).waits("web-new-1", "", cpu("3")).waits("web-new-2", "", cpu("3")),
			"the cordon is on w1", "$ kubectl uncordon w1 w2", true},
		{"a dead node comes before a lower request",
			scene{}.node("w1", "", "").node("w2", "", taint("node.kubernetes.io/unreachable")).runs("hog-a-1", "w1", "", cpu("1100m")).waits("web-new-1", "", cpu("3")),
			"unreachable", "get the kubelet of node w2 to report again", true},
		{"a taint on every worker is removed",
			scene{}.node("w1", "", taint("example.com/maintenance")).waits("web-new-1", "", ""),
			"is on w1", "$ kubectl taint node w1 example.com/maintenance:NoSchedule-", true},
		{"the taint of the pool that the pod selects is tolerated",
			scene{}.node("w1", "", "").node("w2", "pool: blue", taint("team")).waits("web-new-1", blue, ""),
			"the only eligible node has the untolerated taint {team};", "you lose the isolation of the nodes with taint team $ ktriage fix object deployment/web -n shop --append 'spec.template.spec.tolerations=", true},
		{"a label that a node lost may be gone on purpose",
			scene{}.workers().runs("web-new-0", "w2", blue, "").waits("web-new-1", blue, ""),
			"w2 no longer has the label pool=blue", "removed on purpose, label node w2 with pool=blue; this frees Deployment shop/web; to undo, remove the label $ kubectl label node w2 pool=blue", true},
		{"another pool is not relabelled",
			scene{}.node("w1", "pool: green", "").waits("web-new-1", blue, ""),
			"values of pool are green", "and labels pool=blue", true},
		{"a rollout waits for its own host port",
			scene{}.node("w1", "", "").runs("web-old-1", "w1", "", port).waits("web-new-1", "", port),
			"the rollout of Deployment shop/web is blocked by its own old pod web-old-1", `{"maxSurge":0,"maxUnavailable":1}`, true},
		{"and has another replica",
			scene{}.workers().runs("web-old-1", "w1", "", port).runs("web-old-2", "w2", "", port).waits("web-new-1", "", port),
			"is taken by shop/web-old-1", "restarts 2 running replicas; you lose one available replica", true},
		{"a node that was moved to another pool",
			scene{}.node("w1", "pool: green", "").runs("web-new-0", "w1", blue, "").waits("web-new-1", blue, ""),
			"pool", "you lose the label pool=green $ kubectl label node w1 pool=blue", true},
		{"a label that no node ever had", scene{}.workers().waits("web-new-1", blue, ""), "pool", "pool=blue", true},
		{"a pod may need its memory", scene{}.workers().waits("web-new-1", "", "resources: {requests: {memory: 64Gi}}"),
			"insufficient memory", "add a node with at least 64 GiB memory", true},
		{"a raised request is taken back before capacity is added",
			scene{}.node("w1", "", "").runs("hog-a-1", "w1", "", cpu("2")).waits("web-new-1", "", cpu("3")).
				replicaSet("old", 1, 1, cpu("1")).replicaSet("new", 2, 0, cpu("3")),
			"insufficient cpu", "take back the part of the rollout of Deployment web that raised the cpu request from 1 to 3", true},
		{"a rollout that is nearly through",
			scene{}.workers().waits("web-new-1", "", cpu("64")).replicaSet("old", 1, 1, cpu("1")).replicaSet("new", 2, 9, cpu("64")),
			"insufficient cpu", "and keep the rest", true},
		{"a claim that may be meant for a static volume",
			scene{}.claim("").class("fast", "provisioner: disk.example.com").volume("capacity: {storage: 500Mi},", "Available"),
			"500Mi", "unless the claim is meant for an existing volume, make StorageClass fast the default", true},
		{"a missing class is created as a copy of the only one",
			scene{}.claim("storageClassName: standard,").class("fast", "provisioner: disk.example.com"),
			"standard", "$ ktriage fix object storageclass/standard --copy-from fast", true},
		{"but not for a block device",
			scene{}.claim("storageClassName: standard, volumeMode: Block,").class("fast", "provisioner: disk.example.com"),
			"standard", "create StorageClass standard, or recreate", true},
		{"but not if the cluster has such volumes",
			scene{}.claim("storageClassName: standard,").class("fast", "provisioner: disk.example.com").
				volume("storageClassName: standard, capacity: {storage: 500Mi},", "Bound"),
			"standard", "create StorageClass standard, or recreate", true},
		{"anti-affinity does not evict a sibling",
			scene{}.node("w1", "", "").runs("web-new-0", "w1", apart, "").waits("web-new-1", apart, ""),
			"has shop/web-new-0", "$ ktriage fix object deployment/web -n shop --set spec.replicas=1", true},
		{"a spread names the pods that count",
			scene{}.node("w1", "", "").runs("web-new-0", "w1", spread, "").waits("web-new-1", spread, ""),
			"the pods that count are 1 of Deployment shop/web", "restarts 1 running replica; you lose the even spread over kubernetes.io/hostname", true},
		{"serving replicas keep their host port",
			scene{}.workers().runs("web-new-2", "w1", "", port).runs("web-new-3", "w2", "", port).waits("web-new-1", "", port),
			"is taken by", "add a node, or scale Deployment web down to its 2 running replicas", true},
		{"serving replicas keep their request",
			scene{}.workers().runs("web-new-2", "w1", "", cpu("2200m")).runs("web-new-3", "w2", "", cpu("2200m")).waits("web-new-1", "", cpu("2200m")),
			"insufficient cpu", "the best-fitting node lacks 400m cpu", true},
		{"Helm would revert the edit",
			scene{}.workers().waits("web-new-1", "", cpu("500")).deployment("annotations: {meta.helm.sh/release-name: store}", 0),
			"insufficient cpu", "managed by Helm: make the change in the values of release store", true},
		{"Flux would revert a rollback",
			scene{}.workers().waits("web-new-1", "", cpu("64")).replicaSet("old", 1, 2, cpu("1")).replicaSet("new", 2, 0, cpu("64")).
				deployment("labels: {kustomize.toolkit.fluxcd.io/name: apps}", 2),
			"insufficient cpu", "Kustomization apps", true},
		{"without the model, the workload counts its replicas",
			scene{}.pod("web-new-1", "", "schedulerName: gang,", "", "phase: Pending").deployment("", 3), "gang", "restarts 3 running replicas", true},
		{"a device that no node has is not dropped",
			scene{}.workers().waits("web-new-1", "", `resources: {requests: {example.com/gpu: "1"}}`),
			"no node has any example.com/gpu", "device plugin", true},
		{"a rollout that raised a request gets that of the revision that runs",
			scene{}.workers().waits("web-new-1", "", cpu("64")).replicaSet("good", 1, 2, cpu("1")).replicaSet("bad", 2, 0, cpu("32")).replicaSet("new", 3, 0, cpu("64")),
			"insufficient cpu", "resources.requests.cpu=1'", true},
		{"a rollout that has completed is not undone",
			scene{}.workers().waits("web-new-1", "", cpu("5")).replicaSet("old", 1, 0, cpu("1")).replicaSet("new", 2, 1, cpu("5")),
			"insufficient cpu", "add a node with at least 5 cpu", true},
		{"a Released volume of the same claim",
			scene{}.claim(`storageClassName: "",`).volume("capacity: {storage: 5Gi}, claimRef: {namespace: shop, name: data, uid: a},", "Released"),
			"disk, is Released", `fix object persistentvolume/disk --set 'spec.claimRef={"namespace":"shop","name":"data"}'`, true},
		{"a Released volume with the data of another claim",
			scene{}.claim(`storageClassName: "",`).volume("capacity: {storage: 5Gi}, claimRef: {namespace: hr, name: pay, uid: a},", "Released"),
			"disk, is Released", "the data of the deleted claim hr/pay", true},
		{"a local volume that is too small",
			scene{}.claim("storageClassName: local,").class("local", "provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer").
				volume("storageClassName: local, capacity: {storage: 500Mi},", "Available"),
			"has capacity 500Mi where the claim requests 1Gi", "PersistentVolumeClaim shop/data", true},
		{"a provisioner that does nothing", scene{}.claim("storageClassName: fast,").class("fast", "provisioner: disk.example.com"),
			"has not provisioned", "get the provisioner disk.example.com installed and running", true},
		{"no default class", scene{}.claim("").class("fast", "provisioner: disk.example.com"),
			"no storage class", `$ ktriage fix object storageclass/fast --set 'metadata.annotations["storageclass.kubernetes.io/is-default-class"]="true"'`, true},
		{"no default class, and only one has a volume",
			scene{}.claim("").class("empty", static).class("local", static).volume("storageClassName: local, capacity: {storage: 5Gi},", "Available"),
			"is not bound", "$ ktriage fix object storageclass/local", true},
		{"no default class among several", scene{}.claim("").class("fast", "provisioner: a.example.com").class("slow", "provisioner: a.example.com"),
			"no storage class", "$ kubectl annotate storageclass fast", true},
		{"a rollout to an image that cannot be pulled",
			scene{}.stalls("containerStatuses: [{name: app, state: {waiting: {reason: ImagePullBackOff}}}]").replicaSet("old", 4, 1, "image: a1").replicaSet("new", 5, 0, "image: a2"),
			"cannot be pulled", "rollout undo deployment/web --to-revision=4", false},
		{"another scheduler", scene{}.workers().pod("web-new-1", "", "schedulerName: gang,", "", "phase: Pending"),
			"gang", "restarts any running replicas $ ktriage fix object deployment/web -n shop --set spec.template.spec.schedulerName=default-scheduler", true},
		{"a missing key",
			scene{}.stalls(`containerStatuses: [{name: app, state: {waiting: {reason: CreateContainerConfigError, message: "couldn't find key url in Secret shop/db"}}}]`),
			"no key url in secret shop/db", "$ kubectl -n shop edit secret db", true},
		{"an init container between two back-offs",
			scene{}.stalls("initContainerStatuses: [{name: migrate, state: {terminated: {exitCode: 3}}}]"),
			"migrate exits with code 3", "init container's log", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := c.scene.advise(t)
			if said := g.Cause + "; " + g.Detail; !strings.Contains(said, c.says) || strings.Contains(said, "control-plane") {
				t.Errorf("got %q, want %q without the control plane", said, c.says)
			}
			steps := g.Steps()
			i := slices.IndexFunc(steps, func(r checks.Remedy) bool { return r.Role == checks.Repair })
			if n := len(steps); i < 0 || i > 1 || n > i+3 || steps[n-1].Role != checks.Verify {
				t.Fatalf("got %+v, want the repair and then its verification", steps)
			}
			repair, _ := advice.Build(command.Place{}, steps[i])
			if got := repair.Title() + " $ " + repair.Line.Text; !strings.Contains(got, c.repair) || repair.Manual() != c.manual || strings.Contains(got, "dedicated") {
				t.Errorf("got %q (manual %t), want %q (manual %t)", got, repair.Manual(), c.repair, c.manual)
			}
			if g.Changes[0].Manual != c.manual {
				t.Errorf("pending says manual %t, unlike doctor", g.Changes[0].Manual)
			}
			for _, change := range g.Changes {
				if strings.Contains(change.Summary, "tolerate taint node.kubernetes.io/") {
					t.Errorf("suggests to %s", change.Summary)
				}
			}
		})
	}
}

func TestAGuaranteeIsGivenUpLast(t *testing.T) {
	const (
		pinned = "resources: {requests: {cpu: 2200m, memory: 1Gi}, limits: {cpu: 2200m, memory: 1Gi}}"
		zones  = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}],"
		apart  = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}},"
	)
	third := func(spec, container string) scene {
		return scene{}.node("w1", "zone: a", "").node("w2", "zone: b", "").
			runs("web-new-2", "w1", spec, container).runs("web-new-3", "w2", spec, container).waits("web-new-1", spec, container)
	}
	for lost, s := range map[string]scene{
		"host port 443/TCP":            third("", "ports: [{containerPort: 8443, hostPort: 443}]"),
		"the Guaranteed QoS class":     third("", pinned),
		"the even spread over zone":    third(zones, cpu("1")).node("w3", "zone: c", "").runs("hog-a-1", "w3", "", cpu("4")),
		"the required podAntiAffinity": third(apart, ""),
	} {
		t.Run(lost, func(t *testing.T) {
			g := s.advise(t)
			i := slices.IndexFunc(g.Changes, func(c pending.Change) bool { return strings.Contains(c.Cost.GivesUp, lost) })
			if i < 0 || !g.Changes[i].Manual || !strings.HasPrefix(g.Changes[i].Cost.Restarts, "2 running replicas") {
				t.Fatalf("got %+v", g.Changes)
			}
			adds := func(c pending.Change) bool { return len(c.Edits) == 1 && c.Edits[0].Kind == fit.AddNode }
			scales := func(c pending.Change) bool {
				return strings.HasSuffix(strings.Join(c.Commands, ""), "--set spec.replicas=2")
			}
			if !slices.ContainsFunc(g.Changes[:i], scales) || !slices.ContainsFunc(g.Changes[:i], adds) {
				t.Errorf("got %+v, want fewer replicas and a new node before change %d", g.Changes, i)
			}
		})
	}
}

func TestWhatIsNotInTheTemplateIsNotEdited(t *testing.T) {
	lowers := func(c pending.Change) bool { return len(c.Edits) > 0 && c.Edits[0].Kind == fit.LowerRequest }
	for template, want := range map[string]bool{"}, {name: istio-proxy, " + cpu("5"): true, cpu("1"): false} {
		g := scene{}.workers().waits("web-new-1", "", "}, {name: istio-proxy, "+cpu("5")).replicaSet("new", 1, 0, template).advise(t)
		if got := slices.ContainsFunc(g.Changes, lowers); got != want {
			t.Errorf("%s: got %+v", template, g.Changes)
		}
	}
}

func TestAStatefulSetIsNotScaledBelowARunningPod(t *testing.T) {
	const port = "ports: [{containerPort: 80, hostPort: 80}]"
	for running, want := range map[string]bool{"web-new-0": true, "web-new-2": false} {
		s := scene{}.node("w1", "", "").runs(running, "w1", "", port).waits("web-new-1", "", port)
		for _, items := range s {
			for i := range items {
				items[i] = strings.Replace(items[i], "kind: ReplicaSet", "kind: StatefulSet", 1)
			}
		}
		if first := s.advise(t).Changes[0]; slices.Contains(first.Commands, "ktriage fix object statefulset/web-new -n shop --set spec.replicas=1") != want {
			t.Errorf("%s runs: got %+v", running, first)
		}
	}
}

func TestAPodThatFitsByNowIsReplaced(t *testing.T) {
	steps := scene{}.workers().waits("web-new-1", "", cpu("1")).advise(t).Steps()
	if len(steps) == 0 || steps[0].Action == nil || strings.Join(steps[0].Action.Args(), " ") != "fix evict web-new-1 -n shop --unscheduled" {
		t.Errorf("got %+v, want the eviction of the Pending pod", steps)
	}
}
