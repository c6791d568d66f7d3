package fileedit

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/dev/testport"
)

const scratchFile = "/var/lib/kubelet/pods/web-uid/volumes/kubernetes.io~empty-dir/scratch/work/result"

func makeBare(pod *corev1.Pod) {
	pod.OwnerReferences, pod.Spec.RestartPolicy = nil, corev1.RestartPolicyNever
}

func TestAnEditThatCanLoseDataIsRefused(t *testing.T) {
	t.Parallel()
	const env = " --append spec.containers[0].env="
	for command, refusal := range map[string]string{
		"manifest etcd --set-flag unsafe-no-fsync=true":                                   "loses acknowledged writes",
		"manifest etcd" + env + "{name: ETCD_UNSAFE_NO_FSYNC, value: t}":                  "loses acknowledged writes",
		"manifest etcd --set-flag unsafe-no-fsync=$(X)" + env + "{name: X, value: t}":     "loses acknowledged writes",
		"manifest etcd --set-flag unsafe-no-fsync=false":                                  "",
		"manifest etcd --set-flag log-outputs=stderr," + database:                         database + " exists already",
		"manifest etcd --set-flag log-outputs=stderr,/var/lib/etcd/etcd.log":              "",
		"manifest kube-apiserver --set-flag debug-socket-path=/etc/kubernetes/admin.conf": "exists already",
		"manifest kube-apiserver --set-flag etcd-servers-overrides=/pods#http://a":        "can disappear",
		"manifest kube-apiserver --set-flag etcd-servers-overrides=/events#http://a":      "",
		"manifest kube-apiserver --set-limit memory=2Gi":                                  "it would be 2Gi and the node has 1024.00 MiB free",
		"manifest kube-controller-manager --set-flag node-monitor-grace-period=2s":        "their pods are then evicted",
		"manifest kube-controller-manager --set-flag node-eviction-rate=5":                "",
		"manifest cache --set-flag v=2":                                                   "would lose the files in the emptyDir volume data",
		"kubelet-config --set podLogsDir=/var/lib/etcd":                                   "/var/lib/etcd holds member",
		"kubelet-config --set podLogsDir=pods":                                            "/var/lib/kubelet/pods holds",
		"kubelet-config --set podLogsDir=/var/log/new":                                    "",
		"kubelet-config --set staticPodPath=/var/log":                                     "does not have the manifest that cache runs with",
	} {
		t.Run(command, func(t *testing.T) {
			r := newRig(t)
			r.must(errors.Join(r.Write(database, "data"), r.Write("/var/lib/kubelet/pods/cache-uid/volumes/kubernetes.io~empty-dir/data/x", "x")))
			for _, pod := range []string{"cache", "kube-controller-manager"} {
				r.must(r.Write(manifests+pod+".yaml", r.Manifest(pod)))
			}
			r.previews(command, refusal)
		})
	}
}

func TestPodsWithSomethingToLoseAreNotPutAtRisk(t *testing.T) {
	t.Parallel()
	const evicts, restarts = "kubelet-config --set topologyManagerPolicy=restricted", "kubelet-config --set cgroupsPerQOS=false"
	for _, c := range []struct {
		name             string
		alter            func(*corev1.Pod)
		hasFile          bool
		command, refusal string
	}{
		{"a replica can be evicted", nil, false, evicts, ""},
		{"but not with files", nil, true, evicts, "pod shop/web has files in the emptyDir volume scratch"},
		{"nor a bare pod", makeBare, false, evicts, "pod shop/web has no controller"},
		{"a drain leaves daemons", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "DaemonSet" }, true, evicts, ""},
		{"files survive a restart", nil, true, restarts, ""},
		{"unless the pod never restarts", makeBare, true, restarts, "can restart every container: pod shop/web"},
		{"a threshold that is not measured", makeBare, true, `kubelet-config --set evictionHard["pid.available"]=99%`, "can evict pods"},
		{"a harmless setting", makeBare, true, "kubelet-config --set maxPods=200", ""},
		{
			"any restart, once the node has lost a label", func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"disk": "ssd"} }, true,
			"kubelet-config --set maxPods=200", "no longer matches the node: pod shop/web",
		},
		{
			"use above the requests", func(p *corev1.Pod) { p.Spec.Containers[0].Resources.Requests = nil }, false,
			"kubelet-config --set systemReserved.memory=3Gi", "would leave 924.00 MiB and the node's pods use 1200.00 MiB",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t)
			r.AlterPod(c.alter)
			if c.hasFile {
				r.must(r.Write(scratchFile, "42"))
			}
			r.previews(c.command, c.refusal)
		})
	}
}

