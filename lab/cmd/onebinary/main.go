//go:build k3s

// Onebinary runs API server, controller manager and scheduler as one process with
// one set of metrics, as k3s does. Its arguments are those of each component,
// behind the component's name.
//
// The build constraint keeps "go vet ./..." and "go test ./..." from compiling all of Kubernetes.
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/spf13/pflag"
	cliflag "k8s.io/component-base/cli/flag"
	apiserver "k8s.io/kubernetes/cmd/kube-apiserver/app"
	controllers "k8s.io/kubernetes/cmd/kube-controller-manager/app"
	controlleroptions "k8s.io/kubernetes/cmd/kube-controller-manager/app/options"
	scheduler "k8s.io/kubernetes/cmd/kube-scheduler/app"
	scheduleroptions "k8s.io/kubernetes/cmd/kube-scheduler/app/options"
)

func main() {
	args := split(os.Args[1:])
	errs := make(chan error)
	run := func(name string, f func(context.Context, []string) error) {
		go func() { errs <- fmt.Errorf("%s exited: %v", name, f(context.Background(), args[name])) }()
	}
	run("kube-apiserver", func(_ context.Context, args []string) error {
		command := apiserver.NewAPIServerCommand()
		command.SetArgs(args)
		return command.Execute()
	})
	run("kube-controller-manager", runControllers)
	run("kube-scheduler", runScheduler)
	fmt.Fprintf(os.Stderr, "time=%q level=fatal msg=%q\n", time.Now().Format(time.RFC3339), <-errs)
	os.Exit(1)
}

// split tells what belongs to each component.
func split(args []string) map[string][]string {
	out, of := map[string][]string{}, ""
	for _, a := range args {
		if slices.Contains([]string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}, a) {
			of = a
			continue
		}
		out[of] = append(out[of], a)
	}
	return out
}

// The commands of both components want to handle signals, which only one in a
// process may: so their parts are put together here.
func runControllers(ctx context.Context, args []string) error {
	waitForAPI()
	o, err := controlleroptions.NewKubeControllerManagerOptions()
	if err != nil {
		return err
	}
	flags := o.Flags(controllers.KnownControllers(), controllers.ControllersDisabledByDefault(), controllers.ControllerAliases())
	o.ParsedFlags = &flags
	if err := parse(flags, args); err != nil {
		return err
	}
	c, err := o.Config(ctx, controllers.KnownControllers(), controllers.ControllersDisabledByDefault(), controllers.ControllerAliases())
	if err != nil {
		return err
	}
	return controllers.Run(ctx, c.Complete())
}

func runScheduler(ctx context.Context, args []string) error {
	waitForAPI()
	o := scheduleroptions.NewOptions()
	if err := parse(*o.Flags, args); err != nil {
		return err
	}
	config, s, err := scheduler.Setup(ctx, o)
	if err != nil {
		return err
	}
	return scheduler.Run(ctx, config, s)
}

func parse(flags cliflag.NamedFlagSets, args []string) error {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, f := range flags.FlagSets {
		all.AddFlagSet(f)
	}
	return all.Parse(args)
}

// waitForAPI returns when the API server is ready and has made the roles that the
// others need.
func waitForAPI() {
	// It is this process.
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}, Timeout: 5 * time.Second}
	for {
		resp, err := client.Get("https://127.0.0.1:6443/readyz")
		if err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return
			}
		}
		time.Sleep(200 * time.Millisecond)
	}
}
