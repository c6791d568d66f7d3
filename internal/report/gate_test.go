package report_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
)

// A scene is a report on the cases of several checks, read as one cluster.
type scene struct {
	name   string
	cases  []string // scripts below checks/; a later one overrides an earlier one
	edit   *strings.Replacer
	run    []checks.ID
	extra  *checks.Check
	about  checks.ID // the problem to read
	want   []string
	forbid []string
}

const bases = "checktest/testdata/"

// observed is a check that reports one condition of etcd on cp-1.
func observed(k condition.Kind, marks []string, rs ...checks.Remedy) *checks.Check {
	return &checks.Check{ID: "observed", Component: collectors.Etcd, Observes: k, Remedies: rs, Run: func(p *checks.Pass) {
		p.Critical(collectors.Target{Component: collectors.Etcd, Name: "cp-1", Node: "cp-1"}, "%s", k).Mark(marks...)
	}}
}

func TestAdviceFollowsTheEvidence(t *testing.T) {
	const (
		lost        = "host/testdata/host-etcd-no-leader/lost"
		drift       = "topology/testdata/ha-flag-drift/weighty"
		keys        = "certificates/testdata/sa-signing-key-mismatch/"
		third       = "--advertise-address=10.0.0.13"
		nobodyLeads = "etcd/testdata/etcd-no-leader/nobody_has_one"
		plugin      = "--enable-admission-plugins=NodeRestriction,PodSecurity"
	)
	oddFlag := func(flag string) *strings.Replacer { return strings.NewReplacer(plugin, flag) }
	regenerate := checks.Remedy{Title: "regenerate", Command: "{kubeadm-manifest {component}}", Risk: checks.Dangerous}
	stop := checks.Remedy{Title: "stop the holder", Risk: checks.Disruptive, Effect: effect.StopListener}
	for _, s := range []scene{
		{
			name: "renewing the scheduler's certificate restarts an API server that works", run: []checks.ID{"cert-files-expiring"},
			cases: []string{bases + "kubeadm3", "certificates/testdata/cert-files-expiring/expired"}, want: []string{"this restarts the node's API server"},
		},
		{
			name: "renewing the API server's does not", run: []checks.ID{"cert-files-expiring"},
			cases: []string{bases + "kubeadm3", "certificates/testdata/cert-files-expiring/expired"}, edit: strings.NewReplacer("scheduler.conf", "pki/apiserver.crt"),
			want: []string{"kubeadm certs renew all"}, forbid: []string{"this restarts"},
		},
		{
			name: "a clean kernel log may have been overwritten", cases: []string{bases + "node"}, run: []checks.ID{"host-disk-errors"}, about: "observed",
			extra: observed(condition.DiskFailing, nil, checks.Remedy{Title: "remount", Risk: checks.Disruptive, When: effect.DiskSound}),
			want:  []string{"since the node booted, remount"},
		},
		{
			name: "a member that sees no majority looks at the others first", cases: []string{bases + "node", lost},
			run: []checks.ID{"host-etcd-no-leader"}, want: []string{"can count on only 1", "doctor --ssh"}, forbid: []string{"restore-runbook"},
		},
		{
			name: "it is isolated if the others have a leader", cases: []string{bases + "kubeadm3", bases + "node", lost},
			run:  []checks.ID{"host-etcd-no-leader", "etcd-quorum-lost"},
			want: []string{"is isolated", "has a leader", "-connect 10.0.0.2:2380"}, forbid: []string{"restore", "can count on only 1"},
		},
		{
			name: "members that respond but elect no leader have no quorum", cases: []string{bases + "kubeadm3", bases + "etcdmetrics3", nobodyLeads},
			edit: strings.NewReplacer("[+]etcd ok\n", "", "range?key=health --\n", "range?key=other --\n"),
			run:  []checks.ID{"etcd-no-leader", "etcd-quorum-lost"}, about: "observed",
			extra: observed(condition.DataCorrupt, nil,
				checks.Remedy{Title: "rebuild", Command: "{replace-member}", Risk: checks.Safe},
				checks.Remedy{Title: "restore", Command: "{restore-runbook}", Risk: checks.Safe}),
			want:   []string{"etcd is running on cp-2 and cp-3", "etcd has no quorum"},
			forbid: []string{"restore-runbook", "etcd-member-replace", "has quorum"},
		},
		{
			name: "an OIDC issuer is added with its other flags", cases: []string{bases + "kubeadm3", drift},
			edit: oddFlag("--oidc-issuer-url=https://a.example"), run: []checks.ID{"ha-flag-drift"},
			want: []string{"add --oidc-issuer-url on cp-1 and cp-3 with the value that cp-2 has", "other --oidc-* flags in the same edit"},
		},
		{
			name: "two OIDC issuers do not fit into the flag", cases: []string{bases + "kubeadm3", drift},
			edit: strings.NewReplacer(plugin, "--oidc-issuer-url=https://a.example", third, "--oidc-issuer-url=https://b.example"),
			run:  []checks.ID{"ha-flag-drift"}, want: []string{"find out the value"}, forbid: []string{"vi "},
		},
		{
			name: "flags that exclude each other are not combined", cases: []string{bases + "kubeadm3", drift},
			edit: strings.NewReplacer(plugin, "--oidc-issuer-url=https://a.example", third, "--authentication-config=/etc/authn.yaml"),
			run:  []checks.ID{"ha-flag-drift"}, want: []string{"do not add --oidc-issuer-url on cp-3"}, forbid: []string{"vi "},
		},
		{
			name: "an audience does not displace the default", cases: []string{bases + "kubeadm3", drift},
			edit: oddFlag("--api-audiences=vault"), run: []checks.ID{"ha-flag-drift"}, want: []string{"list each --service-account-issuer too"},
		},
		{
			name: "issuers differ even if each is its server's own address", cases: []string{bases + "kubeadm3", drift},
			edit: strings.NewReplacer(plugin, "--secure-port=6443", "--advertise-address=", "--service-account-issuer=https://"),
			run:  []checks.ID{"ha-flag-drift"}, want: []string{"extend --service-account-issuer", "do not remove an entry"},
		},
		{
			name: "a path is matched together with its file", cases: []string{bases + "kubeadm3", drift},
			edit: strings.NewReplacer(plugin, "--authorization-config=/etc/authz.yaml", third, "--authorization-config=/etc/authz.yaml"),
			run:  []checks.ID{"ha-flag-drift"}, want: []string{"make --authorization-config on cp-1 match cp-2 and cp-3; also copy the file"},
		},
		{
			name:  "encryption on one server is added to the others",
			cases: []string{bases + "kubeadm3", drift}, edit: oddFlag("--encryption-provider-config=/etc/enc.yaml"),
			run: []checks.ID{"ha-flag-drift"}, forbid: []string{"kubeadm", "match"},
			want: []string{"add --encryption-provider-config on cp-1 and cp-3 with the value that cp-2 has, one node at a time", "do not remove the flag from cp-2", "has the identity provider"},
		},
		{
			name: "an etcd prefix is neither dropped nor spread", cases: []string{bases + "kubeadm3", drift}, edit: oddFlag("--etcd-prefix=/old"),
			run: []checks.ID{"ha-flag-drift"}, want: []string{"set on cp-2 but not on cp-1 and cp-3", "find out the value"}, forbid: []string{"vi "},
		},
		{
			name: "another flag follows the majority", cases: []string{bases + "kubeadm3", drift},
			run: []checks.ID{"ha-flag-drift"}, want: []string{"make --enable-admission-plugins on cp-2 match cp-1 and cp-3"},
		},
		{
			name: "without a majority nothing is guessed", cases: []string{bases + "kubeadm3", drift},
			edit: strings.NewReplacer("--advertise-address=10.0.0.13", "--enable-admission-plugins=AlwaysPullImages"),
			run:  []checks.ID{"ha-flag-drift"}, want: []string{"before you change an instance, because none has a majority"}, forbid: []string{"vi "},
		},
		{
			name: "a key pair goes from the majority to the odd node", cases: []string{bases + "kubeadm3", keys + "none"},
			run:  []checks.ID{"sa-signing-key-mismatch"},
			want: []string{"the keys of cp-3 differ", "scp -3 -p cp-1:/etc/kubernetes/pki/sa.key cp-1:/etc/kubernetes/pki/sa.pub cp-3:/etc/kubernetes/pki"},
		},
		{
			name: "a key that one server trusts besides is not overwritten", cases: []string{bases + "kubeadm3", keys + "some"},
			run: []checks.ID{"sa-signing-key-mismatch"}, want: []string{"on cp-1 and cp-3,", "public keys of cp-2"}, forbid: []string{"scp"},
		},
		{
			name: "nor is it beside a server that shares none", cases: []string{bases + "kubeadm3", keys + "one_has_more"},
			run: []checks.ID{"sa-signing-key-mismatch"}, want: []string{"ssh cp-3 "}, forbid: []string{"ssh 10.0.0.15", "repeat"},
		},
		{
			name: "servers that do not respond count against a majority", cases: []string{bases + "kubeadm3", keys + "two_of_five"},
			run: []checks.ID{"sa-signing-key-mismatch"}, want: []string{"no majority"}, forbid: []string{"scp"},
		},
		{
			name: "three keys have no original", cases: []string{bases + "kubeadm3", keys + "no_majority"},
			run: []checks.ID{"sa-signing-key-mismatch"}, want: []string{"no majority"}, forbid: []string{"scp"},
		},
		{
			name:  "a manifest is not regenerated without the encryption that others have",
			cases: []string{bases + "kubeadm3", drift}, edit: oddFlag("--encryption-provider-config=/etc/enc.yaml"),
			extra: observed(condition.ManifestInvalid, []string{"component=kube-apiserver"}, regenerate),
			want:  []string{"cp-2 has --encryption-provider-config", "copy the manifest"}, forbid: []string{"init phase"},
		},
		{
			name:  "the scheduler's manifest does not depend on it",
			cases: []string{bases + "kubeadm3", drift}, edit: oddFlag("--encryption-provider-config=/etc/enc.yaml"),
			extra: observed(condition.ManifestInvalid, []string{"component=kube-scheduler"}, regenerate),
			want:  []string{"init phase control-plane scheduler"},
		},
		{
			name: "etcd is not bootstrapped beside other members", cases: []string{bases + "kubeadm3"},
			extra: observed(condition.ManifestInvalid, nil, regenerate),
			want:  []string{"--initial-cluster-state=existing"}, forbid: []string{"init phase"},
		},
		{
			name: "the API server that holds a port is left running", cases: []string{bases + "node"}, run: []checks.ID{"host-port-taken"},
			extra: observed(condition.PortInUse, []string{"port=6443"}, stop),
			want:  []string{"the port's holder, kube-apiserver", "leave the listener running"}, forbid: []string{stop.Title},
		},
		{
			name: "and so is a k3s agent", cases: []string{bases + "node"}, run: []checks.ID{"host-port-taken"},
			edit: strings.NewReplacer(`"kube-apiserver"`, `"k3s-agent"`), about: "observed",
			extra: observed(condition.PortInUse, []string{"port=6443"}, stop), want: []string{"the port's holder, k3s-agent"}, forbid: []string{stop.Title},
		},
		{
			name: "another holder may be stopped", cases: []string{bases + "node"}, run: []checks.ID{"host-port-taken"},
			extra: observed(condition.PortInUse, []string{"port=8080"}, stop), want: []string{stop.Title},
		},
		{
			name: "a member is not rebuilt on a full disk", cases: []string{bases + "kubeadm3"},
			extra: observed(condition.DiskFull, nil, checks.Remedy{Title: "rebuild", Command: "{replace-member}", Risk: checks.Disruptive}),
			want:  []string{"its replacement cannot start"}, forbid: []string{"etcd-member-replace"},
		},
		{
			name: "but it is if only its data is corrupt", cases: []string{bases + "kubeadm3"},
			extra: observed(condition.DataCorrupt, nil, checks.Remedy{Title: "rebuild", Command: "{replace-member}", Risk: checks.Disruptive}),
			want:  []string{"etcd-member-replace"},
		},
		{
			name: "without a client certificate, a recipe goes through etcd's pods", cases: []string{bases + "kubeadm3", bases + "etcdnocert"},
			run: []checks.ID{"etcd-nospace-alarm", "etcd-member-unreachable"}, about: "observed",
			extra: observed(condition.MemberUnstarted, nil, checks.Remedy{Title: "remove", Command: "{ktriage fix etcd-member-remove --members cp-3}", Risk: checks.Disruptive}),
			want:  []string{"--members cp-3 --etcd-via exec"},
		},
		{
			name: "a recipe with nothing to do is left out", cases: []string{bases + "kubeadm3", bases + "etcdmetrics3"},
			run: []checks.ID{"etcd-nospace-alarm", "etcd-member-unreachable"}, about: "observed",
			extra: observed(condition.DataCorrupt, nil, checks.Remedy{Title: "recover", Command: "{ktriage fix etcd-nospace}", Risk: checks.Disruptive}),
			want:  []string{"NOSPACE is not raised"}, forbid: []string{"{recover"},
		},
		{
			name: "an unfinished recovery freezes the manifests", cases: []string{bases + "kubeadm3", drift}, run: []checks.ID{"ha-flag-drift"},
			extra: observed(condition.RecoveryUnfinished, nil), about: "ha-flag-drift",
			want: []string{"an etcd recovery is unfinished"}, forbid: []string{"vi "},
		},
		{
			name:   "two leaders come first, and their members are counted apart",
			cases:  []string{bases + "kubeadm3", bases + "etcdmetrics3", bases + "etcdnocert", "etcd/testdata/etcd-split-brain/two_leaders"},
			run:    []checks.ID{"etcd-member-unreachable", "etcd-quorum-fragile", "etcd-split-brain"},
			want:   []string{"--etcd-endpoints 10.0.0.13:2379 --members cp-3", "on cp-3, stop etcd member cp-3, and rejoin it to the cluster that you keep; you lose", "2 of 3 voters", "on cp-3, restart kube-apiserver"},
			forbid: []string{"remove", "member list"},
		},
	} {
		t.Run(s.name, func(t *testing.T) {
			got := s.problem(t)
			for _, want := range s.want {
				if !strings.Contains(got, want) {
					t.Errorf("no %q in:\n%s", want, got)
				}
			}
			for _, forbidden := range s.forbid {
				if strings.Contains(got, forbidden) {
					t.Errorf("%q in:\n%s", forbidden, got)
				}
			}
		})
	}
}

