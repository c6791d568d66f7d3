package cli

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/upgrade"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) doctor() *cobra.Command {
	var f sourceFlags
	var out outputFlags
	var sel selectFlags
	var many fleetFlags
	var nf nodeFlags
	var failOn, upgradeTo string
	var remember bool
	var d run.DoctorOptions
	var waitFor string
	cmd := &cobra.Command{
		Use:   "doctor [KIND/NAME] [FILE...]",
		Short: "Diagnose the control plane: what is wrong, why, and what to do",
		Long: `Sample the control plane for --window and report its problems, the most likely
cause first, with evidence and the next command to run. Given files, diagnose
those instead: captures, logs, metrics, kubectl output or support bundles.
Captures of several nodes from one incident give one diagnosis, as --ssh does.

Given an object, such as deploy/cart, node/w-1, svc/cart or pvc/data, answer
only for that, including a control-plane fault behind it. The exit code is then
that of the object. A file of that name wins. With -n alone, that namespace's
problems come first.

A text report comes at once if the first sample shows a critical cause, such as
a stopped component. An explicit --window is always sampled.
Anything that could not be checked is reported as unknown, never as healthy.

doctor writes nothing to the cluster, unless --probe is given or
KTRIAGE_STATE_CONFIGMAP names a ConfigMap, as NAME or NAMESPACE/NAME. A run on
one live cluster then continues from the report in that ConfigMap and stores its
own. If that fails, it only prints a note.

A run in which no function fails is recorded in the local state directory. Later
runs say what has changed since, and put new problems before the ones it had.
--last-healthy=false or KTRIAGE_LAST_HEALTHY=false turns that off. A report that
has plans is kept there too, for ktriage fix --problem.

--upgrade-to reports instead what stands in the way of an upgrade: go (ok or
warning), no-go (critical) or unknown.

Exit codes: 0 ok, 1 warning, 2 critical, 3 unknown, 64 usage error. Precedence:
critical, unknown, warning, ok. A run that reached no component, and found no
outage, exits with 3 whatever --fail-on says.`,
		Example: `  ktriage doctor
  ktriage doctor deploy/cart -n shop
  ktriage doctor --context prod -o json
  ktriage doctor --contexts 'prod-*' --summary
  ktriage doctor --etcd-endpoints https://10.0.0.1:2379 \
    --etcd-cacert ca.crt --etcd-cert client.crt --etcd-key client.key
  ktriage doctor --ssh
  ktriage doctor --ssh=cp-1,admin@10.0.0.2
  ktriage doctor --node
  ktriage doctor --probe
  ktriage doctor --wait 5m
  ktriage doctor --upgrade-to 1.35 --ssh
  ktriage doctor etcd.log kubelet.log
  ktriage doctor --from incident.tar.gz
  ktriage doctor --from must-gather.tar.gz --from etcd.log
  ktriage doctor --from monday.tar.gz --from tuesday.tar.gz`,
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if d.Workload, args, err = workloadAndFiles(args); err != nil {
				return err
			}
			return fileArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.UpgradeTo, d.For = upgrade.MinorOf(upgradeTo), report.ParseAwaited(waitFor)
			switch {
			case d.UpgradeTo == 0 && cmd.Flags().Changed("upgrade-to"):
				return usererr.Usagef("--upgrade-to %q is not a Kubernetes version such as 1.35", upgradeTo)
			case d.UpgradeTo != 0 && (len(sel.only)+len(d.Despite) > 0 || d.Baseline != ""):
				return usererr.Usagef("--upgrade-to cannot be used with --only, --despite or --baseline")
			case d.Workload.Name != "" && (d.UpgradeTo != 0 || d.Baseline != "" || many.asked() || nf.Only):
				return usererr.Usagef("a workload cannot be used with --upgrade-to, --baseline, --node or several contexts")
			case d.Wait < 0:
				return usererr.Usagef("--wait %s is negative", d.Wait)
			case d.Wait > 0 && (len(f.From) > 0 || many.asked()):
				return usererr.Usagef("--wait needs one live cluster, not files or several contexts")
			case d.Wait == 0 && len(d.Despite) > 0:
				return usererr.Usagef("--despite requires --wait")
			case waitFor != "" && (d.Wait == 0 || d.UpgradeTo != 0):
				return usererr.Usagef("--wait-for requires --wait, and cannot be used with --upgrade-to")
			case !d.For.IsValid():
				return usererr.Usagef("--wait-for: %q is not the name of a namespace", d.For.Namespace)
			case waitFor != "" && d.For.Problem == "" && !slices.ContainsFunc(a.Config.Checks(), func(c *checks.Check) bool { return c.ID == d.For.Check }):
				return usererr.Usagef("--wait-for: %q is not a check ID; ktriage checks lists them", d.For.Check)
			}
			for _, id := range d.Despite {
				if !identity.IsID(id) && !slices.ContainsFunc(a.Config.Checks(), func(c *checks.Check) bool { return string(c.ID) == id }) {
					return usererr.Usagef("--despite: %q is not a check ID; ktriage checks lists them", id)
				}
			}
			d.Namespace = f.Kube.Overrides.Context.Namespace
			d.Workload = inNamespace(d.Workload, d.Namespace)
			if err := f.ValidatePeriod(a.Now()); err != nil {
				return err
			}
			bar, err := parseFailOn(failOn)
			if err != nil {
				return err
			}
			if err := out.check(); err != nil {
				return err
			}
			chosen, err := a.Config.Enabled(sel.only)
			if err != nil {
				return err
			}
			var state delivery.Options
			if err := state.UseState(a.Env, len(f.From) == 0); err != nil {
				return err
			}
			if many.asked() {
				return a.fleet(cmd.Context(), cmd.Flags(), &many, &out, bar)
			}
			nf.SSH.Deep, a.Forgetful = d.Deep, !remember
			d.Source, d.Node = f.options(), nf.options()
			d.Checks, d.Named, d.Quick = chosen, sel.only, out.format == "text"
			if dir, err := fix.ObjectJournal(a.Env, ""); err == nil {
				d.Journal = dir
			}
			d.Passes = func(o run.Outcome) bool { return doctorExit(o, bar) == nil }
			if state.ConfigMap != "" && d.UpgradeTo == 0 { // the next diagnosis could not continue from its report
				store, err := delivery.Open(cmd.Context(), a.Env, &f.Kube, &state)
				if err != nil {
					return err
				}
				defer store.Close()
				d.Continue = store.Continue
			}
			defer a.noteUnreadInput(cmd, f.From)
			outcome, err := a.Doctor(cmd.Context(), d)
			if err == nil && len(f.From) == 0 && d.UpgradeTo == 0 && len(d.Named) == 0 {
				a.storePlans(d, outcome.Report)
			}
			// A program that asked for a document gets one even for unreadable input.
			if err == nil || outcome.Report != nil && out.format != "text" {
				err = cmp.Or(out.write(a, outcome.Report), err)
			}
			if err != nil {
				return err
			}
			return doctorExit(outcome, bar)
		},
	}
	f.add(cmd.Flags(), true)
	f.addPeriod(cmd.Flags(), "look back to this time, or for this long (default 1h); with log files, diagnose only that period, even if its trouble has ended")
	f.addProbe(cmd.Flags())
	f.addLogs(cmd.Flags(), false)
	f.addPrometheus(cmd.Flags())
	nf.add(cmd.Flags())
	nf.addSSH(cmd.Flags())
	out.add(cmd.Flags())
	out.addFull(cmd.Flags())
	sel.add(cmd.Flags())
	many.add(cmd.Flags())
	cmd.Flags().StringVar(&failOn, "fail-on", "warning", "lowest `status` that gives a non-zero exit code: warning, unknown, critical or never")
	cmd.Flags().StringVar(&d.Record, "record", "", "also save a capture of this run to `FILE`.tar.gz")
	cmd.Flags().StringVar(&d.Baseline, "baseline", "", "compare with this report or capture `FILE`, in place of the last healthy run; only changes affect the exit code")
	cmd.Flags().StringVar(&upgradeTo, "upgrade-to", "", "report what blocks an upgrade to this Kubernetes `version`, such as 1.35")
	cmd.Flags().BoolVar(&remember, "last-healthy", true, "compare with the last healthy run, and record this one if it is healthy")
	cmd.Flags().BoolVar(&d.Deep, "deep", false, deepUsage)
	cmd.Flags().DurationVar(&d.Wait, "wait", 0, "repeat the run for up to this long, until no problem is ongoing; only the last report is printed")
	cmd.Flags().StringVar(&waitFor, "wait-for", "", "with --wait, wait for this `problem` and ignore minor other warnings; give its ID, CHECK or CHECK@NAMESPACE")
	cmd.Flags().StringSliceVar(&d.Despite, "despite", nil, "with --wait, ignore these `problems` if they are only warnings; give their IDs or checks")
	return cmd
}

