package host

import (
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed signing_key_changed.md
var signingKeyChangedDoc string

// SigningKeyChanged checks that the API server can verify the service account tokens of this node's pods.
var SigningKeyChanged = &checks.Check{
	ID:        "host-signing-key-changed",
	Component: collectors.Host,
	Title:     "the API server can verify the service account tokens of this node's pods",
	Doc:       signingKeyChangedDoc,
	Observes:  condition.SigningKeyChanged,
	Needs:     []collectors.Any{host.Nodes, host.Tokens, host.Peers, host.Named},
	Remedies: []checks.Remedy{
		{
			Title:   "compare the key with other control-plane nodes and backups",
			Command: `ls -l {file} && sha256sum {file}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:  "restore the old sa.key and sa.pub, or append the old public key to sa.pub",
			Unless: "the key was rotated on purpose",
			Risk:   checks.Disruptive,
			Where:  effect.Node,
		},
		{
			Title:   "restart the API server and the controller manager, which read the key at startup",
			Cost:    effect.Cost{Restarts: "kube-apiserver and kube-controller-manager", NamesRestart: true},
			Command: `{restart kube-controller-manager} && {restart kube-apiserver}`, // without the API server, it may exit first
			Risk:    checks.Disruptive,
			Then:    true,
		},
		{
			Title:   "recreate the system pods, which gives them new tokens; pods in other namespaces are not recreated",
			Cost:    effect.Cost{Restarts: "workloads in kube-system"},
			Command: `kubectl -n kube-system rollout restart daemonset,deployment`,
			Risk:    checks.Disruptive,
			If:      "the old key is lost or retired",
		},
	},
	Run: signingKeyChanged,
}

func signingKeyChanged(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.APIServer)
	keys, gap := checks.One(p, host.Tokens)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	total, rejected := 0, 0
	for id, pods := range keys.Pods {
		total += pods
		if !slices.Contains(keys.Trusted, id) {
			rejected += pods
		}
	}
	if total == 0 {
		p.Nothing(t, "no pod on this node has a service account token")
		return
	}
	if rejected == 0 {
		p.OK(t, "the tokens of %s are signed by a trusted key", checks.Count(total, "pod"))
		return
	}
	status, kind, impact := checks.Critical, condition.SigningKeyChanged, "the pods' requests get 401 Unauthorized"
	// Process start times are derived from a boot time in whole seconds.
	if ps := n.Of(host.APIServer); len(ps) > 0 && keys.Modified.Sub(ps[0].Started) > time.Second {
		status, kind, impact = checks.Warning, condition.Hazard, "the tokens will be rejected once the API server restarts"
	}
	v := p.Judge(t, status, "the service account signing key changed, so %s does not match the tokens of %d of %s on this node",
		keys.File, rejected, checks.Count(total, "pod")).WithEffect("%s", impact).
		Note(checks.NoteTime, "the key was modified %s ago", checks.Span(p.Now().Sub(keys.Modified))).
		Saw(host.Tokens, "trusted keys", checks.List(keys.Trusted, 3), "", "").
		Saw(host.Tokens, "keys of tokens", checks.List(slices.Sorted(maps.Keys(keys.Pods)), 3), "", "").
		Observes(kind).With(condition.Role, string(host.APIServer)).With(condition.File, keys.File)
	// If only the public key was replaced, new tokens are rejected too, and a restart stops the pods that still work.
	files, _ := checks.One(p, host.Named)
	private, _ := files.Of(host.APIServer, "service-account-signing-key-file")
	if rejected == total && private.Modified.Sub(keys.Modified).Abs() > time.Minute {
		return
	}
	// With other API servers, new tokens would be signed by a key that only some of them trust.
	if peers, gap := checks.One(p, host.Peers); gap == nil && len(peers) == 0 && n.UsesLocalEtcd() && status == checks.Critical {
		v.Remedy(checks.Remedy{
			Title:   "recreate the system pods, which gives them new tokens; other pods get new tokens within an hour, but token Secrets are never renewed",
			Cost:    effect.Cost{Restarts: "workloads in kube-system"},
			Command: `kubectl -n kube-system rollout restart daemonset,deployment`,
			Risk:    checks.Disruptive,
		})
	}
}
