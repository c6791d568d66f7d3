package access

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/principal"
)

// A Kind is the stage at which access failed.
type Kind int

// The kinds.
const (
	NoKubeconfig Kind = iota
	LoginFailed
	Unreachable
	NotAPIServer
)

// A Failure is why a command could not use the cluster.
type Failure struct {
	Kind    Kind
	Message string
	Hint    string // one suggestion on each line
}

func (f *Failure) Error() string { return f.Message }

func missingKubeconfig(places string) *Failure {
	return &Failure{NoKubeconfig, "no kubeconfig found in " + places, "pass --kubeconfig FILE, or try the demo: ktriage doctor --from demo"}
}

func failedLogin(server string, gap *collectors.Gap) *Failure {
	why := reasonOf(gap)
	hint := "log in again, or renew the kubeconfig's token or client certificate\n" +
		"if nobody can log in, run on a control-plane node: sudo ktriage doctor"
	switch {
	case gap.Hop == collectors.HopCredentials:
		hint = cmp.Or(gap.Remedy, "check the credential plugin: kubectl auth whoami")
		if _, said, ok := strings.Cut(why, "getting credentials: "); ok { // client-go's prefix
			why = "the credential plugin failed: " + strings.TrimPrefix(said, "exec: ")
		}
	case gap.Kind == principal.NotLoggedIn:
		why = "it treats this client as " + principal.DeniedIn(gap.Message)
	case gap.HTTPStatus != 0:
		why = "it rejects the kubeconfig's credentials (401 " + cmp.Or(gap.Message, "Unauthorized") + ")"
	}
	return &Failure{LoginFailed, "cannot log in to the API server at " + server + "\n" + why, hint}
}

func unreachable(server string, gap *collectors.Gap) *Failure {
	hint := cmp.Or(gap.Remedy, "check the address and your network") + "\nto find the cause, run: ktriage doctor"
	return &Failure{Unreachable, "cannot reach the API server at " + server + "\n" + reasonOf(gap), hint}
}

func notAPIServer(server string, gap *collectors.Gap) *Failure {
	return &Failure{NotAPIServer, "cannot reach the API server at " + server + "\n" + gap.Detail, gap.Remedy}
}

// reasonOf leaves out the request with which a gap's detail starts, since that differs between commands.
func reasonOf(gap *collectors.Gap) string {
	if _, reason, ok := strings.Cut(gap.Detail, ": "); ok && strings.HasPrefix(strings.TrimPrefix(gap.Detail, "kube:"), "/") {
		return reason
	}
	return gap.Detail
}
