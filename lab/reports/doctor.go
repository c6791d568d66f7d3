package reports

import (
	"context"
	"errors"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/lab/cluster"

	"github.com/ktriage/ktriage/lab/trial"
)

// proxyDelay is what the proxy adds to a round trip.
const proxyDelay = 150 * time.Millisecond

// doctor runs ktriage with only a kubeconfig. It returns the text report, and leaves a capture in the work directory.
func (g *Grader) doctor(ctx context.Context, f Fault, result *Result) ([]byte, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if err := errors.Join(writeKubeconfig(ctx, g.lab, f.Proxy), os.RemoveAll(g.capture())); err != nil {
		return nil, err
	}
	terminal := func(ctx context.Context, args ...string) *exec.Cmd {
		return g.lab.onWorkstation(ctx, append([]string{"env", "KUBECONFIG=config"}, args...)...)
	}
	d, err := trial.Doctor(ctx, terminal, "./ktriage", "--record", filepath.Base(g.capture()))
	if err != nil {
		return nil, err
	}
	result.Exit = d.Exit
	result.Seconds = d.Took.Seconds()
	result.Stderr = d.Stderr
	if len(d.Stdout) == 0 { // the error is all that the operator gets
		return []byte(d.Stderr), nil
	}
	return d.Stdout, nil
}

func (g *Grader) capture() string { return filepath.Join(g.lab.workDir(), "capture.tar.gz") }

// writeKubeconfig writes the file "config". With proxy, it leads through a relay that lasts until ctx ends.
func writeKubeconfig(ctx context.Context, l lab, proxy bool) error {
	config, err := clientcmd.LoadFromFile(filepath.Join(l.workDir(), "admin.conf"))
	if err != nil {
		return err
	}
	if proxy {
		c := config.Clusters[config.Contexts[config.CurrentContext].Cluster]
		server, err := url.Parse(c.Server)
		if err != nil {
			return err
		}
		var listener net.Listener
		if err := l.inNetwork(func() (err error) { listener, err = net.Listen("tcp", "127.0.0.1:0"); return err }); err != nil {
			return err
		}
		relay := &cluster.Relay{Target: server.Host, Delay: proxyDelay / 2, Dial: dialFrom(l)}
		go relay.Serve(ctx, listener)
		c.Server, c.TLSServerName = "https://"+listener.Addr().String(), server.Hostname()
	}
	return clientcmd.WriteToFile(*config, filepath.Join(l.workDir(), "config"))
}
