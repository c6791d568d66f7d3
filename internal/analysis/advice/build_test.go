package advice

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

var workstation = command.Place{
	Away: true, Target: collectors.Target{Node: "cp-2"}, ControlPlane: []string{"cp-1", "cp-2"},
	Connection: command.Connection{
		Kube: []command.Flag{{Name: "context", Value: "prod"}}, Subcommands: func() map[string][]string {
			return map[string][]string{"certs": {"context"}}
		},
	},
}

func on(d cluster.Distribution) command.Place {
	return command.Place{Away: true, Target: collectors.Target{Node: "cp-2"}, Kind: cluster.Identity{Distribution: d}}
}

func build(t *testing.T, at command.Place, r checks.Remedy) Step {
	t.Helper()
	s, ok := Build(at, r)
	if !ok {
		t.Fatalf("%+v does not apply", r)
	}
	return s
}

func manifestEdit(node string, c edit.Change) checks.Remedy {
	return checks.Remedy{
		Title: "edit", Action: &edit.File{Kind: edit.Manifest, Name: "kube-apiserver", Changes: []edit.Change{c}}, On: node,
		Risk: checks.Disruptive, Effect: effect.EditManifest, Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
}

var removeFlag = edit.Change{Op: edit.RemoveFlag, Name: "x"}

func TestStepsSayWhereTheyRun(t *testing.T) {
	look := func(command string, where effect.Place) checks.Remedy {
		return checks.Remedy{Title: "look", Command: command, Where: where, Risk: checks.ReadOnly}
	}
	viaAddress, node := workstation, command.Place{Target: collectors.Target{Node: "cp-2"}}
	viaAddress.Logins = map[string]string{"cp-2": "ops@192.0.2.2"}
	const fix = "ktriage fix manifest kube-apiserver --remove-flag x"
	for _, tc := range []struct {
		at             command.Place
		remedy         checks.Remedy
		title, command string
		onNode, manual bool
	}{
		{workstation, look("{kubelet-status}", ""), "on cp-2, look", "systemctl status kubelet --no-pager", true, false},
		{workstation, look("{ktriage certs}", effect.Node), "on cp-2, look", "ktriage certs", true, false},
		{workstation, look("kubectl get pods | wc", ""), "look", "kubectl --context prod get pods | wc", false, false},
		{workstation, look("df", effect.EachEtcdNode), "on each etcd node, look", "df", true, true},
		{workstation, look("df", effect.EachControlPlaneNode), "on cp-1 and cp-2, look", "df", true, true},
		{command.Place{}, look("df", effect.Node), "on the affected node, look", "df", true, true},
		{on(cluster.Talos), look("{kubelet-log}", effect.Node), "look", "talosctl -n cp-2 logs kubelet", false, false},
		{node, manifestEdit("cp-2", removeFlag), "on cp-2, edit", fix, true, false},
		{node, manifestEdit("cp-1,cp-2", removeFlag), "on cp-1 and cp-2, one at a time, edit", fix + " --ssh=cp-1,cp-2", false, false},
		{workstation, manifestEdit("cp-2", removeFlag), "on cp-2, edit", fix + " --ssh=cp-2", false, false},
		{viaAddress, manifestEdit("cp-2", removeFlag), "on cp-2, edit", fix + " --ssh=ops@192.0.2.2", false, false},
		{workstation, manifestEdit("cp-1,-oProxyCommand=x", removeFlag), "on the affected node, edit", fix, true, true},
	} {
		s := build(t, tc.at, tc.remedy)
		if s.Title() != tc.title || s.Line.Text != tc.command || s.Place.OnNode() != tc.onNode || s.Manual() != tc.manual {
			t.Errorf("got %q, %q, on a node %t, manual %t; want %q, %q, %t, %t",
				s.Title(), s.Line.Text, s.Place.OnNode(), s.Manual(), tc.title, tc.command, tc.onNode, tc.manual)
		}
	}
}

func TestTalosGetsNoShellCommand(t *testing.T) {
	s := build(t, on(cluster.Talos), checks.Remedy{Title: "look", Command: "df", Risk: checks.ReadOnly, Where: effect.Node})
	if s.Title() != "on cp-2, look" || s.Line.Text != "" {
		t.Errorf("got %+v", s)
	}
	if s, ok := Build(on(cluster.Talos), checks.Remedy{Title: "look", Command: "{ktriage certs}", Risk: checks.ReadOnly, Where: effect.Node}); ok {
		t.Errorf("got %+v", s)
	}
}

func TestOnlyAReversibleAndConfinedChangeNeedsNoDecision(t *testing.T) {
	for name, tc := range map[string]struct {
		change   func(*checks.Remedy)
		decision bool
		says     string
	}{
		"reversible and confined": {func(*checks.Remedy) {}, false, "repair"},
		"its title is no reason":  {func(r *checks.Remedy) { r.Title = "if only, unless, then" }, false, "if only"},
		"no cost declared":        {func(r *checks.Remedy) { r.Cost = effect.Cost{} }, true, "repair"},
		"irreversible":            {func(r *checks.Remedy) { r.Cost.Undo = "" }, true, "repair"},
		"touches what works":      {func(r *checks.Remedy) { r.Cost.Confined = false }, true, "repair"},
		"restarts what works":     {func(r *checks.Remedy) { r.Cost.Restarts = "2 replicas" }, true, "repair; this restarts 2 replicas"},
		"gives something up":      {func(r *checks.Remedy) { r.Cost.GivesUp = "port 443" }, true, "repair; you lose port 443"},
		"has a condition":         {func(r *checks.Remedy) { r.If, r.Unless = "a", "b" }, true, "if a, unless b, repair"},
		"has a placeholder":       {func(r *checks.Remedy) { r.Command += " {snapshot}" }, true, "(replace SNAPSHOT)"},
		"has no command":          {func(r *checks.Remedy) { r.Command = "" }, true, "repair"},
		"is dangerous":            {func(r *checks.Remedy) { r.Risk = checks.Dangerous }, true, "repair"},
		"would be reverted": {func(r *checks.Remedy) {
			r.Action = &edit.Object{Resource: "deployment", Name: "a", Owner: ownership.Owner{Tool: ownership.Helm, Source: "the chart's values"}}
		}, true, "managed by Helm"},
	} {
		r := checks.Remedy{Title: "repair", Command: "kubectl uncordon a", Risk: checks.Disruptive, Cost: effect.Harmless}
		tc.change(&r)
		if s := build(t, workstation, r); s.NeedsDecision() != tc.decision || !strings.Contains(s.Title(), tc.says) {
			t.Errorf("%s: got decision %t and %q", name, s.NeedsDecision(), s.Title())
		}
	}
}

func TestGeneratedFilesAreChangedAtTheirSource(t *testing.T) {
	limit := manifestEdit("cp-2", edit.Change{Op: edit.RemoveLimit, Name: "memory"})
	editor := checks.Remedy{Title: "edit", Command: "vi /a.yaml", Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest}
	for _, tc := range []struct {
		distribution    cluster.Distribution
		remedy          checks.Remedy
		source, command string
	}{
		{"rke2", limit, "/etc/rancher/rke2/config.yaml", "control-plane-resource-limits: kube-apiserver-memory"},
		{"rke2", manifestEdit("cp-2", removeFlag), "/etc/rancher/rke2/config.yaml", "kube-apiserver-arg: x"},
		{"kops", manifestEdit("cp-2", removeFlag), "cluster spec", "kops edit cluster"},
		{"kops", limit, "cluster spec", ""},
		{cluster.Talos, manifestEdit("cp-2", removeFlag), "machine configuration", "talosctl -n cp-2 edit machineconfig"},
		{cluster.OpenShift, editor, "operator.openshift.io", ""},
	} {
		s := build(t, on(tc.distribution), tc.remedy)
		if line := s.Line.Text; !strings.Contains(line, tc.command) || tc.command == "" && line != "" || len(s.Line.Calls) > 0 ||
			!strings.Contains(s.Title(), tc.source) || !s.NeedsDecision() {
			t.Errorf("%s: got %q, %q", tc.distribution, s.Title(), line)
		}
	}
}

func TestEtcdCommandsNeedAccessToEtcd(t *testing.T) {
	r := checks.Remedy{Action: command.Recipe(edit.EndNoSpace), Risk: checks.Disruptive, Cost: effect.Harmless}
	talos := on(cluster.Talos)
	if s := build(t, talos, r); !strings.Contains(s.Line.Text, "talosctl -n cp-2 etcd defrag && ") || s.Recipe != "" || !s.NeedsDecision() {
		t.Errorf("on Talos: got %+v", s)
	}
	talos.EtcdReached = true
	if s := build(t, talos, r); s.Line.Text != "ktriage fix etcd-nospace" || s.NeedsDecision() {
		t.Errorf("on Talos with a client certificate: got %+v", s)
	}
	for _, kind := range []cluster.Identity{{Distribution: cluster.EKS}, {Distribution: cluster.K3s, Embedded: true, SQL: true}} {
		if s, ok := Build(command.Place{Kind: kind}, r); ok {
			t.Errorf("on %s: got %q", kind.Distribution, s.Line.Text)
		}
	}
}

func TestActionsWithUnsafeTextAreWithheld(t *testing.T) {
	for _, c := range []edit.Change{
		{Op: edit.SetFlag, Name: "a", Value: "b\nc"},
		{Op: edit.SetFlag, Name: "etcd-servers", Value: "https://admin:s3cr3t-value@etcd.example:2379"},
	} {
		if s, ok := Build(workstation, manifestEdit("cp-2", c)); ok {
			t.Errorf("got %q", s.Line.Text)
		}
	}
	s := build(t, workstation, manifestEdit("cp-2", edit.Change{Op: edit.SetFlag, Name: "a", Value: "{node};id"}))
	if !strings.Contains(s.Line.Text, ` 'a={node};id' `) {
		t.Errorf("got %q", s.Line.Text)
	}
}

func TestCover(t *testing.T) {
	restart := func(node string) checks.Remedy {
		return checks.Remedy{Title: "start", Command: "{start-kubelet}", On: node, Risk: checks.Disruptive, Cost: effect.Harmless}
	}
	rebuild := func(node string) checks.Remedy {
		return checks.Remedy{Title: "rebuild", Action: command.ReplaceMember(), On: node, Risk: checks.Disruptive}
	}
	costly := restart("cp-2")
	costly.Cost.Restarts = "the API server"
	for _, tc := range []struct {
		first, second checks.Remedy
		want          string
	}{
		{restart("cp-2"), restart("cp-1"), "on cp-1 and cp-2, one at a time, start: systemctl start kubelet"},
		{
			manifestEdit("cp-1", removeFlag), manifestEdit("cp-2", removeFlag),
			"on cp-1 and cp-2, one at a time, edit: ktriage fix manifest kube-apiserver --remove-flag x --ssh=cp-1,cp-2",
		},
		{
			manifestEdit("cp-1", removeFlag), manifestEdit("cp-2", edit.Change{Op: edit.Untab}),
			"on cp-1, edit: ktriage fix manifest kube-apiserver --remove-flag x --ssh=cp-1\n" +
				"then on cp-2, edit: ktriage fix manifest kube-apiserver --untab --ssh=cp-2",
		},
		{restart("cp-1"), costly, "on cp-1 and cp-2, one at a time, start; this restarts the API server: systemctl start kubelet"},
		{rebuild("cp-1"), rebuild("cp-2"), "on cp-1, rebuild: ktriage fix etcd-member-replace"},
	} {
		var got []string
		first, second := Group([]Step{build(t, workstation, tc.first)}), Group([]Step{build(t, workstation, tc.second)})
		for _, s := range Flatten(Cover(workstation, first, second)) {
			got = append(got, s.Title()+": "+s.Line.Text)
		}
		if strings.Join(got, "\n") != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}

func TestNamedNodesReplaceTheirDescription(t *testing.T) {
	r := checks.Remedy{Title: "on the node of each failed member, look", Command: "df", Where: effect.Described, Risk: checks.ReadOnly}
	for nodes, want := range map[string]string{
		"":               r.Title,
		"cp-2":           "on cp-2, look",
		"cp-2,cp-3":      "on cp-2 and cp-3, look",
		"cp-1,cp-2,cp-3": "on cp-1, cp-2 and cp-3, look",
	} {
		at := workstation
		at.Known = map[string]string{AffectedNodes: nodes}
		if got := build(t, at, r).Title(); got != want {
			t.Errorf("nodes %q: got %q, want %q", nodes, got, want)
		}
	}
}

func TestEachCostHasAClause(t *testing.T) {
	s := Step{What: "edit", Cost: effect.Cost{Restarts: "2 replicas", GivesUp: "the host port"}}
	if got, want := s.Title(), "edit; this restarts 2 replicas; you lose the host port"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyThisNodeHasThePlugin(t *testing.T) {
	at := command.Place{Target: collectors.Target{Node: "cp-1"}, Connection: command.Connection{Plugin: true}}
	for node, want := range map[string]string{"cp-1": "kubectl ktriage doctor --node", "cp-2": "ktriage doctor --node"} {
		step, _ := Build(at, checks.Remedy{Title: "check the node", Command: "ktriage doctor --node", Risk: checks.ReadOnly, On: node})
		if step.Line.Text != want {
			t.Errorf("on %s: got %q, want %q", node, step.Line.Text, want)
		}
	}
}
