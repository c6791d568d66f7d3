package fileedit

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// checkMember refuses a change that could start etcd on other data. Restoring the manifest would not undo that.
func checkMember(old, pod *content.Pod) error {
	if old == nil || old.Role() != host.Etcd && pod.Role() != host.Etcd {
		return nil
	}
	refuse := func(what string) error {
		refusal := fmt.Errorf("%s would change, which could start etcd on other data or in another cluster", what)
		return usererr.Hint(refusal,
			"to rebuild a member, use ktriage fix etcd-member-replace; to restore a snapshot, "+
				"ktriage etcd restore-runbook")
	}
	for _, change := range filesettings.Changes(filesettings.OfPod(old), filesettings.OfPod(pod)) {
		if setup.HazardOf(condition.Etcd, change).Guard == setup.SameMember {
			return refuse(change.Setting)
		}
	}
	if !reflect.DeepEqual(storage(old), storage(pod)) {
		return refuse("the volume of the data directory")
	}
	return nil
}

// changesMinorVersion compares the tags of two pods' images.
func changesMinorVersion(old, pod *content.Pod) bool {
	if old == nil || pod == nil {
		return false
	}
	was := kube.ImageMinor(old.Container().Image)
	is := kube.ImageMinor(pod.Container().Image)
	return was != 0 && is != 0 && was != is
}

// checkVersion refuses to move a member that has run to another minor version: once the cluster's version has followed,
// the previous image refuses the data.
func checkVersion(old, pod *content.Pod) error {
	if old.Role() != host.Etcd || !changesMinorVersion(old, pod) {
		return nil
	}
	was := kube.ImageMinor(old.Container().Image)
	is := kube.ImageMinor(pod.Container().Image)
	refusal := fmt.Errorf("etcd would go from 3.%d to 3.%d, which restoring the manifest cannot undo", was, is)
	return usererr.Hint(refusal, "use kubeadm upgrade, or etcd's downgrade procedure")
}

// checkVersionIsKnown refuses another image for a running member if a tag names no version, which checkVersion needs.
func checkVersionIsKnown(old, pod *content.Pod) error {
	images := []string{pod.Container().Image, old.Container().Image}
	i := slices.IndexFunc(images, func(image string) bool { return kube.ImageMinor(image) == 0 })
	if old.Role() != host.Etcd || images[0] == images[1] || i < 0 {
		return nil
	}
	unknown := safety.Unknown{
		Subject: "the version of " + images[i], Cause: errors.New("its tag names none"),
		Worst: "another minor version can change the data, which restoring the manifest cannot undo",
	}
	return usererr.Hint(&unknown, "both images need a version, as in etcd:3.6.5-0 or etcd:3.6.5-0@sha256:DIGEST; otherwise edit the file by hand")
}

// setting returns the value that a pod's program gets for a flag.
func setting(pod *content.Pod, flag string) string { return filesettings.Flags(pod)[flag] }

// storage maps etcd's directories, and the mounts below them, to the node's.
func storage(pod *content.Pod) map[string]string {
	dirs := map[string]string{"": pod.Container().WorkingDir}
	dataDir := cmp.Or(setting(pod, "data-dir"), "/")
	for _, dir := range []string{dataDir, setting(pod, "wal-dir"), setting(pod, "config-file")} {
		for _, m := range pod.Container().VolumeMounts {
			if path.IsAbs(dir) && kube.IsMounted([]string{dir}, m.MountPath) {
				dirs[m.MountPath] = pod.OnNode(m.MountPath)
			}
		}
		dirs[dir] += pod.OnNode(dir)
	}
	return dirs
}

// checkEtcdStart refuses a pod that would start etcd as a new cluster.
func (n *Node) checkEtcdStart(pod *content.Pod) error {
	if pod == nil || pod.Role() != host.Etcd {
		return nil
	}
	if force := setting(pod, "force-new-cluster"); force != "" && force != "false" {
		return fmt.Errorf("%s would start with --force-new-cluster, and leave its cluster", pod.Name)
	}
	return n.checkData(pod)
}

