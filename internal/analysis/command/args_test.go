package command

import (
	"reflect"
	"testing"
)

func TestParseArgsReadsOnlyPlainRunsOfKtriage(t *testing.T) {
	for line, want := range map[string]Args{
		"ktriage fix etcd-defrag":                     {"fix", "etcd-defrag"},
		"kubectl ktriage fix object 'a[b]' --set=x=1": {"fix", "object", "a[b]", "--set=x=1"},
		"ktriage fix a && ktriage fix b":              nil,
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
		if got := parseArgs(line); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestArgsSurviveTheirPrintedForm(t *testing.T) {
	want := Args{"fix", "", "it's", "''", "a && ktriage fix b", "$(id)", `"\`, "=x", "é*", "#"}
	if got := parseArgs(want.String()); !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %q", want, got)
	}
}

func TestRouteBeyondWhatIsAllowed(t *testing.T) {
	routeOf := func(flags string) Route { return parseArgs("ktriage fix " + flags).Route() }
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
