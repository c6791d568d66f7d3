package command

import "testing"

func TestEtcdsManifestIsRegeneratedOnlyForTheDefaultDataDirectory(t *testing.T) {
	for dir, want := range map[string]bool{"/var/lib/etcd": true, "/var/lib/etcd-restore": false} {
		if line, got := (Place{OnNode: true, EtcdData: dir}).Render("{kubeadm-manifest etcd}"); got != want {
			t.Errorf("data in %s: got %q, offered %v, want %v", dir, line.Text, got, want)
		}
	}
}
