package setup

import (
	"reflect"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestSuspectSurvivesItsFinding(t *testing.T) {
	want := Suspect{
		Setting: "Role a=b", Serves: []c.Kind{c.ReadsFail, c.WritesFail}, Needed: true, Original: true, Edit: Added,
		At: time.Unix(1e9, 0), Words: [][]string{{"user x", "pods"}, {"y"}},
	}
	if got, ok := SuspectOf(checks.Finding(*want.Mark(&checks.Verdict{}))); !ok || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestHasWord(t *testing.T) {
	for text, want := range map[string]bool{
		"--cert-file": true, "bad (--cert-file=x)": true, "--cert-files and --cert-file.": true,
		"--peer--cert-file": false, "--cert-file-2": false, "": false,
	} {
		if HasWord(text, "--cert-file") != want {
			t.Errorf("%q: want %t", text, want)
		}
	}
}

func TestServes(t *testing.T) {
	for _, tt := range []struct {
		program c.Program
		setting string
		serves  []c.Kind
		needed  bool
	}{
		{c.APIServer, "--kubelet-client-key", []c.Kind{c.ReachKubeletsFails}, true},
		{c.APIServer, "kubelet-timeout", []c.Kind{c.ReachKubeletsFails}, false},
		{c.Kubelet, "clusterDNS", []c.Kind{c.ClusterDNSFails}, true},
		{c.Scheduler, "client-ca-file", nil, false},
	} {
		if serves, needed := Serves(tt.program, tt.setting); !reflect.DeepEqual(serves, tt.serves) || needed != tt.needed {
			t.Errorf("%s of %s: got %v, %t", tt.setting, tt.program, serves, needed)
		}
	}
}

func TestUnresolvedDNS(t *testing.T) {
	d := DNS{Domain: "cluster.local", Addresses: []string{"10.96.0.10"}, Services: "fd00::/108,10.96.0.0/12"}
	for _, tt := range []struct {
		setting, value string
		broken         bool
	}{
		{"clusterDNS", "[10.96.0.10 8.8.8.8]", false}, {"clusterDNS", "[169.254.20.10]", false}, {"clusterDNS", "[10.96.0.53]", true}, {"clusterDNS", "", true},
		{"clusterDomain", "cluster.local.", false}, {"clusterDomain", "", true}, {"clusterDomain", "k8s.example", true}, {"maxPods", "", false},
	} {
		if why := d.Unresolved(tt.setting, tt.value, nil); (why != "") != tt.broken {
			t.Errorf("%s=%s: got %q", tt.setting, tt.value, why)
		}
		if why := (DNS{}).Unresolved(tt.setting, tt.value, nil); why != "" {
			t.Errorf("%s=%s, and DNS was not seen to work: got %q", tt.setting, tt.value, why)
		}
	}
}

func TestTableIsConsistent(t *testing.T) {
	for i := range Table() {
		row := &Table()[i]
		if (row.To >= ServerPair || row.To == Bind) && len(row.Names()) != 2 {
			t.Errorf("%s %q: want two names", row.Program, row.names)
		}
		for _, name := range row.Names() {
			if got, _ := Lookup(row.Program, name); got != row {
				t.Errorf("%s %s: hidden by the row %q", row.Program, name, got.names)
			}
		}
		for _, ca := range row.VerifiedBy {
			if got, _ := Lookup(ca.Program, ca.Setting); got.To != ClientCA && got.To != ServerCA {
				t.Errorf("%s %q: %v is no CA", row.Program, row.names, ca)
			}
		}
	}
}