// collect returns the facts of the scene, and its checks.
func (s scene) collect(t *testing.T) (*collectors.Snapshot, []*checks.Check) {
	var archives []*txtar.Archive
	for _, name := range s.cases {
		a, err := txtar.ParseFile(filepath.Join("../../checks", name+".txtar"))
		if err != nil {
			t.Fatal(err)
		}
		if s.edit != nil {
			a = txtar.Parse([]byte(s.edit.Replace(string(txtar.Format(a)))))
		}
		archives = append(archives, a)
	}
	cs := slices.DeleteFunc(suite.All(), func(c *checks.Check) bool { return !slices.Contains(s.run, c.ID) })
	if s.extra != nil {
		cs = append(cs, s.extra)
	}
	now, window := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), 10*time.Second // as the cases assume
	source := capture.NewScript(now, window, archives...)
	return collectors.Collect(t.Context(), source, now, window, collectors.Options{}, append(checks.Facts(cs), report.Facts...)...).Snapshot, cs
}

// problem returns the text of the problem that the scene is about, by default the first.
func (s scene) problem(t *testing.T) string {
	snap, cs := s.collect(t)
	r := judge.Judge{}.Sample(judge.Result{Snapshot: snap, Findings: checks.Run(snap, cs)})
	for _, p := range report.New(report.Run{Snapshot: snap, Checks: cs, Findings: r.Findings, Diagnosis: r.Diagnosis}).Problems {
		if s.about == "" || p.Check == s.about {
			return fmt.Sprintln(p.Summary, p.Because, p.Steps(), p.Symptoms)
		}
	}
	t.Fatal("no such problem")
	return ""
}
