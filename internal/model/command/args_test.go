package command_test

import (
	"reflect"
	"testing"

	"github.com/ktriage/ktriage/internal/model/command"
)

func TestParseArgsReadsOnlyPlainRunsOfKtriage(t *testing.T) {
	for line, want := range map[string][]command.Args{
		"ktriage fix etcd-defrag":                     {{"fix", "etcd-defrag"}},
		"kubectl ktriage fix object 'a[b]' --set=x=1": {{"fix", "object", "a[b]", "--set=x=1"}},
		"ktriage fix a && ktriage fix b":              {{"fix", "a"}, {"fix", "b"}},
		"ktriage fix a || ktriage fix b":              nil,
		"ktriage fix a; ktriage fix b":                nil,
		"ktriage fix a && kubectl get pods":           nil,
		"ktriage fix a | tee log":                     nil,
		"ktriage fix a >log":                          nil,
		"ktriage fix $NAME":                           nil,
		"ktriage fix $(id)":                           nil,
		"ktriage fix *":                               nil,
		"KUBECONFIG=other ktriage fix a":              nil,
		"sudo ktriage fix a":                          nil,
		"ktriage fix 'a":                              nil,
		"":                                            nil,
	} {
		if got := command.ParseArgs(line); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestArgsSurviveTheirPrintedForm(t *testing.T) {
	want := command.Args{"fix", "", "it's", "''", "a && ktriage fix b", "$(id)", `"\`, "=x", "é*", "#"}
	if got := command.ParseArgs(want.String()); len(got) != 1 || !reflect.DeepEqual(got[0], want) {
		t.Errorf("%s: got %q", want, got)
	}
}

func TestConnectionIsStrippedAndAddedAgain(t *testing.T) {
	connection := command.Connection{
		Kube:        []command.Flag{{Name: "context", Value: "my prod"}, {Name: "insecure-skip-tls-verify", Value: "true"}},
		Plugin:      true,
		Subcommands: map[string][]string{"fix": nil, "fix object": {"context", "insecure-skip-tls-verify"}},
	}
	bare := command.Args{"fix", "object", "node/a", "--delete"}
	connected := bare.With("--context", "my prod", "--insecure-skip-tls-verify=true")
	if got := connection.Add(bare); !reflect.DeepEqual(got, connected) {
		t.Errorf("added: got %q", got)
	}
	if got := connection.Strip(connected); !reflect.DeepEqual(got, bare) {
		t.Errorf("stripped: got %q", got)
	}
	own := bare.With("--context", "other")
	if got := connection.Strip(own); !reflect.DeepEqual(got, own) {
		t.Errorf("a step's own flag was stripped: got %q", got)
	}
}

func TestRouteBeyondWhatIsAllowed(t *testing.T) {
	routeOf := func(flags string) command.Route { return command.ParseArgs("ktriage fix " + flags)[0].Route() }
	for _, c := range []struct{ needed, allowed, want string }{
		{"", "", ""},
		{"--ssh=a,b", "", "--ssh=a,b"},
		{"--ssh=a,b", "--ssh=a", "--ssh=b"},
		{"--ssh=a,b", "--ssh", ""},
		{"--ssh", "--ssh=a", "--ssh"},
		{"--ssh=a --etcd-via exec", "--ssh=a", "--etcd-via exec"},
		{"--etcd-via exec", "--etcd-via=exec", ""},
	} {
		if got := routeOf(c.needed).Beyond(routeOf(c.allowed)); !reflect.DeepEqual(got, routeOf(c.want)) {
			t.Errorf("%q beyond %q: got %q, want %q", c.needed, c.allowed, got.Flags(), c.want)
		}
	}
}
