package fileedit

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

const (
	kubeadmConfig        = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
	clusterConfiguration = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nscheduler:\n  extraArgs:\n  - name: v # for support\n    value: \"1\"\n"
)

func newKubeadmRig(t *testing.T) *rig {
	r := newRig(t)
	r.storeDocument(kubeadmConfig, "ClusterConfiguration", clusterConfiguration)
	return r
}

func (r *rig) storeDocument(at, key, document string) {
	text, err := json.Marshal(corev1.ConfigMap{Data: map[string]string{key: document}})
	r.must(err)
	r.SetObject(at, string(text))
}

func (r *rig) wantDocument(at, key, want string) {
	r.t.Helper()
	var configMap corev1.ConfigMap
	r.must(json.Unmarshal([]byte(r.Object(at)), &configMap))
	if got := configMap.Data[key]; got != want {
		r.t.Errorf("the ConfigMap has\n%s\nwant\n%s\n%s", got, want, &r.out)
	}
}

func (r *rig) wantVerbosity(level string) {
	r.t.Helper()
	r.wantDocument(kubeadmConfig, "ClusterConfiguration", strings.Replace(clusterConfiguration, `"1"`, `"`+level+`"`, 1))
}

// addNode adds cp-2, whose scheduler has some more flags.
func (r *rig) addNode(flags ...string) { r.addNodeWithReadiness(corev1.ConditionTrue, flags...) }

func (r *rig) addNodeWithReadiness(ready corev1.ConditionStatus, flags ...string) {
	r.SetObject("/api/v1/nodes", `{"items":[{"metadata":{"name":"cp-1"},"status":{"conditions":[{"type":"Ready","status":"True"}]}},{"metadata":{"name":"cp-2"}}]}`)
	mirror, err := yaml.YAMLToJSON([]byte(r.Manifest("kube-scheduler", flags...) + "\nstatus: {conditions: [{type: Ready, status: '" + string(ready) + "'}]}"))
	r.must(err)
	r.SetObject("/api/v1/namespaces/kube-system/pods/kube-scheduler-cp-2", string(mirror))
}

func TestAnEditAndItsUndoReachKubeadmsConfiguration(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.addNode("--v=4")
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("also changes ConfigMap kube-system/kubeadm-config")
	r.says("  -    value: \"1\"\n  +    value: \"4\"")
	r.says("has the edit too")
	r.wantVerbosity("4")

	const later = "clusterName: renamed\n"
	r.storeDocument(kubeadmConfig, "ClusterConfiguration", strings.Replace(clusterConfiguration, `"1"`, `"4"`, 1)+later)
	r.must(r.undo())
	r.says("also takes the edit out")
	r.wantDocument(kubeadmConfig, "ClusterConfiguration", clusterConfiguration+later)
}

func TestKubeadmsConfigurationWaitsForTheLastNode(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.addNode()
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("node cp-2 shares it")
	r.says("  -    value: \"1\"\n  +    value: \"4\"")
	r.wantVerbosity("1")

	r.storeDocument(kubeadmConfig, "ClusterConfiguration", strings.Replace(clusterConfiguration, `"1"`, `"4"`, 1)) // by the edit of cp-2
	r.must(r.undo())
	r.says("kubeadm upgrade may bring the edit back")
	r.wantVerbosity("4")
}

func TestAPlanLeavesKubeadmsConfigurationToItsLastNode(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.addNode()
	r.isFirstOfPlan = true
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("also changes ConfigMap kube-system/kubeadm-config, for kubeadm upgrade and for nodes that join\n")
	if output := r.out.String(); strings.Contains(output, "was not changed") || strings.Contains(output, "value:") {
		t.Errorf("it tells the operator to edit the ConfigMap, or repeats the change:\n%s", output)
	}
	r.wantVerbosity("1")
}

func TestANodeThatFailsWithTheEditDoesNotCount(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.addNodeWithReadiness(corev1.ConditionFalse, "--v=4")
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("node cp-2 shares it")
	r.wantVerbosity("1")
}

