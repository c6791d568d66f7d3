//go:build kubeadm

package e2e

import (
	"flag"
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

var addOnNodes = flag.Int("addon-nodes", 1, "the `number` of nodes in TestRealAddOns")

// TestRealAddOns uses each add-on as soon as Up has returned. A customised node has the least CPU left for them.
func TestRealAddOns(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: *addOnNodes, Customised: true, AddOns: true})
	t.Run("metrics-server", func(t *testing.T) { testNodeMetrics(t, lab) })
	t.Run("kueue", func(t *testing.T) { testQueuedJob(t, lab) })
	t.Run("local-path-provisioner", func(t *testing.T) { testLocalVolume(t, lab) })
	t.Run("doctor", func(t *testing.T) {
		testViews(t, lab, "healthy-addons", "A cluster with metrics-server, Kueue and local-path-provisioner in use.", node, workstation)
	})
}

// wantOutput runs a script on the workstation.
func wantOutput(t *testing.T, lab *kubeadm.Lab, script, want string) {
	t.Helper()
	got, err := lab.Workstation.Output(t.Context(), script)
	must(t, err)
	if got != want {
		t.Fatalf("%s: got %q, want %q", script, got, want)
	}
}

func createObjects(t *testing.T, lab *kubeadm.Lab, manifest string) {
	t.Helper()
	must(t, lab.Workstation.Run(t.Context(), "kubectl create -f - <<'END'\n"+manifest+"\nEND"))
}

func testNodeMetrics(t *testing.T, lab *kubeadm.Lab) {
	usage, err := lab.Workstation.Output(t.Context(), "kubectl top nodes")
	must(t, err)
	for _, m := range lab.Nodes {
		row := regexp.MustCompile(`(?m)^` + m.Name + ` +[1-9]\d*m +\d+% +[1-9]\d*Mi`)
		if !row.MatchString(usage) {
			t.Errorf("got no CPU and memory usage of %s:\n%s", m.Name, usage)
		}
	}
	wantOutput(t, lab, "kubectl get apiservice v1beta1.metrics.k8s.io -o jsonpath='{.spec.service.name}'", "metrics-server")
}

const queuedJob = `apiVersion: batch/v1
kind: Job
metadata:
  name: queued
  labels: {kueue.x-k8s.io/queue-name: team}
spec:
  template:
    spec:
      restartPolicy: Never
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      containers:
      - name: work
        image: ` + kubeadm.WorkloadImage + `
        command: [/busybox, "true"]
        resources: {requests: {cpu: 10m}}`

const queues = `apiVersion: kueue.x-k8s.io/v1beta2
kind: ResourceFlavor
metadata: {name: any}
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: ClusterQueue
metadata: {name: cluster}
spec:
  namespaceSelector: {}
  resourceGroups:
  - coveredResources: [cpu]
    flavors:
    - name: any
      resources: [{name: cpu, nominalQuota: 1}]
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: LocalQueue
metadata: {name: team}
spec: {clusterQueue: cluster}`

// testQueuedJob creates the Job before its queue, so that it stays suspended until the test has seen that.
func testQueuedJob(t *testing.T, lab *kubeadm.Lab) {
	createObjects(t, lab, queuedJob)
	// Kueue's controller would also suspend the Job, but that would be its second generation.
	wantOutput(t, lab, "kubectl get job queued -o jsonpath='{.spec.suspend} {.metadata.generation}'", "true 1")

	createObjects(t, lab, queues)
	must(t, lab.Workstation.Run(t.Context(), "kubectl wait job/queued --for=condition=Complete --timeout=2m"))
	admission := `kubectl get workloads.kueue.x-k8s.io -o jsonpath='{.items[*].spec.queueName} {.items[*].status.admission.clusterQueue}'`
	wantOutput(t, lab, admission, "team cluster")
}

const claimAndWriter = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec:
  storageClassName: local-path
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  restartPolicy: Never
  tolerations: [{key: node-role.kubernetes.io/control-plane}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
  containers:
  - name: writer
    image: ` + kubeadm.WorkloadImage + `
    command: [/busybox, sh, -c, "echo written >/data/file"]
    volumeMounts: [{name: data, mountPath: /data}]`

func testLocalVolume(t *testing.T, lab *kubeadm.Lab) {
	ctx := t.Context()
	createObjects(t, lab, claimAndWriter)
	must(t, lab.Workstation.Run(ctx, "kubectl wait pod/writer --for=jsonpath='{.status.phase}'=Succeeded --timeout=2m"))
	wantOutput(t, lab, "kubectl get pvc data -o jsonpath='{.status.phase}'", "Bound")

	nodeName, err := lab.Workstation.Output(ctx, "kubectl get pod writer -o jsonpath='{.spec.nodeName}'")
	must(t, err)
	m, err := lab.Machine(nodeName)
	must(t, err)
	got, err := m.Output(ctx, "cat /opt/local-path-provisioner/*_default_data/file")
	must(t, err)
	if got != "written" {
		t.Errorf("got %q in the volume's directory on %s, want %q", got, m.Name, "written")
	}
}
