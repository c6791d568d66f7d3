package restore

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/analysis/putback"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// withLastRun carries over what a static pod ran with and the copy lacks. notLocated is set if the copy has given no result.
func (r Request) withLastRun(result Result, notLocated error) (Result, error) {
	hasOwnContent := IsLoadable(r.Type, r.Present) && !result.MayBeOutdated
	if hasOwnContent {
		return result, notLocated
	}
	// The mirror pod of the faulty content says nothing about what worked.
	if r.Mirror == nil || maps.Equal(specOf(r.Mirror.text), specOf(r.Present)) {
		if notLocated != nil {
			return result, notLocated
		}
		return r.withNodeVersion(result)
	}
	result.MayBeOutdated = false
	if notLocated == nil {
		lost := r.lostSinceCopy(result.Text)
		if len(lost) == 0 {
			return result, nil
		}
		if r.Saved.After(r.Mirror.seen) { // the operator may have edited it after moving it away
			return result, checkKeptPod(r.Mirror.Pod, result.Text)
		}
	}
	if r.mayMirrorBeAltered() {
		return Result{}, errors.New("the copy and the mirror pod differ in their images or limits, and nothing shows which of them last ran")
	}
	return Result{Text: r.Mirror.text, Notes: []string{
		"rebuilds the manifest from its mirror pod in etcd, because the copy may lack settings that the pod last ran with; comments are not kept",
	}}, nil
}

// mayMirrorBeAltered reports whether the mirror pod differs from the copy as it would after kubectl set image, an injected
// sidecar or a LimitRange. The kubelet ignores those, so they have never run. A newer version that fits the node is an upgrade.
func (r Request) mayMirrorBeAltered() bool {
	copied, err := content.ParsePod(r.Copy)
	if err != nil {
		return true
	}
	repository := func(image string) string { return strings.TrimSuffix(image, ":"+kube.ImageTag(image)) }
	role := host.ParseManifest("", r.Copy).Role
	isSame := func(was, is corev1.Container) bool {
		isNewer := repository(was.Image) == repository(is.Image) && setup.IsDowngrade(is.Image, was.Image)
		isUpgrade := isNewer && putback.VersionObstacle(r.Node, role, is.Image) == ""
		return (was.Image == is.Image || isUpgrade) && equality.Semantic.DeepEqual(was.Resources.Limits, is.Resources.Limits)
	}
	mirror := r.Mirror.Pod.Spec
	return !slices.EqualFunc(copied.Spec.Containers, mirror.Containers, isSame) ||
		!slices.EqualFunc(copied.Spec.InitContainers, mirror.InitContainers, isSame)
}

// lostSinceCopy returns the changes from the copy to the last run that a text lacks. It does not compare the text with the mirror
// pod alone, which can lag behind the file.
func (r Request) lostSinceCopy(text []byte) []setup.Change {
	next := specOf(text)
	return slices.DeleteFunc(filesettings.Changes(specOf(r.Copy), specOf(r.Mirror.text)), func(change setup.Change) bool {
		return next.Value(change.Setting) != change.From
	})
}

// specOf returns the settings of a manifest in a form that can be compared with a mirror pod's.
func specOf(text []byte) filesettings.Values {
	pod, err := content.ParsePod(text)
	if err != nil {
		return filesettings.Values{}
	}
	pod.ObjectMeta = metav1.ObjectMeta{}
	pod.Spec = withoutDefaults(pod.Spec)
	pod.Spec.Priority = nil // admission derives it from the class
	clearDefault(&pod.Container().ImagePullPolicy, corev1.PullIfNotPresent)
	return filesettings.OfPod(pod)
}

// withNodeVersion compares an image that comes from the copy with the rest of the node, and carries a patch upgrade over.
func (r Request) withNodeVersion(result Result) (Result, error) {
	m := host.ParseManifest("", result.Text)
	if bytes.Contains(r.Present, []byte(m.Image+"\n")) {
		return result, nil
	}
	if obstacle := putback.VersionObstacle(r.Node, m.Role, m.Image); obstacle != "" {
		return result, fmt.Errorf("the copy must not run: %s", obstacle)
	}
	tag := putback.UpgradedTo(r.Node, m, r.Saved)
	if tag == "" {
		return result, nil
	}
	repository, endsInTag := strings.CutSuffix(m.Image, ":"+kube.ImageTag(m.Image))
	if !endsInTag {
		return result, fmt.Errorf("the copy has the image %s, and the node was upgraded to %s since", m.Image, tag)
	}
	result.Text = bytes.ReplaceAll(result.Text, []byte(m.Image), []byte(repository+":"+tag))
	result.Notes = append(result.Notes, "uses version "+tag+", to which the node's other components were upgraded after the copy was made")
	return result, nil
}