// checkData refuses to start a member that would found a new, empty cluster.
func (n *Node) checkData(pod *content.Pod) error {
	settings := filesettings.Flags(pod)
	if file := settings["config-file"]; file != "" { // etcd then ignores its flags
		text, _ := n.read(pod.OnNode(file)) // without it, etcd does not start
		if settings = filesettings.OfDocument(text); len(settings) == 0 {
			return nil
		}
	}
	if settings["initial-cluster-state"] == "existing" { // it does not start without its cluster
		return nil
	}
	const recoverFirst = "ktriage doctor on this node shows how to recover the member"
	const empty = "the edit would start %s without data, as a new, empty cluster: "
	dir := pod.OnNode(cmp.Or(settings["wal-dir"], path.Join(settings["data-dir"], "member/wal")))
	if dir == "" {
		return usererr.Hint(fmt.Errorf(empty+"its data directory is not on a hostPath volume", pod.Name), recoverFirst)
	}
	files, err := os.ReadDir(n.resolve(dir))
	switch {
	case slices.ContainsFunc(files, isWAL):
		return nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		unknown := safety.Unknown{Subject: "whether " + pod.Name + " has data", Cause: err, Worst: "it may start as a new, empty cluster"}
		return usererr.Hint(&unknown, "make "+dir+" readable first")
	}
	return usererr.Hint(fmt.Errorf(empty+"%s has no WAL file", pod.Name, dir), recoverFirst)
}

func isWAL(f fs.DirEntry) bool { return path.Ext(f.Name()) == ".wal" }

// A member is as etcd's peer port lists it.
type member struct {
	Name                 string
	PeerURLs, ClientURLs []string
	IsLearner            bool
	self                 bool
}

func (m member) name() string { return cmp.Or(m.Name, strings.Join(m.PeerURLs, ",")) }

func (m member) label(pod *content.Pod) string { return pod.Name + " member " + m.name() }

// asPeer returns a transport with the member's peer certificate, which kubeadm also makes valid for clients.
func (n *Node) asPeer(pod *content.Pod) http.RoundTripper { return direct(n.peerCertificates(pod)) }

// peerCertificates returns the member's own, or none if that cannot be loaded.
func (n *Node) peerCertificates(pod *content.Pod) []tls.Certificate {
	file := func(flag string) string { return n.resolve(pod.OnNode(setting(pod, flag))) }
	pair, err := tls.LoadX509KeyPair(file("peer-cert-file"), file("peer-key-file"))
	if err != nil {
		return nil
	}
	return []tls.Certificate{pair}
}

func (n *Node) members(ctx context.Context, pod *content.Pod) (members []member, err error) {
	own, _, _ := strings.Cut(setting(pod, "initial-advertise-peer-urls"), ",")
	b, err := get(ctx, n.asPeer(pod), own+"/members")
	if err == nil {
		err = json.Unmarshal(b, &members)
	}
	for i, m := range members {
		members[i].self = slices.Contains(m.PeerURLs, own) || m.Name != "" && m.Name == setting(pod, "name")
	}
	if err == nil && !slices.ContainsFunc(members, func(m member) bool { return m.self }) {
		return nil, errors.New("the member list lacks this member")
	}
	return members, err
}

// memberHealth makes a member do a linearizable read. A full database does not keep it from voting.
func (n *Node) memberHealth(ctx context.Context, pod *content.Pod, m member) error {
	if len(m.ClientURLs) == 0 {
		return errors.New("it has never started")
	}
	_, err := get(ctx, n.asPeer(pod), m.ClientURLs[0]+"/health?exclude=NOSPACE")
	return err
}

// saysItIsCutOff reports whether a member itself answers that it cannot do a linearizable read. A failed connection shows
// nothing, because the member may only reject the peer certificate on disk. Its metrics port usually needs none.
func (n *Node) saysItIsCutOff(ctx context.Context, pod *content.Pod) bool {
	for _, flag := range []string{"advertise-client-urls", "listen-metrics-urls"} {
		err := n.memberHealth(ctx, pod, member{ClientURLs: strings.Split(setting(pod, flag), ",")})
		if _, isAnswer := errors.AsType[statusError](err); isAnswer || err == nil {
			return isAnswer
		}
	}
	return false
}

// others counts the voters, and returns the other voters that fail a test.
func others(members []member, test func(member) bool) (voters, good int, bad []string) {
	for _, m := range members {
		if m.IsLearner {
			continue
		}
		if voters++; !m.self && test(m) {
			good++
		} else if !m.self {
			bad = append(bad, m.name())
		}
	}
	return voters, good, bad
}