func TestTheSettingThatStopsTheKubeletCanBeRepaired(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.AlterPod(makeBare)
	closed, err := testport.Addr()
	r.must(err)
	_, port, _ := strings.Cut(closed, ":")
	r.must(r.Write("/var/lib/kubelet/config.yaml", "kind: KubeletConfiguration\ncgroupDriver: systemdd\nhealthzPort: "+port+"\n"))
	r.kubeletLog = `E0102 03:04:05.000000    1 run.go:72] "command failed" err="failed to run Kubelet: unknown driver systemdd"` + "\n"
	r.previews("kubelet-config --set cgroupDriver=systemd", "")
	r.previews("kubelet-config --set cgroupDriver=systemd --set cgroupsPerQOS=false", "with this change of cgroupsPerQOS")

	// A limit with which the kubelet never ran is no standard for a looser one.
	r.must(r.Write("/var/lib/kubelet/config.yaml", "kubeReserved: {memory: 70Gi}\nhealthzPort: "+port+"\n"))
	r.previews("kubelet-config --set kubeReserved.memory=3Gi", "the node's pods request 3072.00 MiB")
	r.previews("kubelet-config --set kubeReserved.memory=70Mi", "")
}

func TestARestartLoadsNoHarmfulEditMadeByHand(t *testing.T) {
	t.Parallel()
	for line, refusal := range map[string]string{
		"maxPods: 2": "would take 2 pods", "topologyManagerPolicy: restricted": "topologyManagerPolicy", "maxPods: 200": "",
	} {
		r := newRig(t)
		r.AlterPod(makeBare)
		r.kubeletStarted = time.Now().Add(-time.Hour)
		config, err := os.ReadFile(r.Root + "/var/lib/kubelet/config.yaml")
		r.must(errors.Join(err, r.Write("/var/lib/kubelet/config.yaml", string(config)+line+"\n")))
		r.previews("kubelet-config --set kubeAPIQPS=70", refusal)
		r.previews("kubeconfig kubelet --set-server "+r.API()+"/right", refusal)
	}
}

func TestTheKubeletIsNotPointedAtAnotherCluster(t *testing.T) {
	t.Parallel()
	r, other := newRig(t), newRig(t)
	r.previews("kubeconfig kubelet --set-server "+other.API(), "")
	other.AlterPod(func(p *corev1.Pod) { p.UID = "other" })
	r.previews("kubeconfig kubelet --set-server "+other.API(), "it lacks pod shop/web")
}

// trustOwnCA makes the kubelet's kubeconfig verify the API server, with the node's CA.
func (r *rig) trustOwnCA() {
	const ca, kubeconfig = "/etc/kubernetes/pki/ca.crt", "/etc/kubernetes/kubelet.conf"
	r.must(r.Write(ca, r.CA()))
	r.must(r.Write(kubeconfig, strings.Replace(r.text(kubeconfig), "insecure-skip-tls-verify: true", "certificate-authority: "+ca, 1)))
}

func TestAKubeletIsNotPointedAtAnUnknownCluster(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	edit := "kubeconfig kubelet --set-server " + r.API() + "/wrong"
	r.previews(edit, "a kubelet that connects to another cluster deletes its pods")
	r.trustOwnCA()
	r.previews(edit, "")
}

