package filecopy

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/putback"
	"github.com/ktriage/ktriage/internal/model/restore"
)

// Restorable leaves out the changes whose repair the node would refuse, as far as this run has both contents.
// stored returns a content of the last healthy run by its digest.
func (all Nodes) Restorable(changes []Change, stored func(digest string) (string, bool)) []Change {
	return slices.DeleteFunc(slices.Clone(changes), func(x Change) bool {
		present, hasPresent := all.Text(x.Digest)
		copied, hasCopy := all.Text(x.Good.Digest)
		if !hasCopy {
			copied, hasCopy = stored(x.Good.Digest)
		}
		mayUseMirrorPod := x.Type == host.ManifestFile && x.IsFaulty() // only the edit reads etcd
		if !hasPresent || !hasCopy || mayUseMirrorPod {
			return false
		}
		_, err := restore.Plan(restore.Request{Type: x.Type, Role: x.Role, Present: []byte(present), Copy: []byte(copied), Error: x.Error})
		return err != nil
	})
}

// isSuperseded reports whether the recorded content of a lost manifest must not be used. That is so if the node has a copy
// that is at least as new, which the manifest's check offers, or if the node has moved to another minor version.
func (n Node) isSuperseded(v host.Version, recorded *healthy.Part, record *healthy.Record) bool {
	if v.Type != host.ManifestFile || !v.IsFaulty() {
		return false
	}
	for _, c := range n.Node.CopiesOf(v.Role) {
		if !c.Modified.Before(recorded.Changed) && putback.Obstacle(n.Node, c) == "" {
			return true
		}
	}
	m, _ := n.Node.Manifest(v.Role)
	hasLostImage := v.Missing || v.Digest == host.TextDigest(nil) || (m.Pod != "" && m.Image == "")
	return hasLostImage && slices.ContainsFunc(record.Setup.Parts, func(p healthy.Part) bool {
		return p.Kind == recorded.Kind && p.Name == recorded.Name && putback.VersionObstacle(n.Node, v.Role, p.Values[healthy.Image]) != ""
	})
}

// lastError returns the error with which a program has exited, or "".
func (n Node) lastError(r host.Role) string {
	log, _ := n.Program(r).Log()
	return log.Died()
}
