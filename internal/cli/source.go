package cli

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// sourceFlags fill in run.Options.
type sourceFlags struct {
	run.Options
	etcdSSH run.SSHOptions // see addEtcdSSH
	flags   *pflag.FlagSet // nil if the command has only the connection flags
}

// options returns the parsed flags.
func (f *sourceFlags) options() run.Options {
	opts := f.Options
	if f.flags != nil {
		opts.WindowSet = f.flags.Changed("window")
		opts.NoFollowUp = f.flags.Changed("logs") && f.flags.Lookup("logs").Value.String() == "false"
	}
	return opts
}

func (f *sourceFlags) add(fs *pflag.FlagSet, recordings bool) {
	f.addReach(fs)
	fs.DurationVar(&f.Window, "window", 10*time.Second, "sampling window; extends up to 30s if there are too few samples")
	f.flags = fs
	fs.DurationVar(&f.Timeout, "timeout", time.Minute, "time limit for collecting data")
	if recordings {
		fs.StringArrayVarP(&f.From, "from", "f", nil, "read this `path` instead of a cluster: a capture, file, directory or archive, - for standard input, or demo; repeatable")
		fs.StringVar(&f.At, "at", "", "`time` of the input files, as 2006-01-02T15:04:05Z (default: their latest timestamp)")
	}
}

// fileArgs is for commands whose arguments are the same as --from.
func fileArgs(cmd *cobra.Command, files []string) error {
	for _, file := range files {
		if err := strayValue(cmd, file); err != nil {
			return err
		}
		if err := cmd.Flags().Set("from", file); err != nil {
			return usererr.Usage(err)
		}
	}
	return nil
}

// isInput reports whether --from could read an argument.
func isInput(arg string) bool {
	_, err := os.Stat(arg)
	return err == nil || run.IsDemo(arg) || arg == "-"
}

// savedFiles are the reports or captures of a command that reads no cluster.
type savedFiles []string

func (s *savedFiles) add(fs *pflag.FlagSet) {
	fs.StringArrayVarP((*[]string)(s), "from", "f", nil, "read this `file`; the same as an argument")
}

// or returns the files of either spelling. Mixed, their order would be lost.
func (s savedFiles) or(args []string) ([]string, error) {
	if len(s) > 0 && len(args) > 0 {
		return nil, usererr.Usagef("give the files either as arguments or with --from, not both")
	}
	return slices.Concat(s, args), nil
}

// addReach adds what says how a live cluster is reached.
func (f *sourceFlags) addReach(fs *pflag.FlagSet) {
	addKubeFlags(fs, &f.Kube)
	fs.StringSliceVar(&f.Etcd.Endpoints, "etcd-endpoints", nil, "etcd client `URLs` (default $ETCDCTL_ENDPOINTS, or discovered from pods)")
	fs.StringVar(&f.Etcd.CACert, "etcd-cacert", "", "CA `file` of etcd's serving certificates; ETCDCTL_CACERT")
	fs.StringVar(&f.Etcd.Cert, "etcd-cert", "", "client certificate `file` for etcd; ETCDCTL_CERT")
	fs.StringVar(&f.Etcd.Key, "etcd-key", "", "key `file` of the client certificate for etcd; ETCDCTL_KEY")
	fs.BoolVar(&f.Etcd.InsecureSkipVerify, "etcd-insecure-skip-tls-verify", false, "do not verify etcd's serving certificates")
	fs.StringVar(&f.Etcd.User, "etcd-user", "", "`name[:password]` for etcd authentication; ETCDCTL_USER")
	fs.StringVar(&f.Etcd.Password, "etcd-password", "", "`password` of --etcd-user; prefer ETCDCTL_PASSWORD or the prompt")
	fs.StringVar(&f.Etcd.Store, "etcd-store", "", "use the separate etcd of this `resource`, such as events; overrides --etcd-endpoints")
	fs.Var(etcdVia{&f.Etcd.ViaExec}, "etcd-via", "`route` to etcd: direct, or exec to run etcdctl in its pods without a client certificate")
	fs.Var(distributionValue{&f.Distribution}, "distribution", "`name` of the Kubernetes distribution, if it is not recognised: "+strings.Join(distro.Names(), ", "))
	fs.StringVar(&f.NodeName, "node-name", "", "name of the `node` that ktriage runs on, whose components it then contacts directly (env NODE_NAME)")
	fs.Var(accountValue{&f.MetricsAccount}, "metrics-service-account", "read the scheduler's and controller manager's metrics with a short-lived token of the ServiceAccount `[NAMESPACE/]NAME` (default kube-public/ktriage-metrics, if you have no client certificate)")
	fs.BoolVar(&f.ForwardToken, "forward-token", false, "send the kubeconfig's own token to those components, although their certificates cannot be verified; --metrics-service-account overrides it")
	fs.Float64Var(&f.QPS, "max-qps", live.DefaultQPS, "maximum requests per second")
	fs.IntVar(&f.MaxInFlight, "max-in-flight", 8, "maximum concurrent requests")
	fs.Var(&budgetValue{to: &f.Budget}, "budget", "total limits, such as requests=200,bytes=50Mi,seconds=20; the lowest-priority requests are skipped and their checks report unknown")
}

