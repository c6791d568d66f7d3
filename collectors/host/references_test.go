package host

import "testing"

func TestAPIReferencesOfAManifest(t *testing.T) {
	const head = "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: a"
	for spec, want := range map[string]string{
		"}], volumes: [{name: v, hostPath: {path: /a}}, {name: w, emptyDir: {}}]":         "",
		", env: [{name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]":         "",
		"}], volumes: [{name: v, projected: {sources: [{downwardAPI: {}}]}}]":             "",
		"}], serviceAccountName: vip":                                                     "serviceaccounts",
		"}], imagePullSecrets: [{name: registry}]":                                        "secrets",
		", env: [{name: K, valueFrom: {secretKeyRef: {name: s, key: k}}}]}]":              "secrets",
		"}], initContainers: [{name: i, image: i, envFrom: [{configMapRef: {name: c}}]}]": "configmaps",
		"}], volumes: [{name: v, configMap: {name: audit-policy}}]":                       "configmaps",
		"}], volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]":                 "persistentvolumeclaims",
		"}], volumes: [{name: v, projected: {sources: [{serviceAccountToken: {}}]}}]":     "serviceaccounts",
	} {
		if m := ParseManifest("a.yaml", []byte(head+spec+"}}")); m.References != want || m.Broken != "" {
			t.Errorf("%s: got %q, broken %q; want %q", spec, m.References, m.Broken, want)
		}
	}
}
