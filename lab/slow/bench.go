package slow

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	// measured is how long the client measures a fault before ktriage adds its own load.
	measured = 2 * burst
	// A fault in bursts is on for burst, and then off for as long.
	burst = 3 * time.Second
	// Tripled is the rise from which a fault counts.
	Tripled = 3
)

// A Bench runs trials on a lab of three nodes.
type Bench struct {
	// Dir holds the results.
	Dir string
	Log io.Writer
	// Pace is the time between two writes of the measuring client to one API server.
	Pace time.Duration
	// WritesLeases makes that client write Leases in place of ConfigMaps, so that a run has no unusual writer to look for.
	WritesLeases bool

	lab          *kubeadm.Lab
	admin        *rest.Config
	client       *kubernetes.Clientset
	meter        *meter
	usual        Latencies
	webhookDelay atomic.Int64
}

// A Trial is the label of one fault, with its measured effect.
type Trial struct {
	Fault
	Doc    string   `json:"doc"`
	Nodes  []string `json:"nodes,omitempty"`
	Leader string   `json:"leader"`
	// Risen is the latency that rose most, and Factor by how much.
	Risen     string    `json:"risen"`
	Factor    float64   `json:"factor"`
	Usual     Latencies `json:"usual"`
	Latencies Latencies `json:"latencies"`
}

// Start readies the lab, measures it and captures a healthy run. What it starts ends with ctx.
func (b *Bench) Start(ctx context.Context, lab *kubeadm.Lab) error {
	b.lab = lab
	kubeconfig, err := lab.Workstation.Output(ctx, "cat .kube/config")
	if err != nil {
		return err
	}
	if b.admin, err = clientcmd.RESTConfigFromKubeConfig([]byte(kubeconfig)); err != nil {
		return err
	}
	if b.client, err = kubernetes.NewForConfig(b.configFor(lab.Nodes[0], "kubectl")); err != nil {
		return err
	}
	strace, err := exec.LookPath("strace")
	if err != nil {
		return fmt.Errorf("strace is missing (run apt-get install strace): %w", err)
	}
	err = errors.Join(os.MkdirAll(b.Dir, 0o755), copyFile(strace, lab.Shared(tracer), 0o755), b.acceptBackups(ctx), b.serveWebhook(ctx), b.startMeter(ctx))
	if err != nil {
		return err
	}
	sleep(ctx, 2*time.Second) // new connections
	b.usual = b.meter.measure(ctx, measured)
	fmt.Fprintf(b.Log, "usual: %v\n", b.usual)
	return b.diagnose(ctx, filepath.Join(b.Dir, healthyName))
}

// Try injects a fault, saves what ktriage says under a name, and repairs the fault. One that triples no latency gets only its label.
func (b *Bench) Try(ctx context.Context, name string, f Fault) (err error) {
	leader, nodes, err := b.place(ctx, f)
	if err != nil {
		return err
	}
	inject := b.onCluster(f)
	if f.Resource.isOfNode() {
		inject = b.onNodes(f, nodes)
	}
	t := Trial{Fault: f, Doc: inject.doc, Leader: leader.Name, Usual: b.usual}
	for _, m := range nodes {
		t.Nodes = append(t.Nodes, m.Name)
	}
	defer func() { err = errors.Join(err, inject.off(context.WithoutCancel(ctx)), b.awaitRecovery(ctx)) }()
	if err := inject.on(ctx); err != nil {
		return fmt.Errorf("%s: %w", inject.doc, err)
	}
	if f.Bursts {
		stop := inject.inBursts(ctx)
		defer func() { err = errors.Join(err, stop()) }()
	}
	t.Latencies = b.meter.measure(ctx, measured)
	t.Risen, t.Factor = t.Latencies.rise(b.usual)
	fmt.Fprintf(b.Log, "%s: %s %v (%s, bursts %t): %s is %.1f times the usual, %s\n",
		name, t.Doc, t.Nodes, f.Place, f.Bursts, t.Risen, t.Factor, t.Latencies[t.Risen].Round(time.Millisecond))
	label, err := json.MarshalIndent(t, "", "  ")
	if err != nil {
		return err
	}
	saved := filepath.Join(b.Dir, name)
	if f.Resource == None || t.Factor >= Tripled {
		if err := b.diagnose(ctx, saved); err != nil {
			return err
		}
	}
	return os.WriteFile(saved+".json", label, 0o644)
}

// inBursts switches a fault that is on off and on again, until stop is called.
func (i injection) inBursts(ctx context.Context) (stop func() error) {
	bursting, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	var err error
	wg.Go(func() {
		for n := 0; err == nil; n++ {
			if sleep(bursting, burst); bursting.Err() != nil {
				return
			}
			err = []func(context.Context) error{i.off, i.on}[n%2](ctx)
		}
	})
	return func() error {
		cancel()
		wg.Wait()
		return err
	}
}

// place finds etcd's leader, and the nodes of a fault.
func (b *Bench) place(ctx context.Context, f Fault) (leader kubeadm.Machine, nodes []kubeadm.Machine, err error) {
	var followers []kubeadm.Machine
	for _, m := range b.lab.Nodes {
		metrics, err := m.Output(ctx, `exec 3<>/dev/tcp/127.0.0.1/2381; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; grep ^etcd_server_is_leader <&3`)
		if err != nil {
			return leader, nil, err
		}
		if strings.HasSuffix(metrics, " 1") {
			leader = m
		} else {
			followers = append(followers, m)
		}
	}
	if len(followers) != 2 {
		return leader, nil, fmt.Errorf("etcd has %d followers, not 2", len(followers))
	}
	return leader, map[Place][]kubeadm.Machine{
		Leader: {leader}, Follower: {followers[f.Choice%2]}, Two: followers, All: slices.Clone(b.lab.Nodes),
	}[f.Place], nil
}

// awaitRecovery waits until no latency is far above the usual.
func (b *Bench) awaitRecovery(ctx context.Context) error {
	const patience = 60
	var name string
	var factor float64
	for range patience {
		if name, factor = b.meter.measure(ctx, 2*time.Second).rise(b.usual); factor < Tripled || ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return fmt.Errorf("the cluster has not recovered: %s is %.1f times the usual", name, factor)
}

func copyFile(from, to string, mode os.FileMode) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, mode)
}
