// Lab builds, runs and breaks a real Kubernetes control plane on this machine.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/ktriage/ktriage/lab/matrix"
)

const usage = `usage: lab build [OPTION...] | up [OPTION...] | status | env | fault [NAME] | heal [-keep] | matrix [OPTION...] | repairs [OPTION...] | incidents [OPTION...] | reports [OPTION...] | generate [OPTION...] | slow [OPTION...] | demo FILE | down

  build   build the programs of the control plane, once (-kubernetes 1.34: a prebuilt line; -etcd: only etcd)
  up      start a lab and wait until it is healthy (up -h lists its options)
  status  show its processes
  env     print what a shell needs to use it: eval "$(lab env)"
  fault   inject a fault, or list all
  heal    undo the fault and wait until the lab is healthy (-keep: keep its logs and restart counts)
  matrix  try ktriage on all faults, each on a lab that is fit (matrix -h lists its options)
  repairs run the repairs that ktriage prints for the faults of both labs, or for scripted or generated ones (repairs -h lists its options)
  incidents follow the reports of scripted faults under seeded conditions, and grade how each incident ends (incidents -h lists its options)
  reports save what ktriage says about scripted faults with only a kubeconfig, for a reader to grade (reports -h lists its options)
  generate grade ktriage on seeded changes to kubeadm clusters (generate -h lists its options)
  slow     grade ktriage on seeded slow faults in a running kubeadm cluster of three nodes (slow -h lists its options)
  postmortems grade ktriage on public incidents in a kubeadm cluster (postmortems -h lists its options)
  demo    slow its disks, and record it with every command that can replay it, into one FILE
  down    stop it and remove its files
` + kubeadmUsage

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Setenv(matrix.HealthyEnv, "false")
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "lab: %v\n", err)
		if errors.Is(err, errUsage) {
			fmt.Fprint(os.Stderr, usage)
			os.Exit(64)
		}
		os.Exit(1)
	}
}

var errUsage = errors.New("wrong usage")

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errUsage
	}
	commands := map[string]func(context.Context, []string) error{
		"build": buildCommand, "up": up, "status": status, "env": env,
		"fault": fault, "heal": heal, "matrix": matrixCommand, "demo": demo, "down": down, "supervise": supervise,
		"kubeadm": kubeadmCommand, "repairs": repairsCommand, "generate": generateCommand, "slow": slowCommand, "postmortems": postmortemsCommand,
		"reports": reportsCommand, "incidents": incidentsCommand,
	}
	command, ok := commands[args[0]]
	if !ok {
		return fmt.Errorf("%w: no command %q", errUsage, args[0])
	}
	return command(ctx, args[1:])
}
