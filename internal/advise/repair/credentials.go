package repair

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
)

// Credentials returns the remedy that carries out a plan. replicas are the other nodes that the plan was made with.
// It returns false if there is none, or if the checks' own kubeadm certs renew does as well.
func Credentials(p pki.Plan, replicas []string) (checks.Remedy, bool) {
	r := checks.Remedy{
		Title: credentialsTitle(p), On: p.Node.Name, Where: effect.Node, Risk: checks.Disruptive,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	if slices.ContainsFunc(p.Issues, func(i pki.Issue) bool { return i.Kind == pki.NotYetValid }) {
		r.Unless = "the clock of " + p.Node.Name + " is behind"
	}
	if len(p.PutBack) > 0 {
		r.Unless = "the CA is being rotated on purpose"
	}
	if p.FinishesRotation() {
		r.Title = "finish the rotation of etcd's CA: " + r.Title
		r.Unless = "the new CA was created by mistake"
	}
	replacesCA := len(p.PutBack) > 0 || p.FinishesRotation()
	var restarted []string
	for _, i := range p.Issues {
		if needsRestart := !i.Reloads && len(p.Node.Of(i.Reader)) > 0; needsRestart && !slices.Contains(restarted, string(i.Reader)) {
			restarted = append(restarted, string(i.Reader))
		}
	}
	if r.Cost.Restarts = checks.List(restarted, 4); replacesCA {
		r.Cost.Restarts = "the components that read the CA"
	}
	if !p.Node.IsComplete {
		r.Title += "; this capture lacks some of the node's files, so let ktriage read them and print the command"
		r.Action = &command.Template{Action: new(edit.TakeBack)}
		return r, slices.ContainsFunc(p.Issues, func(i pki.Issue) bool { return i.Kind != pki.Expired })
	}
	action := p.Edit()
	action.Revert.Replicas, action.SingleMember = replicas, replacesCA // a member with a wrong CA serves nobody
	r.Action = action
	return r, !p.IsEmpty()
}

// Renewal returns one remedy for the plans of several nodes, if ktriage fix credentials --renew does just what each of them
// does. That command says what it is for, and does not repeat the diagnosis for each node.
func Renewal(plans []*pki.Plan) (checks.Remedy, bool) {
	var nodes []string
	var r checks.Remedy
	for _, p := range plans {
		if p == nil || !isRenewal(p) {
			return r, false
		}
		if own, _ := Credentials(*p, nil); len(own.Cost.Restarts) >= len(r.Cost.Restarts) {
			r = own
		}
		nodes = append(nodes, p.Node.Name)
	}
	slices.Sort(nodes)
	r.Title = "renew the expired certificates and kubeconfigs"
	r.Action = &edit.File{Kind: edit.Credentials, Changes: []edit.Change{{Op: edit.Renew}}}
	r.On = strings.Join(nodes, ",")
	return r, len(nodes) > 0
}

func isRenewal(p *pki.Plan) bool {
	if !p.Node.IsComplete || len(p.Issues) == 0 || len(p.PutBack) > 0 || p.FinishesRotation() {
		return false
	}
	renewal, err := p.Node.PlanRenewal()
	isRenewed := func(planned, renewed pki.Issue) bool {
		return planned.Kind == pki.Expired && planned.Path == renewed.Path
	}
	return err == nil && slices.EqualFunc(p.Issues, renewal.Issues, isRenewed)
}

// SignByCluster returns the remedy for the expired certificates of workers. There is no login if ktriage runs on the only one.
func SignByCluster(nodes, logins []string) checks.Remedy {
	renewal := &command.Template{Action: new(edit.KubeletRenewal)}
	if len(logins) > 0 {
		renewal.Route = command.OverSSH(logins...)
	}
	r := checks.Remedy{
		Title:  "have the cluster sign the certificate of the kubelet on " + nodes[0] + " again, and restart that kubelet",
		Action: renewal,
		Unless: "that kubelet's key may have leaked",
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal},
	}
	if len(nodes) > 1 {
		r.Title = "have the cluster sign the certificates of the kubelets on " + checks.List(nodes, 3) + " again, and restart those kubelets"
		r.Unless = "the key of one of those kubelets may have leaked"
	}
	return r
}

