package fileedit

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/keyutil"
)

const notRegistered = `E0104 02:00:00.000000 1 kubelet_node_status.go:106] "Unable to register node with API server" node="cp-1"` + "\n"

// newStuckRig returns a node whose kubelet has just started, cannot reach the API server, and so keeps its pods.
func newStuckRig(t *testing.T) *rig {
	r := newRig(t)
	kubeconfig, err := os.ReadFile(r.Root + defaultKubeconfig)
	r.must(err)
	r.must(r.Write(defaultKubeconfig, strings.Replace(string(kubeconfig), r.API(), r.API()+"/wrong", 1)))
	r.must(r.Write("/usr/lib/systemd/system/kubelet.service", "[Service]\nExecStart=/usr/bin/kubelet\n"))
	r.must(r.Write(scheduler, r.Manifest("kube-scheduler", "--crash")))
	r.SetStuck(true)
	r.kubeletLog = notRegistered
	r.kubeletStarted = time.Now()
	r.stuckAfter = 200 * time.Millisecond
	return r
}

func TestAKubeletThatKeepsTheOldPodIsRestarted(t *testing.T) {
	t.Parallel()
	r := newStuckRig(t)
	r.must(r.fix("manifest kube-scheduler --remove-flag crash"))
	r.says("restarts the kubelet if it cannot replace the pod")
	if stopped := r.StoppedSandboxes(); r.restarts != 1 || len(stopped) != 1 {
		t.Errorf("got %d restarts of the kubelet and stopped sandboxes %q, want one of each", r.restarts, stopped)
	}
}

func TestAKubeletIsNotRestartedIntoAnotherChange(t *testing.T) {
	t.Parallel()
	r := newStuckRig(t)
	r.kubeletStarted = time.Now().Add(-time.Hour) // so every file is newer
	r.runner.Timeout = 2 * time.Second
	r.fails(r.fix("manifest kube-scheduler --remove-flag crash"), "/var/lib/kubelet/config.yaml has changed since the kubelet started")
	if r.restarts != 0 {
		t.Errorf("got %d restarts of the kubelet, want none", r.restarts)
	}
}

func TestAKubeletIsRestartedOnlyIfThatRisksNothing(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*rig){
		"it has registered its node": func(r *rig) {
			r.kubeletLog += `I0104 02:00:07.000000 1 kubelet_node_status.go:78] "Successfully registered node" node="cp-1"` + "\n"
		},
		"its log says nothing":        func(r *rig) { r.kubeletLog = "" },
		"its unit has lost a flag":    func(r *rig) { r.kubeletArgs = []string{"kubelet", "--hostname-override=cp-1"} },
		"its certificate has expired": (*rig).expireKubeletCertificate,
		"its client CA is gone": func(r *rig) {
			const file = "/var/lib/kubelet/config.yaml"
			config, err := os.ReadFile(r.Root + file)
			r.must(err)
			r.must(r.Write(file, string(config)+"\nauthentication:\n  x509:\n    clientCAFile: /gone.crt\n"))
		},
		"the old pod works": func(r *rig) {
			r.SetStuck(false)
			r.must(r.Write(scheduler, r.Manifest("kube-scheduler")))
			r.SetStuck(true)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newStuckRig(t)
			prepare(r)
			r.runner.Timeout = 2 * time.Second
			r.fails(r.fix("manifest kube-scheduler --set-flag v=2"), "was not restarted with the content of the file")
			if r.restarts != 0 {
				t.Errorf("got %d restarts of the kubelet, want none", r.restarts)
			}
		})
	}
}

func TestTheReplacementOfAStoppedPodIsAwaited(t *testing.T) {
	t.Parallel()
	for isStuck, want := range map[bool]int{true: 1, false: 0} {
		r := newStuckRig(t)
		r.SetStuck(isStuck)
		r.must(r.Write(scheduler, r.Manifest("kube-scheduler")))
		r.must(r.node().AwaitReplacement(t.Context(), "kube-scheduler"))
		if r.restarts != want {
			t.Errorf("stuck %t: got %d restarts of the kubelet, want %d", isStuck, r.restarts, want)
		}
	}
}

func TestARollbackDoesNotVouchForAKubeletThatKeptItsSandbox(t *testing.T) {
	t.Parallel()
	r := newStuckRig(t)
	r.restartError = errors.New("the job was canceled")
	r.runner.Timeout = 2 * time.Second
	r.fails(r.fix("manifest kube-scheduler --remove-flag crash"), "restored, but not verified: the kubelet may keep the edited pod")
}

// expireKubeletCertificate gives the kubelet a client certificate that is no longer valid.
func (r *rig) expireKubeletCertificate() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	r.must(err)
	template := &x509.Certificate{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	r.must(err)
	private, err := keyutil.MarshalPrivateKeyToPEM(key)
	r.must(err)
	public := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	user := "client-certificate-data: " + base64.StdEncoding.EncodeToString(public) + ", client-key-data: " + base64.StdEncoding.EncodeToString(private)
	kubeconfig, err := os.ReadFile(r.Root + defaultKubeconfig)
	r.must(err)
	r.must(r.Write(defaultKubeconfig, strings.Replace(string(kubeconfig), "token: hunter2", user, 1)))
}
