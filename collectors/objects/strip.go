package objects

import (
	"path"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// Strip takes away what no verdict needs and what may be confidential: most field
// sets of managedFields, annotations that are neither Kubernetes' own nor allowlisted, and of
// containers the environment, the arguments of ordinary ones, lifecycle hooks
// and probes' headers.
//
// The command lines of the control plane's own containers are kept: they say
// where a component listens and what it was told. Values of flags that carry a
// secret are taken out. So are all of etcd's variables but a few named settings.
func Strip(o Object) {
	stripOwnership(o)
	stripAnnotations(o)
	switch o := o.(type) {
	case *corev1.Pod:
		stripPod(&o.Spec, controlPlane(o.ObjectMeta))
	case *corev1.ReplicationController:
		if o.Spec.Template != nil {
			stripTemplate(o.Spec.Template)
		}
	case *appsv1.Deployment:
		stripTemplate(&o.Spec.Template)
	case *appsv1.ReplicaSet:
		stripTemplate(&o.Spec.Template)
	case *appsv1.StatefulSet:
		stripTemplate(&o.Spec.Template)
	case *appsv1.DaemonSet:
		stripTemplate(&o.Spec.Template)
	case *batchv1.Job:
		stripTemplate(&o.Spec.Template)
	case *batchv1.CronJob:
		stripTemplate(&o.Spec.JobTemplate.Spec.Template)
	case *corev1.Node:
		o.Status.Images = nil // a list of some hundred names that nothing reads
	case *admissionv1.ValidatingWebhookConfiguration:
		for i := range o.Webhooks {
			stripURL(&o.Webhooks[i].ClientConfig)
		}
	case *admissionv1.MutatingWebhookConfiguration:
		for i := range o.Webhooks {
			stripURL(&o.Webhooks[i].ClientConfig)
		}
	case *CustomResourceDefinition:
		if c := o.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil && c.Webhook.ClientConfig.URL != nil {
			c.Webhook.ClientConfig.URL = new(strippedURL(*c.Webhook.ClientConfig.URL))
		}
	case *resourcev1.ResourceClaim:
		o.Spec.Devices.Config = nil // for the driver alone, in a form of its own
		if a := o.Status.Allocation; a != nil {
			a.Devices.Config = nil
		}
	case *RBAC:
		stripSubjects(o)
	case *resourcev1.DeviceClass:
		o.Spec.Config = nil
	case *certificatesv1.CertificateSigningRequest:
		o.Spec.Request = nil // what is asked for tells names; that it waits is enough
		if len(o.Status.Certificate) > 0 {
			o.Status.Certificate = []byte(Issued)
		}
	}
}

// Issued stands for a certificate that was issued.
const Issued = "issued"

// controlPlane reports whether a pod is one of the control plane's: a mirror
// of a static pod in a namespace that only administrators write to.
func controlPlane(m metav1.ObjectMeta) bool {
	if m.Namespace != "kube-system" && !strings.HasPrefix(m.Namespace, "openshift-") {
		return false
	}
	_, mirror := m.Annotations[corev1.MirrorPodAnnotationKey]
	return mirror || m.Labels["tier"] == "control-plane"
}

func stripAnnotations(o Object) {
	as := o.GetAnnotations()
	for k := range as {
		if k == undatedAnnotation || k == viewAnnotation || allowlist.KeepsAnnotation(k) {
			continue
		}
		domain, _, ok := strings.Cut(k, "/")
		if !ok || k == corev1.LastAppliedConfigAnnotation || !strings.HasSuffix(domain, "kubernetes.io") && !strings.HasSuffix(domain, "k8s.io") {
			delete(as, k)
		}
	}
	if len(as) == 0 {
		as = nil
	}
	o.SetAnnotations(as)
}

// runsComponent tells a component of the control plane from a sidecar, or from another static pod such as kube-vip.
func runsComponent(c *corev1.Container) bool {
	components := []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "cloud-controller-manager"}
	return slices.Contains(components, c.Name) || (len(c.Command) > 0 && slices.Contains(components, path.Base(c.Command[0])))
}

func stripTemplate(t *corev1.PodTemplateSpec) {
	t.Annotations = nil
	stripPod(&t.Spec, false)
}

func stripPod(s *corev1.PodSpec, keepCommand bool) {
	for n, cs := range [][]corev1.Container{s.InitContainers, s.Containers} {
		for i := range cs {
			c := &cs[i]
			c.Lifecycle = nil
			stripEnv(c, n > 0 && keepCommand && c.Name == "etcd")
			if n == 0 || !keepCommand || !runsComponent(c) {
				c.Command, c.Args = nil, nil
			}
			if n := len(c.Command); n+len(c.Args) > 0 { // a flag may end the one, and its value start the other
				words := redact.Args(slices.Concat(c.Command, c.Args))
				copy(c.Command, words)
				copy(c.Args, words[n:])
			}
			for _, p := range []*corev1.Probe{c.LivenessProbe, c.ReadinessProbe, c.StartupProbe} {
				if p != nil {
					p.Exec = nil
					if p.HTTPGet != nil {
						p.HTTPGet.HTTPHeaders = nil
					}
				}
			}
		}
	}
	for i := range s.EphemeralContainers {
		c := &s.EphemeralContainers[i].EphemeralContainerCommon
		c.Env, c.EnvFrom, c.Lifecycle, c.Command, c.Args = nil, nil, nil, nil, nil
	}
}

func stripURL(c *admissionv1.WebhookClientConfig) {
	if c.URL != nil {
		c.URL = new(strippedURL(*c.URL))
	}
}

// strippedURL keeps the scheme and host of a webhook's URL, and what is harmless of its path. The rest may be a token.
func strippedURL(u string) string {
	u, _, _ = strings.Cut(u, "?")
	return redact.URL(u)
}
