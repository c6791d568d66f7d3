package pods

import (
	"cmp"
	_ "embed"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/kube"
)

//go:embed exit_reason.md
var exitReasonDoc string

// ExitReason checks that no control-plane container fails because of its own configuration or data.
var ExitReason = &checks.Check{
	ID:        "static-pod-exit-reason",
	Component: collectors.Pods,
	Title:     "no control-plane container fails because of its own configuration or data",
	Doc:       exitReasonDoc,
	Observes:  condition.FatalError,
	Needs:     []collectors.Any{cluster.Instances, cluster.WhatKind, cluster.Clock, lastwords.Ended},
	Remedies: []checks.Remedy{
		{Title: "read the log of the container that exited", Command: `kubectl -n {ns} logs {obj} --previous --tail=200`, Risk: checks.ReadOnly},
		{Title: "see which manifest changed last", Command: `ls -lt {etc manifests}`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: exitReason,
}

func exitReason(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Pods}
	if k, gap := checks.One(p, cluster.WhatKind); gap == nil && k.Podless() {
		p.Nothing(all, "this distribution has no control-plane pods")
		return
	}
	is, gap := checks.One(p, cluster.Instances)
	if gap != nil {
		p.Unknown(all, gap)
		return
	}
	if len(is) == 0 {
		p.Unknown(all, collectors.Gapf(collectors.Absent, "no control-plane pods found"))
		return
	}
	ended, gap := checks.All(p, lastwords.Ended)
	for _, i := range is {
		at := slices.IndexFunc(ended, func(a collectors.Answer[lastwords.Tail]) bool { return a.Target.Is(podTarget(i)) })
		switch {
		case cannotStart(i):
			reportStartError(p, i, is)
		case at < 0:
		case i.Ready && isLogGone(ended[at].Gap):
			p.Nothing(ended[at].Target, "it is Ready again, and the kubelet no longer has the log of the container that exited")
		case ended[at].Gap != nil:
			p.Unknown(ended[at].Target, ended[at].Gap)
		default:
			reportExit(p, i, is, ended[at].Value)
		}
	}
	if gap != nil {
		p.Unknown(all, gap)
	} else if len(ended) == 0 && !slices.ContainsFunc(is, cannotStart) {
		p.OK(all, "no container of %s exited in the last %s",
			checks.Count(len(is), "control-plane pod"), checks.Span(lastwords.Recently))
	}
}

// isLogGone reports whether the kubelet has answered that it has no such container, as after its sandbox was removed.
// Source: k8s.io/kubernetes, pkg/kubelet/server, getContainerLogs. The gap may be nil.
func isLogGone(gap *collectors.Gap) bool {
	const badRequest = 400
	return gap != nil && gap.HTTPStatus == badRequest
}

// startErrors maps the waiting reasons of a container that never ran to their conditions.
var startErrors = map[string]condition.Kind{
	"ErrImagePull":               condition.ImageUnavailable,
	"ImagePullBackOff":           condition.ImageUnavailable,
	"ErrImageNeverPull":          condition.ImageUnavailable,
	"InvalidImageName":           condition.ImageUnavailable,
	"CreateContainerConfigError": condition.ConfigInvalid,
	"CreateContainerError":       condition.ExecFailed,
	"RunContainerError":          condition.ExecFailed,
}

func cannotStart(i cluster.Instance) bool {
	return startErrors[i.Waiting] != "" || (i.StartError != "" && i.Started.IsZero())
}

func reportStartError(p *checks.Pass, i cluster.Instance, all []cluster.Instance) {
	kind, message := startErrors[i.Waiting], i.WaitingMessage
	if kind == "" { // between two attempts, the waiting message only reports the back-off
		kind, message = condition.ExecFailed, i.StartError
	}
	why := reason.Logged(condition.Kubelet, message)
	if !why.IsKnown() {
		why.Quote = reason.Verbatim(message)
	}
	state, pullError := cmp.Or(i.Waiting, i.LastExit), ""
	if usual := usualTag(i, all); kind == condition.ImageUnavailable && usual != "" {
		pullError = why.Diagnosis
		why.Diagnosis = "its image tag is " + kube.ImageTag(i.Image) + ", but the Ready components run " + usual
	} else if kind == condition.ImageUnavailable && i.Image != "" && why.Image != i.Image {
		state += ", image " + i.Image
	}
	v := why.Describe(p.Judge(podTarget(i), severity(i, all), "cannot start (%s)", state)).
		About(processOf(i)).Note(checks.NoteDetail, "%s", pullError).
		Saw(cluster.Instances, "waiting", i.Waiting, "", "").Observes(kind).With(condition.Component, string(i.Role)).With(etcd.StoreMark, i.Store).
		OnlyRemedy(checks.Remedy{
			Title: "show the pod's state and events", Command: "kubectl -n {ns} describe pod {obj}", Risk: checks.ReadOnly,
		})
	if kind == condition.ImageUnavailable {
		v.With(condition.Image, i.Image).Remedy(reason.ImageRemedies...)
	} else if why.Kind == condition.ExecFailed {
		why.Explain(v)
	}
}

// usualTag returns the image tag on which the Ready instances agree, if that of i differs. etcd has its own versions.
func usualTag(i cluster.Instance, all []cluster.Instance) (usual string) {
	for _, o := range all {
		if !o.Ready || (o.Role == cluster.RoleEtcd) != (i.Role == cluster.RoleEtcd) {
			continue
		}
		tag := kube.ImageTag(o.Image)
		if tag == "" || kube.ImageTag(i.Image) == "" || tag == kube.ImageTag(i.Image) || usual != "" && tag != usual {
			return ""
		}
		usual = tag
	}
	return usual
}

func reportExit(p *checks.Pass, i cluster.Instance, all []cluster.Instance, tail lastwords.Tail) {
	why := reason.Exit(i.Role, i.LastExitCode, tail.Lines)
	var v *checks.Verdict
	switch t := podTarget(i); {
	case why.IsLocal() && i.Started.IsZero():
		v = why.Explain(why.Describe(p.Judge(t, severity(i, all), "cannot start")))
	case why.IsSpecific():
		v = why.Explain(why.Describe(p.Warn(t, "exited")))
		if !i.Started.IsZero() {
			skew, _ := checks.One(p, cluster.Clock)
			timeline.Date(v, timeline.RestartsOf(i, p.Now().Add(skew)).History())
		}
	default:
		v = why.Describe(p.OK(t, "exited with %s, with no configuration or data error", i.LastExit))
	}
	if why.Kind == condition.FileMissing && path.IsAbs(why.Path) && len(i.MountPaths) > 0 &&
		!kube.IsMounted(i.MountPaths, why.Path) {
		v.Note(checks.NoteReason, "no volumeMount of the pod covers %s", why.Path)
	}
	v.About(processOf(i)).Saw(lastwords.Ended, "last exit", i.LastExit, "", "").Mark("lastwords").
		With(condition.Component, string(i.Role)).With(etcd.StoreMark, i.Store).With(condition.ExitCode, i.LastExitCode)
}

// severity is critical if no other instance of the component is Ready.
func severity(i cluster.Instance, all []cluster.Instance) checks.Status {
	if readyReplicas(i, all) > 0 {
		return checks.Warning
	}
	return checks.Critical
}

func podTarget(i cluster.Instance) collectors.Target {
	return collectors.Target{Component: collectors.Pods, Name: i.Namespace + "/" + i.Pod, Node: i.Node}
}

// processOf is the subject of a finding about a control-plane pod.
func processOf(i cluster.Instance) condition.Ref {
	if i.Node == "" || i.Store != "" { // the program and the node do not identify it
		return condition.Ref{Kind: "Pod", Program: condition.Program(i.Role), Node: i.Node, Namespace: i.Namespace, Name: i.Pod}
	}
	return condition.Ref{Kind: condition.RefProcess, Program: condition.Program(i.Role), Node: i.Node}
}
