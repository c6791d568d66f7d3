package setup

import "testing"

func TestRejectsOnly(t *testing.T) {
	other := []string{"--plugins=NodeRestriction", "--profiling=false"}
	for _, tt := range []struct {
		message string
		args    []string
		want    bool
	}{
		{`plugin "Unheard" is unknown`, []string{"--plugins=NodeRestriction,Unheard"}, true},
		{"unknown flag: --insecure-port", []string{"--insecure-port=0"}, true},
		{`plugin "NodeRestriction" failed`, []string{"--plugins=NodeRestriction,Unheard"}, false},
		{"--service-account-issuer is a required flag", []string{"--service-account-issuer=a"}, false},
		{"listen tcp 0.0.0.0:6443: address already in use", []string{"--bind-address=0.0.0.0"}, false},
		{"https://etcd.example: certificate signed by unknown authority", []string{"--etcd-servers=https://etcd.example"}, false},
		{"invalid value true", []string{"--profiling=true"}, false},
		{"", []string{"--insecure-port=0"}, false},
	} {
		if got := RejectsOnly(tt.message, tt.args, other); got != tt.want {
			t.Errorf("%q with %q: got %t", tt.message, tt.args, got)
		}
	}
}
