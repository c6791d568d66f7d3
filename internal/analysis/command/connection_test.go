package command_test

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/command"
)

var prod = command.Connection{
	Kube: []command.Flag{{Name: "context", Value: "my prod"}},
	Etcd: []command.Flag{{Name: "etcd-endpoints", Value: "https://a:2379"}},
	Subcommands: func() map[string][]string {
		return map[string][]string{
			"explain": nil, "etcd": nil, "doctor": {"context"}, "etcd status": {"context", "etcd-endpoints"},
		}
	},
}

// testInsertions takes texts in which «» enclose what must be inserted.
func testInsertions(t *testing.T, bind func(string) string, cases ...string) {
	t.Helper()
	without := strings.NewReplacer("«context»", "", "«etcd»", "", "«endpoints»", "")
	with := strings.NewReplacer("«context»", " --context 'my prod'",
		"«etcd»", " --etcd-endpoints https://a:2379", "«endpoints»", " --endpoints https://a:2379")
	for _, c := range cases {
		want := with.Replace(c)
		for _, in := range []string{without.Replace(c), want} {
			if got := bind(in); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	}
}

func TestCommandsCarryTheConnection(t *testing.T) {
	testInsertions(t, prod.Command,
		"kubectl«context» get x -o json | kubectl«context» replace -f -",
		`kubectl«context» describe node "$(kubectl«context» get pod x)" # kubectl get y`,
		"kubectl«context» api-resources | xargs -n1 kubectl«context» get",
		"for i in 1 2; do kubectl«context» get lease; done",
		"kubectl«context» exec etcd-a -- etcdctl --context x member list",
		"kubectl«context» logs <pod>",
		"etcdctl«endpoints» alarm disarm && etcdctl defrag --endpoints=https://b:2379",
		"ktriage etcd status --hash«context»«etcd»; ktriage doctor«context» > out",
		"kubectl ktriage doctor«context»",
		"ktriage explain x; ktriage doctor --node; ktriage doctor --from x",
		"grep kubectl log; echo 'kubectl get pods'; kubectl --kubeconfig other get nodes",
	)
}

func TestHintsCarryTheConnection(t *testing.T) {
	testInsertions(t, prod.Text,
		"grant it: kubectl«context» create role x",
		"see ktriage doctor«context»; or `ktriage etcd status«context»«etcd» --hash`",
		"run ktriage doctor«context», then etcdctl«endpoints» member list",
		"ktriage cannot tell whether kubectl works: kubectl config get-contexts",
		"on the node: ktriage doctor --node.",
	)
}

func TestNamedEtcdIsNotReachedThroughAPod(t *testing.T) {
	got, _ := command.Place{Connection: prod, Etcd: "etcd-cp-1"}.Write("{etcdctl} member list")
	if want := "etcdctl --endpoints https://a:2379 member list"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPluginIsCalledThroughKubectl(t *testing.T) {
	got := command.Connection{Plugin: true}.Command("ktriage certs; kubectl ktriage certs")
	if want := "kubectl ktriage certs; kubectl ktriage certs"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestClientsCarryTheCurrentContext(t *testing.T) {
	current := command.Connection{Context: "my prod", Subcommands: prod.Subcommands}
	testInsertions(t, current.Command,
		"kubectl«context» -n shop get x -o json | xargs kubectl«context» delete",
		"flux«context» resume kustomization apps; cmctl«context» renew -n shop web; oc«context» get co",
		"sudo kubectl get nodes; KUBECONFIG=other kubectl get nodes; ssh cp-1 kubectl get nodes; k3s kubectl get nodes",
		"kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes; kubectl --context=other get nodes",
		"kubectl cnpg status db; kubectl config get-contexts; kubectl ktriage doctor; ktriage doctor",
	)
	testInsertions(t, current.Text, "see kubectl«context» get namespaces, or sudo kubectl get nodes")

	named := command.Connection{Context: "prod", Kube: []command.Flag{{Name: "kubeconfig", Value: "/k"}, {Name: "user", Value: "ops"}}}
	if got, want := named.Command("helm history web"), "helm --kubeconfig /k --kube-context prod history web"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
