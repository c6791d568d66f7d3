package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var kcmControllerForbidden = Fault{
	Name:  "kcm-controller-forbidden",
	Doc:   "The ReplicaSet controller has lost its RBAC permissions, and one new Deployment gets no pods. Very few requests are rejected.",
	Want:  Problem{Check: "kcm-client-errors", Target: "controllers(/cp-.)?"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := revoke(ctx, lab, replicaSetRole); err != nil {
			return err
		}
		return deploy(ctx, lab, unobserved, 2, "10m")
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return cluster.Until(ctx, effectTimeout, "a replica set that nobody looks at", func(ctx context.Context) error {
			return ignoredReplicaSet(ctx, lab, unobserved)
		})
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		account := rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: metav1.NamespaceSystem, Name: "replicaset-controller"}
		if err := grant(ctx, lab, replicaSetRole, account); err != nil {
			return err
		}
		return undeploy(ctx, lab, unobserved)
	},
}
