package delivery

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// StateVariable names the ConfigMap in which doctor and serve keep their last report.
const StateVariable = "KTRIAGE_STATE_CONFIGMAP"

// maxStateWait bounds each read and write of that ConfigMap.
const maxStateWait = 3 * time.Second

// UseState makes the ConfigMap in KTRIAGE_STATE_CONFIGMAP, if any, a best-effort
// destination of a live run: a failure to read or write it is only a note.
func (o *Options) UseState(env *run.Env, live bool) error {
	value := env.Getenv(StateVariable)
	if value == "" {
		return nil
	}
	namespace, name, qualified := strings.Cut(value, "/")
	if !qualified {
		namespace, name = "", value
	}
	if qualified && len(validation.IsDNS1123Label(namespace)) > 0 || len(validation.IsDNS1123Subdomain(name)) > 0 {
		return usererr.Usagef("%s=%q: want a ConfigMap's NAME or NAMESPACE/NAME", StateVariable, value)
	}
	if live {
		o.ConfigMap, o.Namespace, o.Name, o.bestEffort = value, namespace, name, true
	}
	return nil
}

// connectForState creates the client, and completes a name without a namespace as kubectl does.
func (d *Delivery) connectForState(kube *run.Kubeconfig) error {
	if !kube.Rereadable() {
		return errors.New("the kubeconfig is not a regular file, and can be read only once")
	}
	conf, err := kube.ToRESTConfig()
	if err != nil {
		return err
	}
	if d.to.Namespace == "" {
		if d.to.Namespace, _, err = kube.ToRawKubeConfigLoader().Namespace(); err != nil {
			return err
		}
		d.to.ConfigMap = d.to.Namespace + "/" + d.to.Name
	}
	d.kube, err = writer.NewKube(conf, "ktriage/"+d.env.Version)
	return err
}

// keepState writes the ConfigMap and reports whether it did. It prints at most one
// note, and does not repeat that of the previous run.
func (d *Delivery) keepState(ctx context.Context, rep *report.Report, isLate bool) bool {
	ctx, cancel := context.WithTimeout(ctx, maxStateWait)
	defer cancel()
	note := d.deferred
	err := d.putConfigMap(ctx, rep, isLate)
	if err != nil {
		remedy := "check the connection to the API server"
		switch {
		case errors.Is(err, deliver.ErrForeign):
			remedy = "name another ConfigMap"
		case principal.IsAnonymous(principal.DeniedIn(err.Error())):
			remedy = "log in"
		case writer.IsForbidden(err):
			remedy = fmt.Sprintf("grant the Role that %s permissions%s prints", d.env.Name, d.to.words())
		}
		note = fmt.Sprintf("the state is not stored for the next run: %v; %s, or unset %s", err, remedy, StateVariable)
	}
	if note != "" && note != d.noted {
		d.env.Note("%s", note)
	}
	d.noted = note
	return err == nil
}

// Continue is a run.DoctorOptions.Continue that stores each report for the next run.
func (d *Delivery) Continue(ctx context.Context, o *run.Origin, j run.Job, diagnose run.Diagnosis) (*report.Report, error) {
	rep, err := d.diagnose(ctx, o, j, diagnose)
	if err != nil {
		return nil, err
	}
	kept := *rep
	if rep.Kept() != nil {
		shown := *rep.LastHealthy
		shown.Record, rep.LastHealthy = nil, &shown
	}
	d.Deliver(ctx, &kept)
	return rep, nil
}