func TestEtcdStartsOnlyWithKnownDataAndVersion(t *testing.T) {
	t.Parallel()
	const repair = "manifest etcd --remove-flag crash"
	for _, c := range []struct{ name, old, new, command, refusal string }{
		{"an image without a version", "", "", "manifest etcd --set-image etcd:latest", "the version of etcd:latest is unknown"},
		{"data in the container", "--data-dir=/var/lib/etcd", "--data-dir=/typo\n    - --crash", repair, "not on a hostPath volume"},
		{"a configuration file with data", "--v=1", "--config-file=/etc/kubernetes/full.yaml\n    - --crash", repair, ""},
		{"one without", "--v=1", "--config-file=/etc/kubernetes/empty.yaml\n    - --crash", repair, "/var/lib/etcd/new/member/wal has no WAL"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t)
			r.must(r.Write("/etc/kubernetes/full.yaml", "data-dir: /var/lib/etcd"))
			r.must(r.Write("/etc/kubernetes/empty.yaml", "data-dir: /var/lib/etcd/new"))
			r.must(r.Write(manifests+"etcd.yaml", strings.Replace(r.Manifest("etcd"), c.old, c.new, 1)))
			r.previews(c.command, c.refusal)
		})
	}
}

func TestEncryptionKeysAreKept(t *testing.T) {
	t.Parallel()
	key := func(name, letter string) string {
		return fmt.Sprintf("{aescbc: {keys: [{name: %s, secret: %s}]}}", name, strings.Repeat(letter, 32))
	}
	one, two, plain := key("k1", "a"), key("k2", "b"), "{identity: {}}"
	config := func(resource string, providers ...string) string {
		return fmt.Sprintf("resources: [{resources: [%q], providers: [%s]}]", resource, strings.Join(providers, ", "))
	}
	for _, c := range []struct{ name, present, next, refusal string }{
		{"the first key", "", config("secrets", one, plain), ""},
		{"without identity", "", config("secrets", one), "secrets would lose the identity provider"},
		{"a rotation", config("secrets", one), config("secrets", two, one), ""},
		{"a replaced key", config("secrets", one), config("secrets", two, plain), "secrets would lose the aescbc key k1"},
		{"a reused name", config("secrets", one), config("secrets", key("k1", "b")), "the aescbc key k1"},
		{"more resources", config("secrets", one), config("*.", one, plain), ""},
		{"fewer resources", config("*.*", one), config("secrets", one), "*.* would lose"},
		{"no encryption", config("secrets", one, plain), "", "the aescbc key k1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t)
			r.must(errors.Join(r.Write("/etc/kubernetes/old.yaml", c.present), r.Write("/etc/kubernetes/new.yaml", c.next)))
			if c.present != "" {
				r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", "--"+encryption+"=/etc/kubernetes/old.yaml")))
			}
			r.must(r.WriteProcesses())
			change := "--set-flag " + encryption + "=/etc/kubernetes/new.yaml"
			if c.next == "" {
				change = "--remove-flag " + encryption
			}
			r.previews("manifest kube-apiserver "+change, c.refusal)
		})
	}
}

func TestARollbackSaysWhatWasLost(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(scratchFile, "42"))
	r.at["applied"] = func() error {
		r.AlterPod(func(p *corev1.Pod) { p.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted"} })
		return nil
	}
	err := r.fix("manifest kube-apiserver --set-flag v=2")
	r.fails(err, "\nLOST: pod shop/web was terminated during the edit, with the reason Evicted. It had files in the emptyDir volume scratch.")
	if strings.Contains(err.Error(), "state is back") {
		t.Errorf("the rollback claims too much: %v", err)
	}
}

func TestAWriteIsAsLargeAsWhatTheKubeletWrites(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall = true
	r.AlterPod(func(p *corev1.Pod) { p.Annotations = map[string]string{"notes": strings.Repeat("x", 9000)} })
	r.fails(r.fix("manifest etcd --set-flag max-request-bytes=8000"), "storing a write worked before, and now fails")
}
