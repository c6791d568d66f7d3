//go:build kubeadm

package e2e

import (
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

var boundCommand = regexp.MustCompile(`ktriage fix [a-z].* --cluster-id=\w+`)

// TestTwoClusters has one workstation with access to two clusters. They have the same name, address, node name and fault.
func TestTwoClusters(t *testing.T) {
	long(t)
	prod := up(t, kubeadm.Options{Nodes: 1})
	staging := upIn(t, kubeadm.DefaultDir()+"-test-2", kubeadm.Options{Nodes: 1})
	desk := prod.Workstation
	addStaging(t, prod, staging)
	const (
		useStaging = "kubectl config use-context staging; "
		useProd    = "kubectl config use-context kubernetes-admin@kubernetes; "
		isOther    = "but staging (https://127.0.0.1:7443) is cluster"
		restart    = "ktriage fix restart kube-scheduler --ssh=cp-1 --yes"
		schedulers = "crictl ps -q --name kube-scheduler"
	)
	for _, lab := range []*kubeadm.Lab{prod, staging} {
		must(t, lab.Workstation.Run(t.Context(), leftoverWebhooks))
		must(t, lab.Workstation.Await(t.Context(), "! "+admitsPods))
	}
	plan := problemCommand.FindString(typed(t, desk, "ktriage doctor --record prod.tar.gz", 2))
	step := boundCommand.FindString(typed(t, desk, "ktriage doctor prod.tar.gz", 2))
	if plan == "" || step == "" {
		t.Fatalf("got the plan %q, and %q from the capture", plan, step)
	}
	scheduler := typed(t, staging.Nodes[0], schedulers, 0)

	t.Log("Neither the plan nor a capture's command changes the cluster that is current by now.")
	typed(t, desk, useStaging+plan+" --yes", 4, isOther, "add --context kubernetes-admin@kubernetes")
	typed(t, desk, step+" --yes", 4, isOther)
	typed(t, desk, "ktriage fix etcd-defrag --etcd-via exec --yes "+step[strings.Index(step, "--cluster-id"):], 4, isOther)

	t.Log("cp-1 leads to the other cluster's node, whether or not the API server answers.")
	must(t, desk.Run(t.Context(), useProd+`cp .ssh/config ssh.config
		printf 'Host cp-1\nHostName 127.0.0.1\nPort 2222\nHostKeyAlias staging\nIdentityFile ~/.ssh/staging\nHost *\n' | cat - ssh.config >.ssh/config
		sed 's/:6443/:1/' .kube/config >down.conf`))
	typed(t, desk, restart, 4, "cp-1 is a node of cluster", "but the command is for cluster")
	typed(t, desk, restart+" --kubeconfig down.conf", 4, "cp-1 is a node of cluster")
	typed(t, desk, "ktriage fix credentials --renew --ssh=cp-1 --yes", 4, "cp-1 is a node of cluster")
	typed(t, desk, "ktriage fix etcd-member-replace --ssh=cp-1 --yes", 4, "cp-1 is a node of cluster")
	typed(t, desk, restart+" --context staging --dry-run", 0)
	typed(t, staging.Nodes[0], schedulers, 0, scheduler)
	typed(t, staging.Workstation, admitsPods, 1, "failed calling webhook")
	must(t, desk.Run(t.Context(), "cp ssh.config .ssh/config"))

	t.Log("The halt switch stops a plan and a step on a node, even if only the node can read it.")
	must(t, desk.Run(t.Context(), "kubectl -n kube-system create configmap ktriage-halt"))
	typed(t, desk, plan+" --yes", 4, "halts repairs")
	typed(t, desk, restart, 4, "halts repairs")
	typed(t, desk, restart+" --kubeconfig down.conf", 4, "halts repairs")
	must(t, desk.Run(t.Context(), "kubectl -n kube-system delete configmap ktriage-halt"))

	t.Log("While one operator works on a node, another one is refused.")
	typed(t, desk, restart+` >restart.log 2>&1 &
		timeout 60 sh -c 'until kubectl -n kube-system get lease ktriage -o yaml | grep -q holderIdentity; do sleep 0.2; done'
		`+step+` --yes; code=$?; wait $! || exit; cat restart.log; exit $code`, 4, "another run is in progress", "done:")

	t.Log("On its own cluster, the plan names that cluster and ends the incident.")
	typed(t, desk, onTerminal(plan, "y"), 0, "The cluster is kubernetes-admin@kubernetes (https://", "FIXED")
	typed(t, desk, admitsPods, 0)
	typed(t, staging.Workstation, admitsPods, 1, "failed calling webhook")
}

// addStaging gives prod's workstation the context staging, and the SSH key and host key of that cluster's node.
func addStaging(t *testing.T, prod, staging *kubeadm.Lab) {
	node := staging.Nodes[0]
	forward(t, prod.Workstation, "127.0.0.1:7443", staging.Workstation, fmt.Sprint(node.IP, ":6443"))
	forward(t, prod.Workstation, "127.0.0.1:2222", staging.Workstation, fmt.Sprint(node.IP, ":22"))
	for name, script := range map[string]string{
		"staging.key":  "cat .ssh/id_ed25519",
		"staging.host": `sed 's/^\S*/staging/' .ssh/known_hosts`,
		"staging.conf": `sed -E 's/kubernetes-admin@kubernetes|kubernetes-admin$|kubernetes$/staging/
			s|( *)server: .*|\1server: https://127.0.0.1:7443\n\1tls-server-name: kubernetes|' .kube/config`,
	} {
		text, err := staging.Workstation.Output(t.Context(), script)
		must(t, err)
		must(t, os.WriteFile(prod.Shared(name), []byte(strings.TrimSpace(text)+"\n"), 0o600))
	}
	must(t, prod.Workstation.Run(t.Context(), `cp /shared/staging.key .ssh/staging; cat /shared/staging.host >>.ssh/known_hosts
		KUBECONFIG=.kube/config:/shared/staging.conf kubectl config view --flatten >both; mv both .kube/config
		kubectl --context staging get node cp-1`))
}

// forward connects an address in one lab to an address in another.
func forward(t *testing.T, from kubeadm.Machine, listen string, to kubeadm.Machine, address string) {
	var listener net.Listener
	must(t, from.InNetwork(func() (err error) {
		listener, err = net.Listen("tcp", listen)
		return err
	}))
	t.Cleanup(func() { listener.Close() })
	pipe := func(to, from net.Conn) {
		defer to.Close()
		io.Copy(to, from)
	}
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			far, err := to.Dial(t.Context(), "tcp", address)
			if err != nil {
				near.Close()
				continue
			}
			go pipe(near, far)
			go pipe(far, near)
		}
	}()
}
