package allowlist_test

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

func TestAnAddonKeepsItsSettingsAndNoCredential(t *testing.T) {
	got := string(allowlist.Metadata([]byte(`{"metadata":{"name":"coredns","namespace":"kube-system"},"binaryData":{"a":"hunter2"},"data":{
		"Corefile":". {\n # hunter2\n cache 30 # hunter2\n etcd hunter2 {\n  credentials root hunter2\n }\n}\nother { etcd hunter2 }",
		"kubeconfig.conf":"users:\n- name: a\n  user: {token: hunter2}\n  password: hunter2\n  client-key-data: |\n    hunter2\n", "other":"hunter2"}}`)))
	if strings.Contains(got, "hunter2") || !strings.Contains(got, `. {\n cache 30 \n etcd {\n  credentials\n }\n}\n`) {
		t.Errorf("got %s", got)
	}
	if again := string(allowlist.Metadata([]byte(got))); again != got {
		t.Errorf("a replay reads %s\nwant %s", again, got)
	}
}
