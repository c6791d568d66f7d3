package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
)

//go:embed file_missing.md
var fileMissingDoc string

// FileMissing checks that every file named in a control-plane flag exists and is mounted.
var FileMissing = &checks.Check{
	ID:        "host-file-missing",
	Component: collectors.Host,
	Title:     "every file named in a control-plane flag exists and is mounted",
	Doc:       fileMissingDoc,
	Observes:  condition.FileMissing,
	Needs:     []collectors.Any{host.Nodes, host.Named, host.Ends},
	Remedies: []checks.Remedy{
		{Title: "list the directory", Command: `ls -la "$(dirname {file})"`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "correct the flag or the volumes in the manifest", Command: `vi {manifest}`, Risk: checks.Disruptive, Where: effect.Node, Effect: effect.EditManifest},
	},
	Run: fileMissing,
}

func fileMissing(p *checks.Pass) {
	files, ok := namedFiles(p)
	if !ok {
		return
	}
	byRole := map[host.Role][]host.File{}
	for _, f := range files.Named {
		if slices.Contains(host.Components, f.Role) {
			byRole[f.Role] = append(byRole[f.Role], f)
		}
	}
	if len(byRole) == 0 {
		p.Nothing(self(p), "no flag names a file")
	}
	for r, named := range byRole {
		checkFiles(p, r, named)
	}
}

func checkFiles(p *checks.Pass, r host.Role, named []host.File) {
	n, _ := checks.One(p, host.Nodes)
	ends, _ := checks.One(p, host.Ends)
	m, _ := n.Manifest(r)
	tail, _ := ends.Of(r)
	notFound, _ := tail.Says(lastwords.FileMissing)

	var bad []host.File
	var faults []string
	var unread *host.Missed
	for _, f := range named {
		unread = cmp.Or(unread, f.Unread)
		var fault string
		switch {
		case slices.ContainsFunc(bad, func(b host.File) bool { return b.Path == f.Path }):
		case f.Missing && f.Similar != "":
			fault = "does not exist; did you mean " + f.Similar + "?"
		case f.Missing:
			fault = "does not exist"
		case f.Directory:
			fault = "is a directory, not a file"
		case isStable(p, n, r): // an empty file may be valid, and an unmounted one may be in the image
		case f.Empty && (strings.HasSuffix(f.Flag, "kubeconfig") || isPEM(f.Path)):
			fault = "is empty"
		case f.Unmounted && strings.Contains(notFound, f.Path):
			fault = "exists on the node, but no volumeMount in " + m.Path + " covers it"
		}
		if fault != "" {
			bad, faults = append(bad, f), append(faults, fmt.Sprintf("%s (--%s) %s", f.Path, f.Flag, fault))
		}
	}
	switch t := roleTarget(p, r); {
	case len(bad) > 0:
		f := bad[0]
		v := p.Critical(t, "%s", checks.List(faults, 3)).Saw(host.Named, "missing", f.Path, "", "").
			With(condition.Role, string(r)).With(fileKey, f.Path).With(condition.MissingFile, f.Path).With(manifestKey, m.Path)
		if f.Unmounted && !f.Missing {
			v.Observes(condition.MountMissing)
		} else if f.Similar == "" {
			v.Remedy(recreate(f)...)
		}
	case unread != nil:
		p.Unknown(t, unread.Gap())
	default:
		p.OK(t, "found %s named in its flags", checks.Count(len(named), "file")).
			Saw(host.Named, "files", fmt.Sprint(len(named)), "", "")
	}
}

func isPEM(file string) bool {
	return slices.Contains([]string{".crt", ".key", ".pub", ".pem"}, path.Ext(file))
}

// recreate returns the remedy for a lost file of kubeadm's, if it is one.
func recreate(f host.File) []checks.Remedy {
	name := strings.TrimSuffix(strings.TrimPrefix(f.Path, "/etc/kubernetes/"), path.Ext(f.Path))
	phase := ""
	switch name {
	case "pki/ca", "pki/front-proxy-ca", "pki/etcd/ca", "pki/sa":
		return []checks.Remedy{{
			Title:   "copy it from another control-plane node or a backup; a regenerated one would not be trusted",
			Command: "scp -p {other-node}:{file} {file}",
			Risk:    checks.Disruptive,
		}}
	case "scheduler", "controller-manager":
		phase = "kubeconfig " + name
	case "pki/apiserver", "pki/apiserver-etcd-client", "pki/apiserver-kubelet-client", "pki/front-proxy-client",
		"pki/etcd/server", "pki/etcd/peer":
		phase = "certs " + strings.ReplaceAll(strings.TrimPrefix(name, "pki/"), "/", "-")
	default:
		return nil
	}
	return []checks.Remedy{{
		Title:   "regenerate it with the cluster's configuration",
		If:      "you have moved away any empty file or remaining half of the key pair",
		Command: "{kubeadm} init phase " + phase + " --config {kubeadm-file}",
		Risk:    checks.Dangerous,
		Effect:  effect.Unrelated,
	}}
}
