package repair

import "testing"

func TestAFlagIsCorrectedToOneOfItsRelease(t *testing.T) {
	const notify = "watch-progress-notify-interval"
	for _, tc := range []struct{ component, tag, flag, want string }{
		{"etcd", "3.7.0-0", "experimental-" + notify, "replace --experimental-" + notify + " with --" + notify},
		{"etcd", "3.5.24-0", notify, "replace --" + notify + " with --experimental-" + notify},
		{"etcd", "3.5.0-0", "experimental-compact-hash-check-time", "remove --experimental-compact-hash-check-time"},
		{"etcd", "3.4.13-0", "experimental-compact-hash-check-enabled", "remove --experimental-compact-hash-check-enabled"},
		{"etcd", "3.6.5-0", "experimental-max-learners", "correct --experimental-max-learners to --max-learners"},
		{"etcd", "3.6.5-0", "peer-crt-file", "correct --peer-crt-file to --peer-cert-file"}, // and not --peer-crl-file
		{"etcd", "3.6.5-0", "unsafe-no-fsnc", "remove --unsafe-no-fsnc"},
		{"etcd", "3.6.5-0", "force-new-clustr", "remove --force-new-clustr"},
		{"kube-apiserver", "v1.34.3", "goaway-chanse", "correct --goaway-chanse to --goaway-chance"},
		{"kube-apiserver", "v1.32.3", "cloud-providr", "correct --cloud-providr to --cloud-provider"},
		{"kube-apiserver", "v1.34.3", "cloud-providr", "remove --cloud-providr"},
		{"kube-controller-manager", "v1.34.3", "experimental-cluster-signing-duration", "correct --experimental-cluster-signing-duration to --cluster-signing-duration"},
	} {
		p := faultyPod{pod: pod{component: tc.component, name: tc.component, image: tc.component + ":" + tc.tag, flags: map[string]string{tc.flag: "1"}}}
		if got := p.unknownFlag(tc.flag).Title; got != tc.want {
			t.Errorf("%s: got %q, want %q", p.image, got, tc.want)
		}
	}
}

func TestACorrectionThatLeadsToOtherDataIsADecision(t *testing.T) {
	for component, flag := range map[string]string{"kube-apiserver": "etcd-prefx", "etcd": "initial-cluster-tokn"} {
		p := faultyPod{pod: pod{component: component, name: component, flags: map[string]string{flag: "x"}}}
		if r := p.unknownFlag(flag); r.If == "" || (r.Action == nil) != (component == "etcd") {
			t.Errorf("%s: got %+v, want a condition, and a manual edit only for etcd", flag, r)
		}
	}
}
