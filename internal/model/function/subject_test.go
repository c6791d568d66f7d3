package function

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestOneMessageCanShowAnOutage(t *testing.T) {
	message := func(by c.Program, kind, blames c.Kind, marks ...string) Subject {
		o := c.Observation{Kind: kind, Blames: blames, State: c.Present, Logged: true}
		return Subject{Finding: checks.Finding{Status: checks.Warning, Observation: o, Marks: marks}, Programs: []c.Program{by}}
	}
	oneOfSeveral := message(c.APIServer, c.EtcdUnreachable, c.CertExpired)
	oneOfSeveral.Redundant = true
	for _, tt := range []struct {
		name     string
		message  Subject
		function Function
		want     State
	}{
		{"the API server is reported as down", message(c.APIServer, c.ProcessDown, ""), Read, Fails},
		{"the scheduler is reported as down", message(c.Scheduler, c.ProcessDown, ""), Schedule, Fails},
		{"it was down before its last start", message(c.Scheduler, c.ProcessDown, "", string(c.Previous)), Schedule, Unknown},
		{"a certificate of etcd has expired", message(c.APIServer, c.EtcdUnreachable, c.CertExpired), Write, Fails},
		{"the API server does not trust etcd", message(c.APIServer, c.EtcdUnreachable, c.CertUntrusted), Read, Fails},
		{"a retry may succeed", message(c.APIServer, c.EtcdUnreachable, ""), Read, Impaired},
		{"another client does not trust etcd", message(c.Workload, c.EtcdUnreachable, c.CertUntrusted), Read, Impaired},
		{"other API servers serve", oneOfSeveral, Read, Impaired},
	} {
		if got := tt.message.Shows(tt.function); got != tt.want {
			t.Errorf("%s: %s is %s, want %s", tt.name, tt.function, got, tt.want)
		}
	}
}
