package host

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// apiReference returns a kind of API object that a manifest refers to, or "".
// Source: HasAPIObjectReference in Kubernetes' pkg/api/pod/util.go.
func apiReference(manifest []byte) (kind string) {
	var pod corev1.Pod
	if yaml.Unmarshal(manifest, &pod) != nil {
		return ""
	}
	refers := func(to string, does bool) {
		if does && kind == "" {
			kind = to
		}
	}
	s := pod.Spec
	//lint:ignore SA1019 clusters still have it
	refers("serviceaccounts", s.ServiceAccountName != "" || s.DeprecatedServiceAccount != "")
	refers("secrets", slices.ContainsFunc(s.ImagePullSecrets, func(r corev1.LocalObjectReference) bool { return r.Name != "" }))
	refers("resourceclaims", len(s.ResourceClaims) > 0)
	for _, c := range slices.Concat(s.InitContainers, s.Containers) {
		for _, e := range c.EnvFrom {
			refers("secrets", e.SecretRef != nil)
			refers("configmaps", e.ConfigMapRef != nil)
		}
		for _, e := range c.Env {
			refers("secrets", e.ValueFrom != nil && e.ValueFrom.SecretKeyRef != nil)
			refers("configmaps", e.ValueFrom != nil && e.ValueFrom.ConfigMapKeyRef != nil)
		}
	}
	for _, v := range s.Volumes {
		//lint:ignore SA1019 clusters still have it
		refers("secrets", v.Secret != nil || v.AzureFile != nil || v.ISCSI != nil && v.ISCSI.SecretRef != nil)
		refers("configmaps", v.ConfigMap != nil)
		refers("csidrivers", v.CSI != nil)
		refers("persistentvolumeclaims", v.PersistentVolumeClaim != nil || v.Ephemeral != nil)
		if v.Projected == nil {
			continue
		}
		for _, p := range v.Projected.Sources {
			refers("secrets", p.Secret != nil)
			refers("configmaps", p.ConfigMap != nil)
			refers("serviceaccounts", p.ServiceAccountToken != nil)
			refers("clustertrustbundles", p.ClusterTrustBundle != nil)
			refers("podcertificates", p.PodCertificate != nil)
		}
	}
	return kind
}
