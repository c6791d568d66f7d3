package recovery

import (
	"fmt"
	"strings"
)

func otherComponents() []string {
	return []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}
}

func manifest(component, image string, flags []string, volume string) []byte {
	return fmt.Appendf(nil, `apiVersion: v1
kind: Pod
metadata:
  labels:
    component: %[1]s
    tier: control-plane
  name: %[1]s
  namespace: kube-system
spec:
  containers:
  - command:
    - %[1]s
    - %[3]s
    image: registry.k8s.io/%[1]s:%[2]s
    name: %[1]s
    volumeMounts:
    - mountPath: %[4]s
      name: files
  hostNetwork: true
  priorityClassName: system-node-critical
  volumes:
  - hostPath:
      path: %[4]s
      type: DirectoryOrCreate
    name: files
`, component, image, strings.Join(flags, "\n    - "), volume)
}

func initialCluster(members []*node) string {
	var entries []string
	for _, m := range members {
		entries = append(entries, m.name+"="+m.peerURL())
	}
	return strings.Join(entries, ",")
}

// writeEtcdManifest writes the manifest as kubeadm does: it lists the members so far.
func (c *cluster) writeEtcdManifest(n *node, members []*node) {
	flags := []string{
		"--advertise-client-urls=http://" + n.ip + ":2379",
		"--data-dir=/var/lib/etcd",
		"--initial-advertise-peer-urls=" + n.peerURL(),
		"--initial-cluster=" + initialCluster(members),
		"--listen-client-urls=http://127.0.0.1:2379,http://" + n.ip + ":2379",
		"--listen-metrics-urls=http://127.0.0.1:2381",
		"--listen-peer-urls=" + n.peerURL(),
		"--name=" + n.name,
		"--snapshot-count=10000",
	}
	if len(members) > 1 {
		flags = append(flags, "--initial-cluster-state=existing")
	}
	n.write(etcdManifest, manifest("etcd", c.version[1:]+"-0", flags, "/var/lib/etcd"))
}

func (c *cluster) writeOtherFiles(n *node) {
	n.write("/etc/kubernetes/pki/ca.crt", c.ca)
	for _, component := range otherComponents() {
		flags := []string{"--bind-address=127.0.0.1", "--leader-elect=true"}
		if component == "kube-apiserver" {
			flags = []string{
				"--advertise-address=" + n.ip, "--client-ca-file=/etc/kubernetes/pki/ca.crt",
				"--etcd-servers=http://127.0.0.1:2379", "--secure-port=6443",
			}
		}
		n.write(manifestDir+"/"+component+".yaml", manifest(component, "v1.34.4", flags, "/etc/kubernetes/pki"))
	}
}
