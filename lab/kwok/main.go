// Kwok is the upstream controller, made to write as the field manager "kubelet".
package main

import (
	"log"
	"os"

	"github.com/spf13/pflag"
	"sigs.k8s.io/kwok/pkg/config"
	"sigs.k8s.io/kwok/pkg/kwok/cmd"
	kwoklog "sigs.k8s.io/kwok/pkg/log"
	"sigs.k8s.io/kwok/pkg/utils/signals"
)

func main() {
	// The field manager comes from the User-Agent, which kwok takes from here. Renaming the
	// process instead would make ktriage on a node take it for the real kubelet.
	os.Args[0] = "kubelet"

	// The configuration file is read before the command's own flags are defined.
	early := pflag.NewFlagSet("kwok", pflag.ContinueOnError)
	early.ParseErrorsAllowlist.UnknownFlags = true
	ctx, _ := kwoklog.InitFlags(signals.SetupSignalContext(), early)
	ctx, err := config.InitFlags(ctx, early)
	if err != nil {
		log.Fatal(err)
	}
	controller := cmd.NewCommand(ctx)
	controller.PersistentFlags().AddFlagSet(early)
	if err := controller.ExecuteContext(ctx); err != nil {
		log.Fatal(err)
	}
}
