package host

import (
	_ "embed"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/program"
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
		listDirectory,
		{Title: "correct the flag or the volumes in the manifest", Command: `vi {manifest}`, Risk: checks.Disruptive, Where: effect.Node, Effect: effect.EditManifest},
	},
	Run: fileMissing,
}

var listDirectory = checks.Remedy{Title: "list the directory", Command: `ls -la "$(dirname {file})"`, Risk: checks.ReadOnly, Where: effect.Node}

func fileMissing(p *checks.Pass) {
	g, ok := setupOf(p)
	if !ok {
		return
	}
	g.Tails, _ = checks.One(p, host.Ends)
	byRole := map[host.Role][]*graph.Edge{}
	for _, e := range g.Files() {
		byRole[e.Program] = append(byRole[e.Program], e)
	}
	if len(byRole) == 0 {
		p.Nothing(self(p), "no flag names a file")
	}
	for r, edges := range byRole {
		e, others := worstFile(edges)
		e.Partial = r == host.Kubelet
		v := judge(p, roleTarget(p, r), e)
		if v == nil {
			continue
		}
		noteOtherFiles(v, others)
		x := program.Of(g.Node, r)
		v.Saw(host.Named, "missing", e.File.Path, "", "").With(condition.Role, string(r)).With(condition.MissingFile, e.File.Path).With(condition.Manifest, x.Manifest.Path)
		for _, other := range edges {
			if other.Held() && other != e {
				graph.MarkStale(v, other.Stale)
			}
		}
		if x.Unit.Name != "" && !e.Held() {
			v.OnlyRemedy(listDirectory, restoreFile)
		}
		if e.File.Similar != "" {
			v.With(graph.SimilarFile, path.Base(e.File.Similar))
		}
		if e.State == graph.Unmounted {
			v.Observes(condition.MountMissing)
		} else if f := e.File; f.Missing && f.Similar == "" || f.Empty || f.Directory { // any other content is some other setting's
			v.Remedies = append(recreate(f), v.Remedies...)
		}
	}
}

// worstFile returns the edge that decides the verdict on a program, and those of other files that are as bad.
func worstFile(edges []*graph.Edge) (worst *graph.Edge, others []*graph.Edge) {
	worst = &graph.Edge{State: graph.Resolves, Detail: "found " + checks.Count(len(edges), "file") + " named in its flags"}
	var paths []string
	for _, e := range edges {
		if e.State != graph.Resolves && (!worst.Broken() || worst.Stale != nil && e.Broken() && e.Stale == nil) {
			worst, paths, others = e, []string{e.File.Path}, nil
		}
		if e.Broken() && (e.Stale == nil) == (worst.Stale == nil) && !slices.Contains(paths, e.File.Path) {
			paths, others = append(paths, e.File.Path), append(others, e)
		}
	}
	return worst, others
}

// noteOtherFiles adds the first few of a program's other broken files, and counts the rest.
func noteOtherFiles(v *checks.Verdict, others []*graph.Edge) {
	const most = 2
	for i, e := range others {
		markSettings(v, e)
		if i < most {
			v.Note(checks.NoteReason, "%s", e.Detail)
			noteReasons(v, e)
		}
	}
	if len(others) > most {
		v.Note(checks.NoteDetail, "%s cannot be used either", checks.Count(len(others)-most, "more file"))
	}
}

// recreate returns the remedy for a lost CA or ServiceAccount key of kubeadm's. Package pki plans the repair of the other files.
func recreate(f *host.File) []checks.Remedy {
	name := strings.TrimSuffix(strings.TrimPrefix(f.Path, "/etc/kubernetes/"), path.Ext(f.Path))
	if !slices.Contains([]string{"pki/ca", "pki/front-proxy-ca", "pki/etcd/ca", "pki/sa"}, name) {
		return nil
	}
	return []checks.Remedy{{
		Title:   "copy {file} from another control-plane node or a backup; a regenerated file would not be trusted",
		Cost:    effect.Cost{Confined: true},
		Command: "scp -p {other-node}:{file} {file}",
		Risk:    checks.Disruptive,
	}}
}
