package objects

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// An RBAC is a ClusterRole, a Role or a binding. Records of healthy runs hold digests of its rules and subjects in this form.
type RBAC struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Rules             []PolicyRule `json:"rules,omitempty"`
	RoleRef           Ref          `json:"roleRef,omitzero"`
	Subjects          []Ref        `json:"subjects,omitempty"` // only the cluster's own identities
}

// A PolicyRule allows every combination of its lists.
type PolicyRule struct {
	APIGroups       []string `json:"apiGroups,omitempty"`
	Resources       []string `json:"resources,omitempty"`
	ResourceNames   []string `json:"resourceNames,omitempty"`
	NonResourceURLs []string `json:"nonResourceURLs,omitempty"`
	Verbs           []string `json:"verbs"`
}

// A Ref names an object, a user or a group.
type Ref struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String is "Role kube-system/name".
func (r Ref) String() string { return r.Kind + " " + strings.TrimPrefix(r.Namespace+"/"+r.Name, "/") }

// stripSubjects drops people, their groups and the ServiceAccounts of applications.
func stripSubjects(o *RBAC) {
	o.Subjects = slices.DeleteFunc(o.Subjects, func(s Ref) bool {
		if s.Kind == "ServiceAccount" {
			return s.Namespace != metav1.NamespaceSystem && (s.Namespace != "" || o.Namespace != metav1.NamespaceSystem)
		}
		return !strings.HasPrefix(s.Name, "system:") && !strings.HasPrefix(s.Name, "kubeadm:") && !strings.HasPrefix(s.Name, "kube-apiserver")
	})
}
