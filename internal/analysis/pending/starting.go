package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A hitch is a reason in a container's status or in a kubelet's event.
type hitch struct {
	words string
	cause condition.Kind
	// grace is how long it takes to clear in a healthy cluster (heuristic). It is zero if it is no error.
	grace time.Duration
	fix   string // unless the error catalogue has one
}

const (
	// retried allows for an object or an image that an installer creates just after the pod.
	retried = time.Minute
	// settled allows for a new node's network and storage plugins, or a dependency that an init container waits for.
	settled = 3 * time.Minute
	// detached is how long the attach/detach controller waits before it forces a volume off its old node.
	// Source: k8s.io/kubernetes, pkg/controller/volume/attachdetach, ReconcilerMaxWaitForUnmountDuration.
	detached = 6 * time.Minute

	crashLoop = "CrashLoopBackOff"
	pullFix   = "correct the image's name or tag, or the pod's imagePullSecrets, as the pull error says"
	cniFix    = "get the network plugin on the node working, or fix the runtime error in the event"
)

var hitches = map[string]hitch{
	"ContainerCreating":               {words: "its containers are being created; no errors reported"},
	"PodInitializing":                 {words: "its init containers are running"},
	"Pulling":                         {words: "its image is being pulled"},
	"FailedToRetrieveImagePullSecret": {words: "its image pull secret is missing"},
	"ErrImagePull":                    {"its image cannot be pulled", condition.ImageUnavailable, retried, pullFix},
	"ImagePullBackOff":                {"its image cannot be pulled", condition.ImageUnavailable, retried, pullFix},
	"ErrImageNeverPull":               {"its image is not on the node, and may not be pulled", condition.ImageUnavailable, retried, "load the image on the node, or change imagePullPolicy"},
	"InvalidImageName":                {"its image name is invalid", condition.ImageUnavailable, time.Second, "correct the image's name"},
	"CreateContainerConfigError":      {"its container's configuration is incomplete or invalid", "", retried, "correct what the kubelet's error names"},
	"CreateContainerError":            {"its container cannot be created", "", settled, "correct what the runtime's error names"},
	"RunContainerError":               {"its container cannot be started", "", settled, "correct the container's command or mounts, as the runtime's error says"},
	crashLoop:                         {"its init container is crash-looping", "", settled, "fix the error in the init container's log"},
	"FailedMount":                     {"a volume cannot be mounted", condition.VolumeFailing, settled, "fix the volume or its CSI node plugin, as the mount error says"},
	"FailedAttachVolume":              {"a volume cannot be attached to its node", condition.VolumeFailing, detached, "fix the volume or its CSI controller, as the attach error says"},
	"FailedMapVolume":                 {"a volume cannot be mapped", condition.VolumeFailing, settled, "fix the block volume or its CSI node plugin, as the error says"},
	"FailedCreatePodSandBox":          {"its network or sandbox cannot be created", condition.SandboxFailing, settled, cniFix},
	"NetworkNotReady":                 {"the network of its node is not ready", condition.CNINotReady, settled, cniFix},
}

// A stall is why a kubelet does not start a pod.
type stall struct {
	hitch
	lacks     lack
	diagnosis string
	message   string // the kubelet's
}

// A lack is what a container needs and does not find.
type lack struct {
	kind, name string // of an object, in lower case
	key        string // in that object
	image      string
}

// The kubelet's messages that name what a container lacks.
var (
	objectNotFound = lazyregexp.New(`(\w+) "([^"]+)" not found`)
	keyNotFound    = lazyregexp.New(`couldn't find key (\S+) in (\w+) [^\s/]+/(\S+)`)
	imageNotPulled = lazyregexp.New(`(?:pulling|pull|unpack|Container) image "([^"]+)"`)
)

func lackIn(message string) lack {
	if m := imageNotPulled().FindStringSubmatch(message); m != nil {
		return lack{image: m[1]}
	}
	if m := keyNotFound().FindStringSubmatch(message); m != nil {
		return lack{kind: strings.ToLower(m[2]), name: m[3], key: m[1]}
	}
	if m := objectNotFound().FindStringSubmatch(message); m != nil {
		return lack{kind: strings.ToLower(m[1]), name: m[2]}
	}
	return lack{}
}

func (l lack) in(namespace string) string {
	object := l.kind + " " + strings.TrimPrefix(namespace+"/"+l.name, "/")
	switch {
	case l.key != "":
		return "no key " + l.key + " in " + object
	case l.name != "":
		return object + " does not exist"
	}
	return l.image
}

