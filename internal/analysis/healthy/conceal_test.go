package healthy

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/redact"
)

func TestARecordKeepsOnlyValuesThatAreKnownToBeSafe(t *testing.T) {
	const cri = `plugins."io.containerd.grpc.v1.cri".`
	for _, test := range []struct{ aspect, name, value string }{
		{"flags", "--etcd-servers", "https://login.example/tulip"},
		{"flags", "--oidc-issuer-url", "https://login.example?k=tulip"},
		{"flags and variables", "--licence", "tulip"},
		{"flags", "--manifest-url-header", "X-Team:tulip"},
		{"configuration", "staticPodURLHeader.name", "[tulip]"},
		{"configuration", "tenant", "tulip"},
		{"unit", "X-Tenant", "tulip"},
		{"unit", "HTTPS_PROXY", "http://proxy.example/tulip"},
		{"runtime configuration", cri + "tenant", "tulip"},
		{"runtime configuration", cri + `registry.mirrors."docker.io".endpoint`, "[https://mirror.example/tulip]"},
		{"CNI configuration", "plugins[0].tenant", "tulip"},

		{"flags", "--v", "2"},
		{"flags", "--mistyped", "true"},
		{"runtime configuration", cri + "new_timeout", "1m30s"},
		{"flags", "--request-timeout", "1m0s"},
		{"flags", "--etcd-servers", "https://10.0.0.1:2379,https://[fd00::1]:2379"},
		{"flags", "--etcd-servers-overrides", "/events#https://10.0.0.1:2379;https://10.0.0.2:2379"},
		{"flags", "--feature-gates", "A=true,B=false"},
		{"flags", "--tls-cipher-suites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"},
		{"configuration", "clusterDNS", "[10.96.0.10 10.96.0.11]"},
		{"configuration", "evictionHard.memory.available", "100Mi"},
		{"configuration", "containerRuntimeEndpoint", "unix:///run/containerd/containerd.sock"},
		{"unit", "ProtectSystem", "strict"},
		{"unit", "no_proxy", "10.0.0.0/8,.svc"},
		{"runtime configuration", cri + "sandbox_image", "registry.k8s.io/pause:3.10"},
		{"CNI configuration", "plugins[0].ipam.ranges[0][0].subnet", "10.244.0.0/24"},
		{"container", "image", "registry.k8s.io/etcd:3.6.4-0"},
	} {
		setup := Setup{Parts: []Part{{Kind: "kubelet", Name: "cp-1", Aspect: test.aspect, Values: map[string]string{test.name: test.value}}}}
		earlier := &Record{Version: Version, Setup: setup} // as an earlier release has stored it
		stored := storeAndRead(t, earlier)
		got := stored.Setup.Parts[0].Values[test.name]
		if isSecret := strings.Contains(test.value, "tulip"); isSecret && !concealed().MatchString(got) {
			t.Errorf("%s: got %q, want a digest", test.name, got)
		} else if !isSecret && got != test.value {
			t.Errorf("%s: got %q, want %q", test.name, got, test.value)
		}
		if again := storeAndRead(t, stored).Setup.Parts[0].Values[test.name]; again != got {
			t.Errorf("%s: %q became %q when it was stored again", test.name, got, again)
		}
		if changes := append(stored.Compare(setup), earlier.Compare(stored.Setup)...); len(changes) > 0 {
			t.Errorf("%s: got %v, want no change", test.name, changes)
		}
	}
}

func storeAndRead(t *testing.T, r *Record) *Record {
	t.Helper()
	b, err := json.Marshal(redact.Value(r))
	if err == nil {
		r, err = Decode([]byte(redact.Text(string(b))))
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAChangeOfAConcealedValueIsSeen(t *testing.T) {
	with := func(value string) Setup {
		return Setup{Parts: []Part{{Kind: "kubelet", Name: "cp-1", Aspect: "flags", Values: map[string]string{"--licence": value}}}}
	}
	changes := storeAndRead(t, &Record{Version: Version, Setup: with("tulip-1")}).Compare(with("tulip-2"))
	if len(changes) != 1 || strings.Contains(changes[0].Summary, "tulip") {
		t.Errorf("got %v, want one change without its values", changes)
	}
}

func TestAStoredDigestEqualsItsValue(t *testing.T) {
	const url = "https://id.example.com/realms/staff"
	if !IsSame(digestOf(url), url) || IsSame(digestOf(url), url+"2") {
		t.Error("a record with the digest of an issuer's URL must equal that URL, and no other")
	}
}
