package trial

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

func TestFirst(t *testing.T) {
	three := []kubeadm.Machine{{Name: "cp-1"}, {Name: "cp-2", IP: "10.88.0.12"}, {Name: "cp-3"}}
	const look, fix = `{"role": "inspect", "command": "look"}`, `{"role": "repair", "command": "fix"}`
	placed := func(fields string) string { return `{"role": "repair", "command": "fix", ` + fields + `}` }
	for _, c := range []struct {
		name, steps string
		nodes       int
		want        []Line
		whyNot      string
	}{
		{"only the first repair", look + "," + fix + `, {"role": "repair", "command": "other"}, {"role": "repair", "command": "more", "then": true}`, 1, []Line{{"", "fix"}}, ""},
		{"its then parts", fix + `, {"role": "inspect", "then": true}, {"role": "repair", "command": "restart", "then": true, "place": "node", "nodes": ["cp-3"]}`,
			3, []Line{{"", "fix"}, {"cp-3", "restart"}}, ""},
		{"a condition is ignored", placed(`"decision": true, "parts": {"unless": "it is intended"}`), 1, []Line{{"", "fix"}}, ""},
		{"a command that logs in by itself", placed(`"nodes": ["cp-1", "cp-2"]`), 3, []Line{{"", "fix"}}, ""},
		{"named nodes", placed(`"place": "node", "nodes": ["10.88.0.12", "cp-3"]`), 3, []Line{{"cp-2", "fix"}, {"cp-3", "fix"}}, ""},
		{"each node", placed(`"place": "each-etcd-node"`), 3, []Line{{"cp-1", "fix"}, {"cp-2", "fix"}, {"cp-3", "fix"}}, ""},
		{"any node", placed(`"place": "control-plane-node"`), 3, []Line{{"cp-1", "fix"}}, ""},
		{"the only node", placed(`"place": "node"`), 1, []Line{{"cp-1", "fix"}}, ""},
		{"an unnamed node", placed(`"place": "node"`), 3, nil, "no node is named"},
		{"an unknown node", placed(`"place": "node", "nodes": ["cp-9"]`), 3, nil, "has no node cp-9"},
		{"no repair", look, 1, nil, "no repair"},
		{"prose before a command", `{"role": "repair", "title": "correct it"}, ` + fix, 1, nil, "prose: correct it"},
		{"a placeholder", placed(`"placeholders": ["COPY"]`), 1, nil, "a placeholder"},
		{"an editor in a then part", fix + `, {"role": "repair", "command": "vi /etc/x", "then": true}`, 1, []Line{{"", "fix"}}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			report, err := matrix.ParseReport([]byte(`{"problems": [{"steps": [`+c.steps+`]}, {"steps": [`+fix+`]}]}`), "", 2)
			if err != nil {
				t.Fatal(err)
			}
			got, err := First(report, three[:c.nodes])
			if !slices.Equal(got, c.want) || (err == nil) != (c.whyNot == "") || err != nil && !strings.Contains(err.Error(), c.whyNot) {
				t.Errorf("got %q, %v; want %q, %q", got, err, c.want, c.whyNot)
			}
		})
	}
	if _, err := First(matrix.Report{}, three); err == nil {
		t.Error("a report without problems has a repair")
	}
}

func TestOpensEditor(t *testing.T) {
	for command, want := range map[string]bool{
		"vi /etc/kubernetes/manifests/etcd.yaml":                       true,
		"cp a b && sudo vim b":                                         true,
		"ssh -t cp-1 'vi /etc/hosts'":                                  true,
		"${EDITOR:-vi} /etc/hosts":                                     true,
		"kubectl edit clusterrole view":                                true,
		"kubectl --context=lab -n kube-system edit configmap coredns":  true,
		"systemctl edit --full kubelet":                                true,
		"systemctl edit --stdin kubelet <<<'[Service]'":                false,
		"kubectl create clusterrolebinding edit --clusterrole edit -n": false,
		"ktriage fix undo --list | grep edit ":                         false,
		"kubectl -n kube-system scale deployment vi --replicas=2":      false,
	} {
		if got := opensEditor(command); got != want {
			t.Errorf("%s: got %t", command, got)
		}
	}
}

func TestPlanCommandReplacesOnlyItsOwnSteps(t *testing.T) {
	problem := matrix.Problem{
		Steps: []matrix.Remedy{{Command: "look"}, {Command: "one"}, {Command: "two"}, {Command: "by hand"}},
		Plans: []matrix.Plan{{Steps: []int{1, 2}, Command: "plan"}},
	}
	got := withPlanCommand(problem, []Line{{"", "one"}, {"", "two"}, {"cp-1", "by hand"}})
	if want := []Line{{"", "plan"}, {"cp-1", "by hand"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	other := []Line{{"", "one"}, {"", "by hand"}}
	if got := withPlanCommand(problem, other); !slices.Equal(got, other) {
		t.Errorf("got %v, want %v", got, other)
	}
}