// RestoreCA returns the remedy for a CA that was changed, and whose earlier version was not found.
func RestoreCA(node string, a *pki.Authority) checks.Remedy {
	return checks.Remedy{
		Title: fmt.Sprintf("restore %s and %s from another control-plane node or a backup, "+
			"and restart the components that read them; "+
			"do not renew certificates before that, because the cluster would not trust them",
			a.Path, pki.KeyOf(a.Path)),
		On:    node,
		Where: effect.Node,
		Risk:  checks.Disruptive,
	}
}

// ChooseCA names the two ways out of a rotation. It has no command, because the files do not tell whether the new CA is meant.
func ChooseCA(node string, a *pki.Authority) checks.Remedy {
	names := func(files []string) string {
		var all []string
		for _, file := range files {
			all = append(all, path.Base(file))
		}
		return checks.List(all, 4)
	}
	return checks.Remedy{
		Title: fmt.Sprintf("finish or abandon the rotation of %s, whose new CA has signed %s; "+
			"to finish it, make every node and client trust that CA, then reissue %s; "+
			"to abandon it, restore the earlier CA and its key, then reissue what the new CA has signed",
			a.Path, names(a.Rotation.Done), names(a.Rotation.Pending)),
		On: node, Where: effect.Node, Risk: checks.Disruptive,
	}
}

func credentialsTitle(p pki.Plan) string {
	var parts, files []string
	for _, a := range p.PutBack {
		if a.CertFrom != "" {
			parts = append(parts, fmt.Sprintf("put back the earlier %s from %s", a.Path, a.CertFrom))
		}
		if a.KeyFrom != "" {
			parts = append(parts, fmt.Sprintf("put back %s from %s", pki.KeyOf(a.Path), a.KeyFrom))
		}
	}
	for _, i := range p.Issues {
		files = append(files, path.Base(i.Path))
	}
	switch {
	case len(files) == 1 && len(p.Issues[0].Request.Names) > 0:
		parts = append(parts, fmt.Sprintf("reissue %s for %s", p.Issues[0].Path, checks.List(notableNames(p.Issues[0].Request.Names), 5)))
	case len(files) == 1:
		parts = append(parts, fmt.Sprintf("reissue %s for %s", p.Issues[0].Path, p.Issues[0].Request.CommonName))
	case len(files) > 1:
		parts = append(parts, "reissue "+checks.List(files, 4))
	}
	return strings.Join(parts, ", and ")
}

// notableNames moves the names that every cluster has to the end, where a long list is cut.
func notableNames(names []string) []string {
	var own, usual []string
	for _, name := range names {
		if strings.HasPrefix(name+".", "kubernetes.") || slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, name) {
			usual = append(usual, name)
		} else {
			own = append(own, name)
		}
	}
	return append(own, usual...)
}

// TrustKeys returns the remedy that adds public keys to sa.pub. visited are all nodes that the plan was made with.
func TrustKeys(t pki.Trust, visited []string) checks.Remedy {
	var nodes, sources []string
	for _, n := range t.Nodes {
		nodes = append(nodes, n.Name)
	}
	for _, key := range t.Keys {
		sources = append(sources, strings.TrimPrefix(key.File, path.Dir(t.File)+"/")+" on "+key.Node)
	}
	action := t.Edit()
	action.Revert.Replicas = slices.DeleteFunc(slices.Clone(visited), func(name string) bool { return slices.Contains(nodes, name) })
	r := checks.Remedy{
		Title: fmt.Sprintf("add the public key of %s to %s, so that the API server accepts all tokens in use",
			checks.List(slices.Compact(sources), 3), t.File),
		On: strings.Join(nodes, ","), Where: effect.Node, Risk: checks.Disruptive, Action: action,
		Cost: effect.Cost{Undo: effect.Journal, Restarts: string(host.APIServer)},
	}
	if t.HasOldKey {
		r.Title += "; to allow that, add --" + edit.TrustOldKeysFlag + " to the command"
		r.Unless = "a key was replaced because it has leaked"
	}
	return r
}
