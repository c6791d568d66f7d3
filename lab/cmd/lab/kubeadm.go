package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const kubeadmUsage = `
usage: lab kubeadm COMMAND      a cluster made by kubeadm, with real kubelets and containers

  check [-nodes 3]              explain why this machine cannot host it, if it cannot
  install [-addons] [VERSION]   fill the cache; up does this when needed
  up [-nodes 3] [-fault NAME]   create the cluster, with $KTRIAGE_BIN on every machine
     [-kubernetes VERSION]      1.30, 1.32, 1.33, 1.34 (the default), or 1.38, which is compiled
     [-workers N]               with N nodes for applications, and the pod network as a DaemonSet
     [-layout NAME]             stacked (the default), etcd-unit, units, or k0s with the binary in $KTRIAGE_K0S
     [-customised]              with quoted and split flags, comments, sidecars and backup copies
     [-production]              with OIDC, audit, encryption, CIS hardening, keepalived and no kube-proxy
     [-addons]                  with metrics-server, Kueue and local-path-provisioner
  upgrade VERSION               run kubeadm upgrade on every node, and replace its kubelet
  exec MACHINE COMMAND...       run a command on workstation, cp-N or worker-N
  job VARIANT [ARG...]          run the CronJob of deploy/kustomize/VARIANT once, with extra arguments
  fault [NAME]                  inject a fault and wait for its effect, or list the faults
  logs DIR                      save the journals, pod logs and manifests of every node
  down                          stop the cluster and remove its files
`

const layoutUsage = "how the control plane is run: stacked (the default), etcd-unit, units or k0s"

func kubeadmCommand(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errUsage
	}
	command, args := args[0], args[1:]
	switch {
	case command == "up", command == "check":
		return kubeadmUp(ctx, command, args)
	case command == "install":
		return kubeadmInstall(ctx, args)
	case command == "down" && len(args) == 0:
		return kubeadm.Down(ctx, kubeadm.DefaultDir())
	case command == "fault" && len(args) == 0:
		for _, f := range slices.Concat(kubeadm.Faults(), kubeadm.LayoutFaults(), []kubeadm.Fault{kubeadm.DiskHog}) {
			want := f.Cause.String()
			if f.Pending != nil {
				want = fmt.Sprintf("ktriage pending to name %q", f.Pending)
			}
			fmt.Printf("%s\n\t%s\n\twant %s\n", f.Name, f.Doc, want)
			if f.KnownMiss != "" {
				fmt.Printf("\tknown miss: %s\n", f.KnownMiss)
			}
		}
		return nil
	}
	var run func(context.Context, *kubeadm.Lab, []string) error
	switch {
	case command == "exec" && len(args) >= 2:
		run = kubeadmExec
	case command == "job" && len(args) >= 1:
		run = kubeadmJob
	case command == "fault" && len(args) == 1:
		run = kubeadmFault
	case command == "upgrade" && len(args) == 1:
		run = func(ctx context.Context, lab *kubeadm.Lab, args []string) error {
			return lab.Upgrade(ctx, args[0], os.Stderr)
		}
	case command == "logs" && len(args) == 1:
		run = func(ctx context.Context, lab *kubeadm.Lab, args []string) error { return lab.SaveLogs(ctx, args[0]) }
	default:
		return fmt.Errorf("%w: kubeadm %s with %d arguments", errUsage, command, len(args))
	}
	lab, err := kubeadm.Open(kubeadm.DefaultDir())
	if err != nil {
		return err
	}
	return run(ctx, lab, args)
}

func kubeadmInstall(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("kubeadm install", flag.ContinueOnError)
	addOns := flags.Bool("addons", false, "also build metrics-server, Kueue and local-path-provisioner")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if flags.NArg() > 1 {
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(1))
	}
	release, err := kubeadm.FindRelease(flags.Arg(0))
	if err != nil {
		return err
	}
	software, err := kubeadm.Install(ctx, release, os.Stderr)
	if err != nil || !*addOns {
		return err
	}
	_, err = software.InstallAddOns(ctx, os.Stderr)
	return err
}

func kubeadmUp(ctx context.Context, command string, args []string) error {
	flags := flag.NewFlagSet("kubeadm "+command, flag.ContinueOnError)
	nodes := flags.Int("nodes", 1, "number of control-plane nodes: 1 or 3")
	line := flags.String("kubernetes", "", "minor `version` of Kubernetes (default: 1.34)")
	workers := flags.Int("workers", 0, "number of worker nodes")
	var layout kubeadm.Layout
	flags.Var(&layout, "layout", layoutUsage)
	customised := flags.Bool("customised", false, "give cp-1 manifests that an operator has worked on")
	production := flags.Bool("production", false, "customise the cluster as production ones are; one node only")
	addOns := flags.Bool("addons", false, "run metrics-server, Kueue and local-path-provisioner")
	name := flags.String("fault", "", "inject this fault once the cluster is up")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(0))
	}
	if command == "check" {
		return kubeadm.Preflight(ctx, kubeadm.DefaultDir(), *nodes+*workers)
	}
	f, err := kubeadm.FindFault(*name)
	if *name != "" && err != nil {
		return err
	}
	o := kubeadm.Options{
		Nodes: *nodes, Workers: *workers, Layout: cmp.Or(layout, f.Layout), Kubernetes: *line, NoCNI: f.NoCNI, Customised: *customised, Production: *production,
		AddOns: *addOns, Ktriage: os.Getenv(ktriageEnv),
	}
	lab, err := kubeadm.Up(ctx, kubeadm.DefaultDir(), o, os.Stderr)
	if err != nil || *name == "" {
		return err
	}
	return lab.Inject(ctx, f)
}

// kubeadmExec replaces this process, so that the command gets the terminal and decides the exit code.
func kubeadmExec(ctx context.Context, lab *kubeadm.Lab, args []string) error {
	m, err := lab.Machine(args[0])
	if err != nil {
		return err
	}
	cmd := m.Command(ctx, args[1:]...)
	if cmd.Err != nil {
		return cmd.Err
	}
	return syscall.Exec(cmd.Path, cmd.Args, append(cmd.Env, "TERM="+os.Getenv("TERM")))
}

func kubeadmJob(ctx context.Context, lab *kubeadm.Lab, args []string) error {
	if err := lab.Deploy(ctx, args[0]); err != nil {
		return err
	}
	out, err := lab.RunJob(ctx, "ktriage", args[1:]...)
	fmt.Println(out.Stdout)
	if err == nil && out.Exit != 0 {
		err = fmt.Errorf("the pod exited with code %d", out.Exit)
	}
	return err
}

func kubeadmFault(ctx context.Context, lab *kubeadm.Lab, args []string) error {
	f, err := kubeadm.FindFault(args[0])
	if err != nil {
		return err
	}
	return lab.Inject(ctx, f)
}
