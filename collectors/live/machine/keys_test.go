package machine

import (
	"encoding/json"
	"strings"
	"testing"

	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestKeysAreKnownByTheDigestOfTheirPublicHalf(t *testing.T) {
	chain, key, err := cert.GenerateSelfSignedCertKey("cp-1", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	other, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		t.Fatal(err)
	}
	files := sourceWith(t, map[string]string{
		defaultManifests + "/a.yaml": apiServerManifest(`--tls-cert-file=/in/a.crt, --tls-private-key-file=/in/a.key, --etcd-keyfile=/in/b.key,
    --kubelet-client-key=/in/text.key, --proxy-client-key-file=/in/tpm.key, --token-auth-file=/in/a.key`),
		"out/a.crt": string(chain), "out/a.key": string(key), "out/b.key": string(other), "out/text.key": "text",
		"out/tpm.key": "-----BEGIN TSS2 PRIVATE KEY-----\nYWJj\n-----END TSS2 PRIVATE KEY-----\n",
	}).files()
	keys := func(flag string) string { f, _ := files.Of(host.APIServer, flag); return f.Keys }
	own := keys("tls-private-key-file")
	if len(own) != 16 || !strings.HasPrefix(keys("tls-cert-file"), own+" ") || len(keys("etcd-keyfile")) != 16 || keys("etcd-keyfile") == own {
		t.Errorf("want the first certificate's digest for its key, and another for another key: %+v", files.Named)
	}
	if got := [...]string{keys("kubelet-client-key"), keys("proxy-client-key-file"), keys("token-auth-file")}; got != [...]string{host.NoKeys, "", ""} {
		t.Errorf("of text, an unknown kind of key and a flag that is no key: got %q", got)
	}
	if b, _ := json.Marshal(files); strings.Contains(string(b), strings.Split(string(key), "\n")[1]) {
		t.Error("the private key is kept")
	}
}
