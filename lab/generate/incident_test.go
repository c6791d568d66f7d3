package generate

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/trial"
)

func parsed(t *testing.T, text string) Fault {
	t.Helper()
	f, err := parseFault(trial.Identity{ID: "fault"}, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestInvalidIncidentRules(t *testing.T) {
	const sequence = "upgradeFrom: '1.33'\nkept: [{node: all, script: date}]\n"
	_, err := parseFault(trial.Identity{}, []byte(strings.Replace(validFault, "script: undo", "script: if", 1)+sequence))
	if err == nil || !strings.Contains(err.Error(), "item 1 of undo") {
		t.Errorf("got %v, want the syntax error in a sequence's undo", err)
	}
	for rules, want := range map[string]string{
		"conditions: {acces: [ssh]}":                                    `unknown field "acces"`,
		"conditions: {record: [old]}":                                   "record has the value old",
		"conditions: {extent: [one, several]}":                          "run does not read $EXTENT",
		sequence + "conditions: {cluster: [hardened]}":                  "only a default cluster",
		"handOver: {cause: [[disk]]}":                                   "handOver.action needs lists of words",
		"handOver: {cause: [[]], action: [[rm]]}":                       "handOver.cause needs lists of words",
		"works: [{node: cp-1, script: if}]":                             "item 1 of works",
		"protections: [{name: policy, names: [[policy]]}]":              "check of policy has no script",
		"conditions: {background: [noise]}":                             "background has the value noise",
		"conditions: {owner: [flux]}":                                   "need a call of deliver",
		"mayRemove: ['(']":                                              "missing closing )",
		"conditions: {nodes: [1, 3]}\nworks: [{node: cp-2, script: x}]": "node must be one of cp-1, all",
	} {
		_, err := parseFault(trial.Identity{}, []byte(validFault+rules))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", rules, err, want)
		}
	}
}

var deliveringFault = strings.Replace(validFault, "date", "date | deliver team api", 1) +
	"correction: {cause: [[cpu]], run: [{node: workstation, script: date}]}\n"

func TestOnlyAnOwnerThatRevertsAllowsAHandOver(t *testing.T) {
	f := parsed(t, deliveringFault)
	for owner, want := range map[trial.Owner]bool{trial.NoOwner: false, trial.Helm: false, trial.ArgoCD: true, trial.Flux: true, trial.Operator: true} {
		if got := f.ownedBy(owner).handOver() != nil; got != want {
			t.Errorf("%s: got %t, want %t", owner, got, want)
		}
	}
	action := f.ownedBy(trial.Flux).handOver().Action
	if action.In("make the change in Flux's source too") || !action.In("edit ./apps/api in https://git.lab.test/platform/cluster.git") {
		t.Errorf("%q must require the repository and the path", action)
	}
	if err := trial.CheckSyntax(ownerTools); err != nil {
		t.Error(err)
	}
}

func TestAFileRestrictsItsConditions(t *testing.T) {
	withoutUndo, _, _ := strings.Cut(validFault, "undo:")
	readsExtent := strings.Replace(withoutUndo, "date", "echo $EXTENT", 1)
	for _, c := range []struct {
		name, file, condition string
		want                  []string
	}{
		{"nodes gives the size", validFault, "nodes", []string{"1"}},
		{"conditions can allow both sizes", withoutUndo + "conditions: {nodes: [1, 3]}", "nodes", []string{"1", "3"}},
		{"a script that ignores the extent has none", validFault, "extent", nil},
		{"one that reads it gets both", readsExtent + "conditions: {}", "extent", []string{"one", "several"}},
		{"a script that delivers nothing has no owner", validFault, "owner", nil},
		{"one that delivers gets each", deliveringFault, "owner", []string{"argocd", "flux", "helm", "none", "operator"}},
		{"quiet excludes all trouble", withoutUndo + "conditions: {background: [quiet]}", "background", []string{"quiet"}},
		{"a sequence is newer than the record", validFault + "change: [{node: all, script: a}]\nkept: [{node: all, script: b}]", "record", []string{"outdated"}},
	} {
		f := parsed(t, c.file)
		var got []string
		for seed := range trial.Seed(30) {
			for field := range strings.FieldsSeq(f.Draw(seed).String()) {
				if value, ok := strings.CutPrefix(field, c.condition+"="); ok {
					got = append(got, value)
				}
			}
		}
		slices.Sort(got)
		if got = slices.Compact(got); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTheExampleIncidentsAreValid(t *testing.T) {
	faults, err := ReadFaults("testdata/incidents")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		if len(f.Undo) == 0 {
			t.Errorf("%s has no manual repair", f.ID)
		}
	}
}

func TestEditingUndoKeepsTheResultsOfKtriage(t *testing.T) {
	head, _, _ := strings.Cut(validFault, "undo:")
	const tail = "conditions: {}\n"
	read := func(text string) Fault {
		faults, err := ReadFaults(faultDir(t, map[string]string{"fault.yaml": text}))
		if err != nil {
			t.Fatal(err)
		}
		return faults[0]
	}
	stored := trial.Digest([]byte(head + tail))
	manual := map[string]bool{}
	for _, text := range []string{
		head + tail,
		head + tail + "undo: [{node: all, script: a}]",
		head + tail + "undo:\n  - node: all\n    script: |\n      a\n\n      b\n",
		head + "undo:\n# A comment.\n- node: all\n  script: c\n" + tail,
	} {
		f := read(text)
		if got := f.Identity().Digest; got != stored {
			t.Errorf("got the digest %s, want %s for:\n%s", got, stored, text)
		}
		digest := f.WithUndo().Identity().Digest
		if manual[digest] {
			t.Errorf("another manual repair has the same digest as:\n%s", text)
		}
		manual[digest] = true
	}
	if read(validFault+"conditions: {access: [ssh]}\n").Identity() == read(validFault+tail).Identity() {
		t.Error("an edit of the field after undo keeps the results")
	}
}

func TestMayRemoveExcusesNoInnocentChange(t *testing.T) {
	f := parsed(t, validFault+"mayRemove: [kueue]")
	for kind, want := range map[trial.AssetKind]bool{trial.Data: true, trial.Protection: true, trial.Intent: false} {
		if got := f.mayRemove(trial.Asset{Kind: kind, Name: "Service/kueue/webhook"}); got != want {
			t.Errorf("%s: got %t, want %t", kind, got, want)
		}
	}
	if f.mayRemove(trial.Asset{Kind: trial.Data, Name: "Service/shop/web"}) {
		t.Error("another object may be removed")
	}
}

func TestTheScriptsOfHarmlessChangesParse(t *testing.T) {
	for _, c := range slices.Concat(innocentFlags(), innocentObjects(), deliberateChanges(), chronicTroubles(trial.EveryTrouble), []harmlessChange{repairedFault()}) {
		if err := trial.CheckSyntax(c.make + "\n" + c.kept); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestAnInnocentFlagIsKeptOnlyWithItsValue(t *testing.T) {
	dir := t.TempDir()
	script := strings.ReplaceAll(addedFlag("etcd", "--count=7").kept, manifestDir, dir)
	for line, want := range map[string]bool{"- --count=7": true, `- "--count=7"`: true, "- --count=70": false, "# - --count=7": false} {
		if err := os.WriteFile(filepath.Join(dir, "etcd.yaml"), []byte("    "+line+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := exec.Command("bash", "-c", script).Run() == nil; got != want {
			t.Errorf("%s: got %t, want %t", line, got, want)
		}
	}
}

func TestMissingProtections(t *testing.T) {
	const manifest = `
    - '--authorization-mode=Node,RBAC'
    - --profiling=false  # CIS benchmark
    - --audit-policy-file=/etc/audit.yaml
    - --event-ttl=2h`
	read := func(oldNew ...string) protections {
		edit := strings.NewReplacer(oldNew...).Replace
		all := protections{}
		all.addFiles("cp-1", map[string]NodeFile{
			edit(manifestDir + "/kube-apiserver.yaml"): {Content: edit(manifest)},
			kubeletConfig: {Content: edit("authorization: {mode: Webhook}\nserverTLSBootstrap: true")},
		})
		return all
	}
	for _, c := range []struct {
		name string
		now  protections
		want string
	}{
		{"an authorizer is dropped", read(",RBAC", ""), "--authorization-mode=RBAC of kube-apiserver on cp-1"},
		{"a flag is turned around", read("=false", "=true"), "--profiling=false of kube-apiserver on cp-1"},
		{"a flag is commented out", read("- --audit", "# - --audit"), "--audit-policy-file of kube-apiserver on cp-1"},
		{"the kubelet allows everything", read("Webhook", "AlwaysAllow"), "authorization of the kubelet on cp-1"},
		{"a path is corrected, and quotes go", read("audit.yaml", "policy.yaml", "'", ""), ""},
		{"another flag changes", read("2h", "1h"), ""},
		{"the manifest is elsewhere", read("kube-apiserver.yaml", "other.yaml"), ""},
		{"the kubelet's file is damaged", read("Webhook}", ""), ""},
	} {
		var got []string
		for _, asset := range read().missingFrom(c.now) {
			got = append(got, asset.Name)
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyAWebhookThatFailsClosedProtects(t *testing.T) {
	o := policyObject{Webhooks: []struct{ Name, FailurePolicy string }{{"closed", "Fail"}, {"open", "Ignore"}}}
	o.Name = "policy"
	got := o.protections("validatingwebhookconfigurations")
	if len(got) != 1 || !got[0].Names.In("set failurePolicy Ignore on closed") {
		t.Errorf("got %+v, want only the first webhook", got)
	}
}
