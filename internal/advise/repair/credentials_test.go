package repair

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

// olderCapture returns the plan for a node of which only the files in its flags are known, and that has lost one of them.
func olderCapture(lost string, isExternalCA bool) pki.Plan {
	now := time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC)
	contents := pkitest.NewCluster(now.AddDate(0, -1, 0)).Pairs("cp-1", "192.0.2.1")
	n := host.Node{Name: "cp-1", Addresses: []string{"192.0.2.1"}}
	files := host.Files{Configs: []host.ServiceFile{{Path: "/var/lib/kubelet/kubeadm-flags.env"}}}
	for _, r := range []host.Role{host.APIServer, host.Etcd} {
		args := append([]string{string(r), "--advertise-address=192.0.2.1"}, pkitest.Flags(string(r))...)
		n.Manifests = append(n.Manifests, host.Manifest{Role: r, Args: args, Image: "example:v1.33.0"})
		for _, arg := range args {
			if flag, file, _ := strings.Cut(arg, "="); strings.HasSuffix(file, ".key") {
				files.Named = append(files.Named, host.File{Role: r, Flag: flag[2:], Path: file})
			} else if strings.HasSuffix(file, ".crt") {
				f := host.File{Role: r, Flag: flag[2:], Path: file, Certs: contents[file], Keyless: isExternalCA && strings.HasSuffix(file, "ca.crt")}
				if file == pkitest.Dir+lost {
					f.Certs, f.Empty = "", true
				}
				files.Named = append(files.Named, f)
			}
		}
	}
	return pki.Of(n, files, host.Tails{}, now).Plan(pki.Cluster{})
}

func TestAnOlderCaptureLeadsToALiveRun(t *testing.T) {
	for _, lost := range []string{"apiserver.crt", "apiserver-etcd-client.crt", "etcd/peer.crt"} {
		r, ok := Credentials(olderCapture(lost, false), nil)
		if !ok || !slices.Equal(r.Action.Args(), []string{"fix", "revert"}) || !strings.Contains(r.Title, pkitest.Dir+lost) {
			t.Errorf("%s: got %q with %q, want the file and a run on the node", lost, r.Title, r.Command)
		}
		if r, ok := Credentials(olderCapture(lost, true), nil); ok {
			t.Errorf("%s with an external CA: got %q, want no repair", lost, r.Command)
		}
	}
}
