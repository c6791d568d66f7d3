package pending

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/controllers"
)

func TestAQuotaPatchOnlyRaises(t *testing.T) {
	for _, c := range []struct {
		hard    string
		missing int
		want    string
	}{
		{"requests.cpu=2", 2, `spec.hard["requests.cpu"]=3500m`},
		{"requests.cpu=2", 0, `spec.hard["requests.cpu"]=2500m`},
		{"pods=50", 2, "retry-workloads"}, // the CPU limit was removed after the rejection
	} {
		r := refusal{name: "small"}
		r.Namespace, r.Missing = "shop", c.missing
		r.Message = "exceeded quota: small, requested: requests.cpu=1, used: requests.cpu=1500m, limited: requests.cpu=2"
		q := controllers.Quota{Namespace: "shop", Name: "small", Hard: amounts(c.hard), Used: amounts("requests.cpu=1500m")}
		var g Group
		g.Changes = r.quota(&g, Input{Quotas: []controllers.Quota{q}}, []refusal{r})
		if !strings.Contains(g.Changes[0].settled().Commands[0], c.want) {
			t.Errorf("%+v: got %+v", c, g.Changes)
		}
	}
}
