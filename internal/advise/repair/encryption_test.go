package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestALostEncryptionFlagIsSetOnlyIfItsFileIsKnown(t *testing.T) {
	a, b := host.EncryptionFile{Path: "/etc/kubernetes/a.yaml"}, host.EncryptionFile{Path: "/etc/kubernetes/b.yaml", Sockets: []string{"/run/kms/s"}}
	replica := parse(withFlag("--encryption-provider-config="+b.Path), "cp-2")
	for _, tt := range []struct {
		files    []host.EncryptionFile
		replicas []pod
		want     string
	}{
		{nil, nil, ""},
		{[]host.EncryptionFile{a}, nil, a.Path + " --mount " + a.Path},
		{[]host.EncryptionFile{a, b}, nil, ""},
		{[]host.EncryptionFile{a, b}, []pod{replica}, b.Path + " --mount " + b.Path + " --mount /run/kms"},
	} {
		p := faultyPod{pod: parse(healthy, "cp-1"), replicas: tt.replicas}
		p.encryption = tt.files
		got := ""
		if r := p.restoreEncryption(); r.Action != nil {
			got = strings.TrimPrefix(strings.Join(r.Action.Args(), " "), "fix manifest kube-apiserver --set-flag encryption-provider-config=")
		}
		if got != tt.want {
			t.Errorf("%v: got %q, want %q", tt.files, got, tt.want)
		}
	}
}
