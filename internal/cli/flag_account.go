package cli

import (
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
)

// accountValue is a flag that names a ServiceAccount, with or without its namespace.
type accountValue struct{ to *types.NamespacedName }

func (v accountValue) Type() string { return "string" }

func (v accountValue) String() string { return strings.TrimPrefix(v.to.String(), "/") }

func (v accountValue) Set(s string) error {
	namespace, name, hasNamespace := strings.Cut(s, "/")
	if !hasNamespace {
		namespace, name = "", s
	}
	badNamespace := hasNamespace && len(validation.IsDNS1123Label(namespace)) > 0
	if badNamespace || (s != "" && len(validation.IsDNS1123Subdomain(name)) > 0) {
		return errors.New("want NAME or NAMESPACE/NAME of a ServiceAccount")
	}
	*v.to = types.NamespacedName{Namespace: namespace, Name: name}
	return nil
}
