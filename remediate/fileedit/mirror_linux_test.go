package fileedit

import (
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/dev/frametest"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
)

const (
	apiServerManifest = manifests + "kube-apiserver.yaml"
	kubeletFile       = "/var/lib/kubelet/config.yaml"
)

// ranWith stores the mirror pod of a manifest, as the API server encodes it.
func (r *rig) ranWith(manifest string) {
	pod, err := content.ParsePod([]byte(manifest))
	r.must(err)
	pod.Name += "-cp-1"
	pod.Spec.NodeName = "cp-1"
	pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "hash"}
	raw, err := pod.Marshal()
	r.must(err)
	envelope, err := (&apiruntime.Unknown{Raw: raw}).Marshal()
	r.must(err)
	r.stored = map[string]string{"pods/kube-system/" + pod.Name: "k8s\x00" + string(envelope)}
}

func correcting(kind edit.Kind, name string, fileType host.FileType, file, text string) *edit.File {
	f := replacing(kind, name, fileType, file, text)
	f.Revert.Replacement = &edit.Replacement{Type: fileType}
	return f
}

func TestADeletedManifestComesBackAsItLastRan(t *testing.T) {
	r := newServiceRig(t)
	r.ranWith(r.Manifest("kube-scheduler", "--kube-api-qps=200"))
	r.must(os.Remove(r.Root + scheduler))
	r.must(r.revert(replacing(edit.Manifest, "kube-scheduler", host.ManifestFile, scheduler, r.Manifest("kube-scheduler"))))
	if got := r.text(scheduler); !strings.Contains(got, "--kube-api-qps=200") || strings.Contains(got, "cp-1") {
		t.Errorf("got this manifest, want the tuned flag and no node name:\n%s", got)
	}
}

func TestADeletedManifestComesBackWithStorageCompression(t *testing.T) {
	const flag, tuned = "--storage-compression-config=/etc/kubernetes/compression.yaml", "--max-requests-inflight=800"
	for name, hasMirror := range map[string]bool{"from a compressed mirror pod": true, "from the copy alone": false} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t)
			if hasMirror {
				r.ranWith(r.Manifest("kube-apiserver", flag, tuned))
			}
			for key, value := range r.stored {
				r.stored[key] = frametest.Compressed(value)
			}
			r.must(os.Remove(r.Root + apiServerManifest))
			r.must(r.revert(replacing(edit.Manifest, "kube-apiserver", host.ManifestFile, apiServerManifest, r.Manifest("kube-apiserver", flag))))
			if got := r.text(apiServerManifest); !strings.Contains(got, flag) || strings.Contains(got, tuned) != hasMirror {
				t.Errorf("got this manifest:\n%s", got)
			}
		})
	}
}

func TestStorageCompressionCanBeRemovedButNotAdded(t *testing.T) {
	const set = "manifest kube-apiserver --set-flag storage-compression-config=/etc/kubernetes/pki/a.yaml"
	r := newServiceRig(t, "/etc/kubernetes/pki/a.yaml", "kind: StorageCompressionConfiguration\n")
	r.previews(set, "before 1.38 cannot read")
	r.must(r.Write(apiServerManifest, r.Manifest("kube-apiserver", "--storage-compression-config=/etc/kubernetes/typo.yaml")))
	r.previews(set, "")
	r.previews("manifest kube-apiserver --remove-flag storage-compression-config", "")
}

