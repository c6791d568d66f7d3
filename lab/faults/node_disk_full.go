package faults

import (
	"context"
	"errors"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var nodeDiskFull = Fault{
	Name:   "node-disk-full",
	Doc:    "The disk of the node's etcd is full. etcd exits at the first write that needs space, and cannot start again.",
	Want:   Problem{Check: "host-disk-full", Target: "host/etcd-data"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.FillDisk(firstEtcd(lab)); err != nil {
			return err
		}
		return writeUntilItFails(ctx, lab)
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		if err := waitSays(ctx, lab, firstEtcd(lab), "no space left on device"); err != nil {
			return err
		}
		// Ending, etcd gives room back, at times enough to start again and go on.
		return lab.FillDisk(firstEtcd(lab))
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.EmptyDisk(firstEtcd(lab)); err != nil {
			return err
		}
		if err := restart(ctx, lab, firstEtcd(lab), firstAPIServer(lab)); err != nil {
			return err
		}
		if err := lab.WaitReady(ctx, firstAPIServer(lab)); err != nil {
			return err
		}
		client, err := lab.Client()
		if err != nil {
			return err
		}
		return client.CoreV1().ConfigMaps(metav1.NamespaceDefault).DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: ballastLabel})
	},
}

// writeUntilItFails creates big ConfigMaps until no more can be written.
func writeUntilItFails(ctx context.Context, lab *cluster.Lab) error {
	client, err := lab.Client()
	if err != nil {
		return err
	}
	for range 10 * smallQuota / ballastSize {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		_, err := client.CoreV1().ConfigMaps(metav1.NamespaceDefault).Create(ctx, ballast(), metav1.CreateOptions{})
		cancel()
		if err != nil {
			return nil
		}
	}
	return errors.New("etcd took all ballast there is")
}
