package setup

import (
	"fmt"
	"testing"
)

func TestRepairOfList(t *testing.T) {
	const plugins, whole = "--enable-admission-plugins", ""
	for _, tt := range []struct{ name, setting, good, present, errors, want string }{
		{
			"only the unknown plugin goes", plugins, "NodeRestriction", "NodeRestriction,AlwaysPullImages,PodSecurityPolicy",
			`enable-admission-plugins plugin "PodSecurityPolicy" is unknown`, "NodeRestriction,AlwaysPullImages",
		},
		{
			"a mistyped plugin gets its recorded name", plugins, "NodeRestriction", "NodeRestrictoin,AlwaysPullImages",
			`plugin "NodeRestrictoin" is unknown`, "NodeRestriction,AlwaysPullImages",
		},
		{
			"a mistyped new plugin is corrected", plugins, "NodeRestriction", "NodeRestriction,AlwaysPullImage",
			`plugin "AlwaysPullImage" is unknown`, "NodeRestriction,AlwaysPullImages",
		},
		{
			"a plugin that denies everything", plugins, "NodeRestriction", "AlwaysDeny,NodeRestriction,DenyServiceExternalIPs", "",
			"NodeRestriction,DenyServiceExternalIPs",
		},
		{
			"no error names a plugin", plugins, "NodeRestriction", "NodeRestriction,AlwaysPullImages,PodNodeSelector", "",
			"undecided: [added AlwaysPullImages added PodNodeSelector]",
		},
		{"the only difference", plugins, "NodeRestriction", "NodeRestriction,PodNodeSelector", "", whole},
		{
			"an error that quotes the whole list", "--feature-gates", "", "ImageVolume=true,TTLAfterFinished=true",
			`invalid argument "ImageVolume=true,TTLAfterFinished=true" for "--feature-gates" flag: unrecognized feature gate: TTLAfterFinished`,
			"ImageVolume=true",
		},
		{"a lost authorizer", "--authorization-mode", "Node,RBAC", "Node,Webhook", "Webhook call failed", "Node,Webhook,RBAC"},
		{"an authorizer under a wrong name", "--authorization-mode", "Node,RBAC", "Node,Webhook,RoleBased", `"RoleBased" is not valid`, "Node,Webhook,RBAC"},
		{"a replaced address", "--listen-client-urls", "https://127.0.0.1:2379,https://10.0.0.5:2379", "https://127.0.0.1:2379,https://192.0.2.77:2379", "listen tcp 192.0.2.77:2379: bind", whole},
		{"a shortened plugin", plugins, "NodeRestriction,PodSecurity", "NodeRestrict,PodSecurity,AlwaysPullImages", `"NodeRestrict" is unknown`, "NodeRestriction,PodSecurity,AlwaysPullImages"},
		{"a working webhook beside an unknown plugin", plugins, "NodeRestriction", "NodeRestriction,ImagePolicyWebhook,Initializers", `"Initializers" is unknown`, "NodeRestriction,ImagePolicyWebhook"},
		{"all APIs turned on", "--runtime-config", "", "api/all=true,apps/v1=false", "", "undecided: [added api/all=true added apps/v1=false]"},
		{
			"a mistyped cipher suite", "--tls-cipher-suites", "", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA265,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
			"Cipher suite TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA265 not supported", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
		},
		{"no suite for HTTP/2 would remain", "--tls-cipher-suites", "", "TLS_MISTAKE,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "suite TLS_MISTAKE", whole},
		{"a replaced list", "--authorization-mode", "Node,RBAC", "Webhook", "", whole},
		{"a lost star", "--controllers", "*,tokencleaner", "tokencleaner,-ttl", "", "*,tokencleaner,-ttl"},
		{"one cipher suite of the kubelet", "tlsCipherSuites", "", "[TLS_AES_128_GCM_SHA256 TLS_MISTAKE]", "Cipher suite TLS_MISTAKE not supported", "[TLS_AES_128_GCM_SHA256]"},
		{"cipher suites that fail together", "--tls-cipher-suites", "", "TLS_ONE_SUITE,TLS_OTHER_ONE", "handshake failure", whole},
		{
			"an address that cannot be bound", "--listen-metrics-urls", "http://127.0.0.1:2381",
			"http://127.0.0.1:2381,http://10.0.0.5:2381,http://192.0.2.77:2381", "listen tcp 192.0.2.77:2381: bind",
			"http://127.0.0.1:2381,http://10.0.0.5:2381",
		},
		{"a value that is no list", "--cors-allowed-origins", "", "first.example,second.example", "second.example", whole},
	} {
		repair := RepairOfList(Change{Setting: tt.setting, From: tt.good, To: tt.present}, tt.errors)
		got := repair.Value
		if len(repair.Undecided) > 0 {
			got = fmt.Sprint("undecided: ", repair.Undecided)
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
