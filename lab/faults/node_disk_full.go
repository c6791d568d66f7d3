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
	Inject: exhaustDisk,
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		err := cluster.Until(ctx, effectTimeout, "an outage from the full disk", func(ctx context.Context) error {
			if err := checkOutage(ctx, lab, firstEtcd(lab), "no space left on device"); err != nil {
				// The last write may only have timed out, or etcd may have restarted.
				return errors.Join(err, exhaustDisk(ctx, lab))
			}
			return nil
		})
		if err != nil {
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

// exhaustDisk fills the disk of the node's etcd, and creates big ConfigMaps until a write fails.
func exhaustDisk(ctx context.Context, lab *cluster.Lab) error {
	if err := lab.FillDisk(firstEtcd(lab)); err != nil {
		return err
	}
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