func (g *grouper) starting(x *Group, w pods.Waiter) {
	x.Turn = Starting
	reason, event := w.Key, g.in.Starts[w.ID()]
	stale := !event.Last.IsZero() && g.in.Waiters.At.Sub(event.Last) > superseded
	switch vague := reason == "" || reason == "ContainerCreating" || reason == "PodInitializing"; {
	case vague && w.Init && w.Exit != 0: // between two back-offs
		reason = crashLoop
	case vague && w.InitStarted && event.Reason != "Pulling":
		reason, event = "PodInitializing", pods.Told{}
	case vague && event.Reason != "" && !stale:
		reason = event.Reason
	}
	if event.Reason != "" {
		x.Evidence = append(x.Evidence, told(event, g.in.Waiters.At))
	}
	if w.Waiting != "" {
		x.Evidence = append(x.Evidence, w.Waiting)
	}
	h, known := hitches[reason]
	x.key, x.stall.hitch = reason, h
	words := "the kubelet reports " + cmp.Or(reason, "no reason for the delay")
	if known {
		words = h.words + " (" + reason + ")"
	}
	if x.Failing() {
		x.stall.lacks = cmp.Or(lackIn(w.Waiting), lackIn(event.Message))
	}
	switch l := x.stall.lacks; {
	case reason == crashLoop && w.Init: // the same container of another workload fails for another reason
		x.key += " " + workloadOf(w.Namespace, w.Name, w.Owner).String()
		words += fmt.Sprintf(": %s exits with code %d", w.Container, w.Exit)
	case l.kind == "configmap" || l.kind == "secret":
		x.stall.cause, x.stall.grace = condition.ObjectMissing, retried
		fallthrough
	case l != lack{}:
		x.key, words = l.in(w.Namespace), words+": "+l.in(w.Namespace)
	}
	x.stall.diagnosis, x.stall.message = words, cmp.Or(w.Waiting, event.Message)
	x.Cause = "the pod is bound to " + w.Node + ", but " + words
}

// Stall returns why the kubelet does not start the example, without its [Blocker], and the kubelet's message.
func (g Group) Stall() (diagnosis, message string) { return g.stall.diagnosis, g.stall.message }

// Failing reports whether the group's kubelets meet an error, as opposed to being at work.
func (g Group) Failing() bool { return g.stall.grace > 0 }

// Grace is how long a failing group may take to start by itself.
func (g Group) Grace() timeline.Grace {
	return timeline.Grace{Age: g.Oldest.Duration(), Undated: g.pod.Undated, Wait: g.stall.grace}
}

// Blames returns the condition that keeps a failing group from starting, or "".
func (g Group) Blames() condition.Kind { return g.stall.cause }

// Lacks returns the name of the object that a failing group does not find, or "".
func (g Group) Lacks() string { return g.stall.lacks.name }

// inTemplate are the catalogue's image errors that an edit of the pod template repairs.
var inTemplate = []string{"image-not-found", "image-pull-denied", "image-name-invalid", "image-name-unqualified"}

const (
	// runsAsRoot is the kubelet's error (k8s.io/kubernetes, pkg/kubelet/kuberuntime/security_context_others.go).
	runsAsRoot = "has runAsNonRoot and image will run as root"
	// unprivilegedUser is nonroot in the distroless images.
	unprivilegedUser = "65532"
)

func startAdvice(x Group, s subject) Change {
	l, events := x.stall.lacks, s.describe()
	object := l.kind + " " + l.name
	// Another user could not open the files that root has left on a claim or a host.
	mayOwnFiles := len(x.pod.Mounts) > 0 || s.owner.Kind == "StatefulSet" || s.owner.Kind == "DaemonSet"
	switch fix := cmp.Or(x.Blocker.fix(), x.stall.fix); {
	case !x.Failing():
		return decide("read the pod's kubelet events").after("read the pod's events", events)
	case l.name == "kube-root-ca.crt":
		return decide("repair kube-controller-manager, which publishes kube-root-ca.crt in every namespace")
	case x.stall.cause == condition.ObjectMissing && l.key != "":
		return decide(fmt.Sprintf("add the key %s to %s, or correct the reference in %s; the kubelet retries by itself", l.key, object, s.holder()),
			s.kubectl("edit %s %s", l.kind, l.name)).after("list the keys of "+object, s.kubectl("describe %s %s", l.kind, l.name))
	case x.stall.cause == condition.ObjectMissing:
		return decide(fmt.Sprintf("create %s from its manifest, or correct the reference in %s; the kubelet retries by itself", object, s.holder())).
			after("look for "+object+" under another name", s.kubectl("get %ss", l.kind).limited())
	case x.stall.cause == condition.ImageUnavailable && (x.Blocker == nil || slices.Contains(inTemplate, x.Blocker.result.Entry.ID)):
		return s.editor(fix+", in "+s.holder()).after("read the pull error", events)
	case strings.Contains(x.pod.Waiting, runsAsRoot) && !mayOwnFiles && len(validation.IsDNS1123Label(x.pod.Container)) == 0:
		list := "containers"
		if x.pod.Init {
			list = "initContainers"
		}
		c := s.patch("run container "+x.pod.Container+" of "+s.holder()+" as user "+unprivilegedUser+", because it may not run as root",
			podedit.Set(list+"[name="+x.pod.Container+"].securityContext.runAsUser", unprivilegedUser))
		c.Harm, c.leavesObstacle = fit.PodOnly, true // the kubelet names one container at a time
		return c.unless("the image of "+s.holder()+" works only as root, or the files on its volumes belong to another user").
			after("read the kubelet's error", events)
	case x.pod.Init && x.pod.Exit != 0:
		return decide(x.stall.fix).after("read the log of "+x.pod.Container, s.kubectl("logs %s -c %s --tail=50", s.podName(), x.pod.Container))
	case x.stall.cause == condition.SandboxFailing || x.stall.cause == condition.CNINotReady:
		return decide(fix).after("check the network plugin's pod on the node", sh("kubectl get pods -A -o wide --field-selector spec.nodeName=%s", or(x.pod.Node, "{node}")))
	default:
		return decide(fix).after("read the kubelet's error", events)
	}
}
