package permissions

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// ParseSubject parses the value of --for. It returns nil for an empty one, and refuses anonymous subjects.
func ParseSubject(s string) (*Subject, error) {
	if s == "" {
		return nil, nil
	}
	kind, name, ok := strings.Cut(s, ":")
	switch kind = strings.ToLower(kind); {
	case !ok || name == "":
	case principal.IsAnonymous(name), principal.IsAnonymous(s):
		return nil, usererr.Usagef("--for %q would open the cluster to every client that is not logged in; log in, and name your own user", s)
	case kind == "user":
		return &Subject{Kind: "User", Name: name}, nil
	case kind == "group":
		return &Subject{Kind: "Group", Name: name}, nil
	case kind == "serviceaccount":
		if ns, name, ok := strings.Cut(name, "/"); ok && ns != "" && name != "" {
			return &Subject{Kind: "ServiceAccount", Namespace: ns, Name: name}, nil
		}
	}
	return nil, usererr.Usagef("--for %q: want serviceaccount:NAMESPACE/NAME, user:NAME or group:NAME", s)
}

// NameFor returns a name for a subject's roles and bindings that no other subject gets, such as ktriage-user-alice.
// Without a subject it is Name.
func NameFor(s *Subject) string {
	if s == nil {
		return Name
	}
	name := Name + "-" + strings.ToLower(s.Kind) + "-" + s.Name
	if s.Namespace != "" {
		name = Name + "-serviceaccount-" + s.Namespace + "." + s.Name // a namespace has no dot
	}
	if len(validation.IsDNS1123Subdomain(name)) == 0 {
		return name
	}
	const longest = 200 // of 253 characters
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	readable := strings.Join(words, "-")
	return fmt.Sprintf("%.*s-%.4x", longest, readable, sha256.Sum256([]byte(name)))
}
