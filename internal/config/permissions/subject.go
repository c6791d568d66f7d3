package permissions

import (
	"strings"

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
