package collectors

import "testing"

func TestAGapDescribesItsRequest(t *testing.T) {
	for url, want := range map[string]string{
		"kube:/api/v1/pods?limit=500": "/api/v1/pods",
		"kube://2/metrics":            "/metrics",
		"kube:/api/v1/namespaces/kube-system/pods/etcd-a/log?tailLines=6": "the log of pod kube-system/etcd-a",
		"apiserver://10.0.0.1:6443/readyz?verbose":                        "/readyz of kube-apiserver 10.0.0.1:6443",
		"pod+https://a@kube-system/kube-scheduler-a:10259/metrics":        "/metrics of pod kube-system/kube-scheduler-a:10259",
		"etcd://10.0.0.1:2379/maintenance/status":                         "/maintenance/status of etcd 10.0.0.1:2379",
		"etcd://10.0.0.1:2380/":                                           "etcd 10.0.0.1:2380",
		"tls://[fd00::1]:10250":                                           "the TLS certificate of [fd00::1]:10250",
		"dns://10.96.0.10:53/kubernetes.default?type=A":                   "the DNS query for kubernetes.default to 10.96.0.10:53",
		"https://example.com/a?b":                                         "https://example.com/a?b",
	} {
		stored := Gapf(Unreachable, "%s: no route to host", url).At(url)
		got := stored.inWords()
		if want += ": no route to host"; got.Detail != want || got.URL != url {
			t.Errorf("got %q for %s, want %q for %s", got.Detail, got.URL, want, url)
		}
		if stored.Detail != url+": no route to host" {
			t.Errorf("the stored gap became %q", stored.Detail)
		}
	}
}
