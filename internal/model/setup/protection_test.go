package setup

import (
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
)

func TestProtectionLost(t *testing.T) {
	for change, want := range map[Change]Protection{
		{Setting: "--audit-policy-file", From: "/etc/audit.yaml"}:                                                "audit logging",
		{Setting: "--audit-policy-file", From: "/etc/adit.yaml", To: "/etc/audit.yaml"}:                          "",
		{Setting: "--audit-policy-file", To: "/etc/audit.yaml"}:                                                  "",
		{Setting: "--encryption-provider-config", From: "/etc/enc.yaml", To: Empty}:                              "encryption at rest",
		{Setting: "--enable-admission-plugins", From: "NodeRestriction,AlwaysPullImages", To: "NodeRestriction"}: "admission by AlwaysPullImages",
		{Setting: "--disable-admission-plugins", To: "PodSecurity"}:                                              "admission by PodSecurity",
		{Setting: "--disable-admission-plugins", From: "PodSecurity"}:                                            "",
		{Setting: "--tls-min-version", From: "VersionTLS13", To: "VersionTLS12"}:                                 "the minimum TLS version",
		{Setting: "--tls-min-version", From: "VersionTLS12", To: "VersionTLS13"}:                                 "",
		{Setting: "--anonymous-auth", From: "false"}:                                                             "the rejection of anonymous requests",
		{Setting: "--anonymous-auth", From: "true"}:                                                              "",
		{Setting: "--request-timeout", From: "1ms"}:                                                              "",
	} {
		if got := ProtectionLost(c.APIServer, change); got != want {
			t.Errorf("%+v: got %q, want %q", change, got, want)
		}
	}
}

func TestIsDowngrade(t *testing.T) {
	for images, want := range map[[2]string]bool{
		{"kube-apiserver:v1.34.10", "kube-apiserver:v1.34.9"}: true,
		{"kube-apiserver:v1.34.9", "kube-apiserver:v1.34.10"}: false,
		{"mirror:5000/etcd:3.6.5-0", "etcd:3.5.21-0"}:         true,
		{"coredns:v1.12.1", "coredns:v1.12.1"}:                false,
		{"coredns:latest", "coredns:v1.12.1"}:                 false,
	} {
		if got := IsDowngrade(images[0], images[1]); got != want {
			t.Errorf("%v: got %v, want %v", images, got, want)
		}
	}
}