func TestAnUndoThatEndsAnOutageReachesKubeadmsConfiguration(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	withEdit := r.Object(kubeadmConfig)
	r.SetObject(kubeadmConfig, "no answer")
	r.at["restored"] = func() error { r.SetObject(kubeadmConfig, withEdit); return nil }
	r.must(r.undo())
	r.wantVerbosity("1")
}

// A lateGate lets an edit begin, as a gate does while the API server is down.
type lateGate struct{ halt, lock error }

func (g *lateGate) CheckHalt(context.Context) error { return g.halt }
func (g *lateGate) Lock(context.Context) error      { return g.lock }

func TestKubeadmsConfigurationObeysTheGate(t *testing.T) {
	t.Parallel()
	for want, later := range map[string]lateGate{"halted": {halt: errors.New("halted")}, "locked": {lock: errors.New("locked")}} {
		r, gate := newKubeadmRig(t), new(lateGate)
		r.runner.Gate = gate
		r.at["verifying"] = func() error { *gate = later; return nil }
		r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
		r.says("kubeadm-config was not changed: " + want)
		r.wantVerbosity("1")
	}
}

func TestTheConfigurationOfAnotherClusterStays(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	other := strings.Replace(r.Object(kubeadmConfig), `"metadata":{`, `"metadata":{"uid":"other"`, 1)
	r.SetObject("/right"+kubeadmConfig, other)
	admin, err := os.ReadFile(r.Root + "/etc/kubernetes/admin.conf")
	r.must(err)
	r.must(r.Write("/etc/kubernetes/admin.conf", strings.Replace(string(admin), r.API(), r.API()+"/right", 1)))
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("lead to different clusters")
	r.wantDocument("/right"+kubeadmConfig, "ClusterConfiguration", clusterConfiguration)
	r.wantVerbosity("1")
}

func TestNodesWithoutTheirLabelMayShareTheConfiguration(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.SetObject("/api/v1/nodes", `{"items":[]}`)
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("cannot tell which nodes share it")
	r.wantVerbosity("1")
}

func TestAnEditThatIsNotKeptIsNotStored(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.fails(r.fix("manifest kube-scheduler --set-flag v=4 --append spec.containers[0].command=--crash"), "was restored")
	r.wantVerbosity("1")
	r.runner.DryRun = true
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.wantVerbosity("1")
}

func TestAThirdValueInKubeadmsConfigurationStays(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.storeDocument(kubeadmConfig, "ClusterConfiguration", strings.Replace(clusterConfiguration, `"1"`, `"3"`, 1))
	r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
	r.says("kubectl -n kube-system edit configmap kubeadm-config")
	r.wantVerbosity("3")
}

func TestARepairThatKubeadmAgreesWithNeedsNothing(t *testing.T) {
	t.Parallel()
	r := newKubeadmRig(t)
	r.must(r.fix("manifest kube-scheduler --set-flag leader-elect=true"))
	if strings.Contains(r.out.String(), "kubeadm") {
		t.Errorf("got\n%s\nwant nothing about kubeadm", &r.out)
	}
	r.wantVerbosity("1")
}

func TestTheKubeletsEditIsStoredOnceAllNodesHaveIt(t *testing.T) {
	t.Parallel()
	const at = "/api/v1/namespaces/kube-system/configmaps/kubelet-config"
	r := newRig(t)
	file, err := os.ReadFile(r.Root + "/var/lib/kubelet/config.yaml")
	r.must(err)
	document := string(file)
	r.storeDocument(at, "kubelet", document)
	r.must(r.fix("kubelet-config --set maxPods=200"))
	r.wantDocument(at, "kubelet", document+"maxPods: 200\n")
	r.addNode()
	r.must(r.fix("kubelet-config --set maxPods=250"))
	r.says("node cp-2 shares it")
	r.wantDocument(at, "kubelet", document+"maxPods: 200\n")

	r.must(r.undo())
	r.SetObject("/api/v1/nodes/cp-2/proxy/configz", `{"kubeletconfig":{"maxPods":250,"syncFrequency":"1m0s"}}`)
	r.must(r.fix("kubelet-config --set maxPods=250"))
	r.wantDocument(at, "kubelet", document+"maxPods: 250\n")
	r.must(r.undo())
	r.wantDocument(at, "kubelet", document+"maxPods: 200\n")
}
