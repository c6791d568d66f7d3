// Package principal recognises the users and groups that stand for everybody. An RBAC permission
// for one of them opens the cluster, so no hint or step may propose it.
package principal

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// IsAnonymous reports whether a user or a group stands for the clients that are not logged in.
// It ignores the kind, because Rancher uses the name of Kubernetes' group for a user.
func IsAnonymous(name string) bool {
	switch normalized(name) {
	case "system:anonymous", "system:unauthenticated": // k8s.io/apiserver, pkg/authentication/user/user.go
		return true
	case "system:cattle:error": // Rancher's user after a failed authentication
		return true
	}
	return false
}

// IsEverybody reports whether a user or a group is anonymous, or covers every user or every pod.
func IsEverybody(name string) bool {
	switch normalized(name) {
	case "system:authenticated", "system:serviceaccounts", "system:authenticated:oauth", "system:cattle:authenticated":
		return true
	}
	return IsAnonymous(name)
}

func normalized(name string) string { return strings.ToLower(strings.Trim(name, " \t\r\n\"'")) }

// Source: k8s.io/apiserver, pkg/endpoints/handlers/responsewriters/errors.go.
var denial = lazyregexp.New(`User \\*"([^"]+?)\\*" cannot`)

// DeniedIn returns the user that a 403's message names, or "".
func DeniedIn(message string) string {
	if m := denial().FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return ""
}
