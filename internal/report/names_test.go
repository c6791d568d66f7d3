package report

import (
	"strconv"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestTargetsAreNamedForAReader(t *testing.T) {
	controllers := collectors.Target{Component: collectors.Controllers, Name: "cp-2"}
	r := Report{Components: []ComponentStatus{{Instances: []Instance{{Target: controllers}}}}}
	for printed, want := range map[string]string{
		"etcd/cp-2":                           "etcd on cp-2",
		"apiserver/10.0.0.1:6443":             "kube-apiserver 10.0.0.1:6443",
		"controllers/cp-2":                    "kube-controller-manager on cp-2",
		"controllers/kube-controller-manager": "kube-controller-manager",
		"controllers/some-namespace":          "controllers/some-namespace",
		"pods/shop/web-0":                     "Pod shop/web-0",
		"pods/kube-proxy":                     "pod kube-proxy",
		"webhooks/apiservice/v1.example.com":  "apiservice v1.example.com",
		"certificates/etcd":                   "etcd certificates",
		"certificates/etcd-peer/cp-3":         "the etcd-peer certificate at cp-3",
		"certificates/etc/pki/a.crt@cp-2":     "/etc/pki/a.crt on cp-2",
	} {
		var target collectors.Target
		if err := target.UnmarshalJSON([]byte(strconv.Quote(printed))); err != nil {
			t.Fatal(err)
		}
		if got := r.TargetName(target); got != want {
			t.Errorf("%s: got %q, want %q", printed, got, want)
		}
	}
}