// addPrometheus adds what says where metrics of longer ago are.
func (f *sourceFlags) addPrometheus(fs *pflag.FlagSet) {
	fs.StringVar(&f.Prometheus.URL, "prometheus", "", "read metrics from the Prometheus, Thanos, Mimir or VictoriaMetrics at this `URL`; rates cover the past --window, 5m by default")
	fs.StringVar(&f.Prometheus.Match, "prometheus-match", "", "`LABELS` that select this cluster's series, such as cluster=\"prod\"")
	fs.StringVar(&f.Prometheus.TokenFile, "prometheus-token-file", "", "`file` of a bearer token for Prometheus")
	fs.StringVar(&f.Prometheus.UserFile, "prometheus-user-file", "", "`file` of USER:PASSWORD for Prometheus")
	fs.StringVar(&f.Prometheus.CACert, "prometheus-cacert", "", "CA `file` of Prometheus' certificate")
	fs.StringArrayVar(&f.Prometheus.Headers, "prometheus-header", nil, "a `HEADER` for Prometheus, such as 'X-Scope-OrgID: team'; may be repeated")
}

// addLogs adds what says whether, and how much of, the control plane's logs is
// read.
func (f *sourceFlags) addLogs(fs *pflag.FlagSet, usually bool) {
	usage := "read the control-plane pods' logs, including previous containers"
	if !usually {
		usage += "; by default, only those that may explain a problem"
	}
	fs.BoolVar(&f.Logs, "logs", usually, usage)
	lines, since := defaultLogLimits()
	fs.IntVar(&f.LogLines, "log-lines", lines, "maximum lines per log")
	fs.DurationVar(&f.LogSince, "log-since", since, "maximum age of log lines")
}

func defaultLogLimits() (lines int, since time.Duration) {
	budget := logs.Default()
	return budget.Lines, time.Duration(budget.SinceSeconds) * time.Second
}

// addKubeFlags adds kubectl's connection flags. k8s.io/cli-runtime has them too, but it
// imports kustomize's plugin loader, which disables dead code elimination.
func addKubeFlags(fs *pflag.FlagSet, k *run.Kubeconfig) {
	fs.StringVar(&k.File, "kubeconfig", "", "kubeconfig `file` (default $KUBECONFIG, ~/.kube/config, or this control-plane node's)")
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	names.AuthOverrideFlags.Username = clientcmd.FlagInfo{} // no API server takes passwords any more
	names.AuthOverrideFlags.Password = clientcmd.FlagInfo{}
	names.Timeout.Description = `how long the API server may take to begin an answer, for example 5s; "0" means 5s, 15s for the metrics of a busy one, and for a repair 10s to read and 35s to write`
	k.Overrides.ClusterDefaults = clientcmd.ClusterDefaults
	clientcmd.BindOverrideFlags(&k.Overrides, fs, names)
	fs.StringArrayVar(&k.UserExtra, "as-user-extra", nil, "User extras to impersonate for the operation, as `KEY=VALUE`; can be repeated")
}

func (f *sourceFlags) addPeriod(fs *pflag.FlagSet, since string) {
	fs.Var(sinceValue{timeValue{&f.Since}, &f.Last}, "since", since)
	fs.Var(timeValue{&f.Until}, "until", "with files: diagnose the log lines and events up to this time")
}

// usualWindow changes how long is watched if --window is not given.
func usualWindow(fs *pflag.FlagSet, f *sourceFlags, d time.Duration, usage string) {
	w := fs.Lookup("window")
	f.Window, w.DefValue, w.Usage = d, d.String(), usage
}

// nodeFlags fill in run.NodeOptions.
type nodeFlags struct {
	run.NodeOptions
	flags *pflag.FlagSet
}

func (f *nodeFlags) add(fs *pflag.FlagSet) {
	f.flags = fs
	fs.BoolVar(&f.Only, "node", false, "check only this node, without the Kubernetes API")
	fs.StringVar(&f.Root, "host-root", "", "`directory` where the node's root is mounted, including proc, sys and dev (or HOST_PROC, HOST_SYS, HOST_DEV)")
}

// chooseHosts is the value of --ssh without one.
const chooseHosts = "auto"

// addSSH adds --ssh. It is no setting, so that neither a file nor the environment can turn it on.
func (f *nodeFlags) addSSH(fs *pflag.FlagSet) {
	fs.Var(sshValue{&f.SSH}, "ssh", "also collect on the control-plane and suspect nodes with ssh and sudo -n; or name the `hosts`: --ssh=cp-1,admin@10.0.0.2")
	fs.Lookup("ssh").NoOptDefVal = chooseHosts
}

type sshValue struct{ to *run.SSHOptions }

func (v sshValue) Type() string { return "hosts" }

func (v sshValue) String() string {
	if v.to == nil || !v.to.On {
		return ""
	}
	return cmp.Or(strings.Join(v.to.Hosts, ","), chooseHosts)
}

func (v sshValue) Set(s string) error {
	switch v.to.On = s != "false"; s {
	case "false", "true", chooseHosts:
		v.to.Hosts = nil
	default:
		v.to.Hosts = append(v.to.Hosts, strings.Split(s, ",")...)
	}
	return nil
}

func (f *nodeFlags) options() run.NodeOptions {
	n := f.NodeOptions
	n.Never = !n.Only && f.flags.Changed("node")
	n.ClusterNamed = namesCluster(f.flags)
	return n
}

func namesCluster(fs *pflag.FlagSet) bool {
	return slices.ContainsFunc([]string{"kubeconfig", "context", "cluster", "server", "user", "token"}, fs.Changed)
}