// workloadAndFiles sorts the arguments. An existing file stays one, even if it is named like a workload.
func workloadAndFiles(args []string) (w workload.Ref, files []string, _ error) {
	for _, arg := range args {
		switch ref, isWorkload := workload.Parse(arg); {
		case isInput(arg) || looksLikeFile(arg) || (!isWorkload && !looksLikeObject(arg)):
			files = append(files, arg)
		case !isWorkload:
			return w, nil, usererr.Hint(usererr.Usagef("%s is neither a file nor an object that ktriage takes (deploy, sts, ds, job, pod, node, svc or pvc)", arg),
				"without it, ktriage doctor checks the whole cluster")
		case w.Name != "":
			return w, nil, usererr.Usagef("ktriage takes one workload, got %s and %s", w, ref)
		default:
			w = ref
		}
	}
	return w, files, nil
}

// inNamespace gives a namespace to an object that has one. The object may be zero.
func inNamespace(w workload.Ref, namespace string) workload.Ref {
	if w.Name != "" && w.Kind != workload.Node {
		w.Namespace = namespace
	}
	return w
}

// looksLikeObject reports whether a missing path, such as node/cp-1, was meant as kubectl's KIND/NAME.
func looksLikeObject(arg string) bool {
	kind, name, _ := strings.Cut(arg, "/")
	return len(validation.IsDNS1035Label(kind)) == 0 && len(validation.IsDNS1123Subdomain(name)) == 0 && !isInput(kind)
}

// looksLikeFile reports whether a missing path, such as deploy/values.yaml, was meant as a file.
func looksLikeFile(arg string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json", ".log", ".txt", ".gz", ".tgz", ".tar", ".zip"}, filepath.Ext(arg))
}

// deepUsage tells what is looked at on demand only, and what it costs.
const deepUsage = "also compare etcd members' data hashes; each reads its whole database (seconds per GiB)"
