package remediate

import (
	"strings"
	"testing"
	"time"
)

func noSpace(change map[string]string) map[string]string {
	return changed(change, map[string]string{status1: status(1, map[string]string{"errors": `["memberID:1 alarm:NOSPACE "]`})})
}

func sized(size, inUse string) map[string]string {
	return map[string]string{status1: status(1, map[string]string{"dbSize": size, "dbSizeInUse": inUse})}
}

// withoutQuota is NOSPACE on a version whose status has no quota, with cp-2's metrics hidden.
func withoutQuota() map[string]string {
	return changed(running("3.5.24"), map[string]string{
		status1:  status(1, map[string]string{"version": `"3.5.24"`, "errors": `["memberID:1 alarm:NOSPACE "]`}),
		scrape2f: "gap: out of scope: gRPC only", scrape2l: "gap: out of scope: gRPC only",
	})
}

func onOpenShift(configMap string) map[string]string {
	return map[string]string{
		"get kube:/apis/config.openshift.io": "{}",
		"get config:/etcd":                   `{"endpoints":["https://10.0.0.11:2379"],"credentials":true}`,
		"get kube:/api/v1/namespaces/openshift-etcd-operator/configmaps/etcd-disable-defrag": configMap,
	}
}

func TestWhenAPlanIsRefused(t *testing.T) {
	const leftover = `apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {namespace: kube-system, name: cloud-controller-manager}
spec: {holderIdentity: cp-1_x, leaseDurationSeconds: 15, renewTime: "2025-01-10T03:04:03.000000Z"}`
	limit := Duration(10 * time.Second)
	for _, tt := range []struct {
		name    string
		recipe  *Recipe
		o       Options
		change  map[string]string
		refusal string // empty if a plan is wanted
	}{
		{"a large file with little in use", &Defrag, Options{MaxStall: limit}, sized("2600000000", "108000000"), ""},
		{"a disk that was slow last time", &Defrag, Options{MaxStall: limit, DefragRate: 100 / 1e9}, nil, "about 31s"},
		{"a long pause beside a leader", &Defrag, Options{}, sized("6000000000", "2000000000"), "renew deadline of kube-scheduler"},
		{"the same, allowed", &Defrag, Options{MaxStall: 3 * limit}, sized("6000000000", "2000000000"), ""},
		{"a leftover Lease", &Defrag, Options{}, map[string]string{theLeases: leftover}, ""},
		{"OpenShift defragments too", &Defrag, Options{}, onOpenShift("gap: absent: not found"), "operator defragments too"},
		{"OpenShift's is disabled", &Defrag, Options{}, onOpenShift("{}"), ""},
		{"a quota that cannot be verified", &NoSpace, Options{NoSnapshot: true}, withoutQuota(), "quota is not known"},
		{"a stated quota", &NoSpace, Options{NoSnapshot: true, Quota: 2 << 30}, withoutQuota(), ""},
		{"pruning Events under NOSPACE", &EventsPrune, Options{}, noSpace(oldEvents()), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			switch p, err := make3(t, tt.recipe, tt.o, tt.change); {
			case tt.refusal == "" && (err != nil || len(p.Steps) == 0):
				t.Errorf("got no steps: %v", err)
			case tt.refusal != "" && (err == nil || !strings.Contains(err.Error(), tt.refusal)):
				t.Errorf("got %v, want %q", err, tt.refusal)
			}
		})
	}
}

func TestManualCommandConnectsAsTheRunDid(t *testing.T) {
	const defrag = "etcdctl defrag --command-timeout=600s --endpoints="
	for access, want := range map[string]string{
		`{"origin":"named","endpoints":["http://10.0.0.11:2379"]}`:                              defrag + "http://10.0.0.12:2379",
		`{"origin":"named","endpoints":["https://10.0.0.11:2379"],"etcdctl":["--key=/my key"]}`: defrag + "https://10.0.0.12:2379 '--key=/my key'",
		`{"origin":"cluster"}`: "kubectl -n kube-system exec etcd-cp-2 -- " + defrag + "https://10.0.0.12:2379" +
			" --cacert=" + kubeadmPKI + "ca.crt --cert=" + kubeadmPKI + "server.crt --key=" + kubeadmPKI + "server.key",
	} {
		p, err := make3(t, &Defrag, Options{}, map[string]string{"get config:/etcd": access})
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Steps[0].Manual; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestDefragRateIsTheSlowestMeasured(t *testing.T) {
	var records []Record
	for i, m := range []struct{ inUse, seconds float64 }{{1 << 30, 8}, {1 << 30, 4}, {1 << 20, 60}} {
		records = append(records,
			Record{Event: Began, Step: i + 1, Kind: Defragment, Before: map[string]float64{"inUse": m.inUse}},
			Record{Event: Acted, Step: i + 1, Kind: Defragment, Seconds: m.seconds})
	}
	if got := DefragRate(records) * (1 << 30); got != 8 {
		t.Errorf("got %vs per GiB, want 8s", got)
	}
}
