package delivery

import (
	"net/url"
	"strings"

	"github.com/ktriage/ktriage/internal/config/permissions"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	sender "github.com/ktriage/ktriage/internal/report/publish/deliver/live"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// Options say where a report goes.
type Options struct {
	Dir         string
	Keep        int    // runs to keep in Dir
	ConfigMap   string // NAMESPACE/NAME
	Events      bool
	Webhook     string
	Always      bool // call the webhook even if nothing changed
	OpenReports bool
	Baseline    string
	Record      string // file for a capture; may be empty

	Namespace, Name string // of the ConfigMap; set by ParseConfigMap

	hook       *sender.Webhook
	bestEffort bool // the ConfigMap is from UseState
}

// Complete reads the webhook from the environment and validates the options.
func (o *Options) Complete(env *run.Env) error {
	if o.Record == "-" {
		return usererr.Usagef("--record needs the name of a file")
	}
	if err := o.openWebhook(env); err != nil {
		return err
	}
	if err := o.CheckStorage(); err != nil {
		return err
	}
	switch {
	case o.Dir == "" && o.ConfigMap == "" && !o.Events && o.hook == nil && !o.OpenReports:
		return usererr.Hint(usererr.Usagef("report wants to know where to: --dir, --to-configmap, --events, --webhook or --openreports"),
			"to see a report here: "+env.Name+" doctor")
	case o.Events && o.Dir == "" && o.ConfigMap == "" && o.Baseline == "":
		return usererr.Hint(usererr.Usagef("--events needs a stored report to compare with"),
			"add --dir, --to-configmap or --baseline")
	}
	return nil
}

// openWebhook leaves the hook nil if neither the flag nor the environment names one.
func (o *Options) openWebhook(env *run.Env) error {
	name := "--webhook"
	if o.Webhook == "" {
		o.Webhook, name = env.Getenv("KTRIAGE_WEBHOOK_URL"), "KTRIAGE_WEBHOOK_URL"
	}
	if o.Webhook == "" {
		return nil
	}
	u, err := url.Parse(o.Webhook)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" {
		return usererr.Usagef("%s is not a URL such as https://HOST/PATH", name) // what it is may be a secret
	}
	o.hook = &sender.Webhook{URL: u, Authorization: env.Getenv("KTRIAGE_WEBHOOK_AUTHORIZATION"), Agent: "ktriage/" + env.Version}
	return nil
}

// CheckStorage validates the options that say where reports are kept.
func (o *Options) CheckStorage() error {
	if o.Keep < 1 {
		return usererr.Usagef("--keep must be at least 1, got %d", o.Keep)
	}
	return o.ParseConfigMap()
}

// ParseConfigMap splits ConfigMap into Namespace and Name.
func (o *Options) ParseConfigMap() error {
	if o.ConfigMap == "" {
		return nil
	}
	var ok bool
	if o.Namespace, o.Name, ok = strings.Cut(o.ConfigMap, "/"); !ok || o.Namespace == "" || o.Name == "" || strings.Contains(o.Name, "/") {
		return usererr.Usagef("--to-configmap %q: want NAMESPACE/NAME", o.ConfigMap)
	}
	return nil
}

// store names the place that has the full report, or is empty.
func (o *Options) store() string {
	if o.Dir == "" && o.ConfigMap != "" {
		return "ConfigMap " + o.ConfigMap
	}
	return o.Dir
}

// words are the flags of permissions for what is written to a cluster.
func (o *Options) words() string {
	out := ""
	if o.ConfigMap != "" {
		out += " --to-configmap " + o.ConfigMap
	}
	if o.Events {
		out += " --events"
	}
	if o.OpenReports {
		out += " --openreports"
	}
	return out
}

// Needs returns the write permissions for these destinations and, optionally, for etcd recipes.
func (o *Options) Needs(recipes bool) []permissions.Need {
	w := permissions.Writing{
		Namespace: o.Namespace, Name: o.Name, Events: o.Events, ReportName: deliver.ReportName,
		Recipes: recipes, Lease: writer.LeaseName,
	}
	if o.OpenReports {
		for _, api := range deliver.ReportAPIs {
			w.Reports = append(w.Reports, permissions.Resource{Group: api.Group, Name: api.Resource})
		}
	}
	return w.Needs()
}