func TestADeletedManifestDoesNotComeBackUnprotected(t *testing.T) {
	r := newServiceRig(t)
	r.must(os.Rename(r.Root+apiServerManifest, r.Root+"/etc/kubernetes/old.yaml"))
	r.must(os.Chtimes(r.Root+"/etc/kubernetes/old.yaml", time.Time{}, time.Now().Add(-time.Hour)))
	fromRecord := replacing(edit.Manifest, "kube-apiserver", host.ManifestFile, apiServerManifest, r.Manifest("kube-apiserver"))
	fromCopy := putBackFile("kube-apiserver", "/etc/kubernetes/old.yaml")
	r.stored = map[string]string{"secrets": "k8s:enc:aescbc:v1:key1:ciphertext"}
	r.fails(r.revert(fromRecord), "encrypted with the aescbc key key1")
	r.fails(r.revert(fromCopy), "encrypted with the aescbc key key1")
	r.stored = nil
	r.must(r.Write("/etc/kubernetes/audit/policy.yaml", "kind: Policy\n"))
	r.fails(r.revert(fromRecord), "lacks --audit-policy-file")
	r.fails(r.revert(fromCopy), "lacks --audit-policy-file")
	r.holds(apiServerManifest, "(absent)")
}

func TestACorrectedManifestIsGuarded(t *testing.T) {
	const flag = "--etcd-servers-overrides=/pods#http://a"
	r := newServiceRig(t)
	corrected := r.Manifest("kube-apiserver", flag)
	r.must(r.Write(apiServerManifest, strings.Replace(corrected, "    - "+flag, "\t- "+flag, 1)))
	f := correcting(edit.Manifest, "kube-apiserver", host.ManifestFile, apiServerManifest, corrected)
	r.fails(r.revert(f), "can disappear")
	r.ranWith(r.Manifest("kube-apiserver"))
	r.fails(r.fix("manifest kube-apiserver --untab"), "can disappear")
	r.ranWith(corrected)
	r.must(r.revert(f))
}

func TestACorrectedKubeletConfigurationIsGuarded(t *testing.T) {
	const line = "podLogsDir: /var/lib/etcd\n"
	r := newServiceRig(t)
	good := r.text(kubeletFile)
	r.must(r.Write(kubeletFile, good+" "+line))
	r.fails(r.revert(correcting(edit.KubeletConfig, "", host.KubeletFile, kubeletFile, good+line)), "/var/lib/etcd holds member")
}

func TestALostKubeletConfigurationNeedsACopyFromItsLastRun(t *testing.T) {
	const socket = "/var/lib/kubelet/pod-resources/kubelet.sock"
	r := newServiceRig(t, socket, "")
	r.must(os.Chtimes(r.Root+socket, time.Time{}, time.Now().Add(-time.Minute)))
	f := replacing(edit.KubeletConfig, "", host.KubeletFile, kubeletFile, r.text(kubeletFile))
	r.must(os.Remove(r.Root + kubeletFile))
	f.Revert.Replacement.Saved = time.Now().Add(-2 * time.Minute)
	_, err := r.node().Plan(t.Context(), f)
	r.fails(err, "its program was restarted")
	f.Revert.Replacement.Saved = time.Now().Add(-time.Second)
	_, err = r.node().Plan(t.Context(), f)
	r.must(err)
}

func TestTheRootCAMustVerifyTheAPIServer(t *testing.T) {
	t.Parallel()
	const name, pki = "kube-controller-manager", "/etc/kubernetes/pki/"
	r := newPKIRig(t, false)
	r.must(r.Write(manifests+name+".yaml", r.Manifest(name, "--root-ca-file="+pki+"ca.crt")))
	r.must(r.Write(pki+"bundle.crt", r.text(pki+"front-proxy-ca.crt")+r.text(pki+"ca.crt")))
	r.previews("manifest "+name+" --set-flag root-ca-file="+pki+"front-proxy-ca.crt", "does not verify")
	r.previews("manifest "+name+" --set-flag root-ca-file="+pki+"bundle.crt", "")
}

func TestKeepingAnEditOfAUnitPrintsTheReload(t *testing.T) {
	r := newServiceRig(t, kubeletDropIn, "[Service]\nUser=fatal\n")
	r.must(r.revert(serviceFile("kubelet", edit.SetDirective, "User=")))
	entry := r.last()
	entry.Stage = journal.Restoring
	r.must(r.runner.Journal.Save(entry))
	r.must(r.runner.Keep(r.last()))
	r.says("systemctl daemon-reload && systemctl restart kubelet.service")
}
