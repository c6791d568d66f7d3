package delivery

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"slices"

	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/run"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// CheckBackupAnnouncement returns an error if a failure could not be announced while etcd is down.
func CheckBackupAnnouncement(env *run.Env) error {
	var to Options
	if err := to.openWebhook(env); err != nil || to.hook != nil {
		return err
	}
	return errors.New("KTRIAGE_WEBHOOK_URL is not set, so --announce can only create an Event, and that needs a working cluster")
}

// AnnounceFailedBackup tells the webhook of the environment and the cluster that ktriage etcd snapshot has failed. It returns
// an error for each that it could not tell. It also does so after ctx has ended, as at a Job's deadline.
func AnnounceFailedBackup(ctx context.Context, env *run.Env, kube *run.Kubeconfig, destination string, exitCode int) []error {
	ctx = context.WithoutCancel(ctx)
	failure := deliver.BackupFailure{Key: rand.Text(), At: env.Now().UTC(), Destination: destination, ExitCode: exitCode}
	failure.Host, _ = os.Hostname() // the message is of use without it
	conf, err := kube.ToRESTConfig()
	hasCluster := err == nil && !run.IsFallback(conf)
	if hasCluster {
		failure.Server = conf.Host
	}
	payload := failure.Payload()

	var to Options
	hookErr := to.openWebhook(env)
	if to.hook != nil {
		hookErr = to.hook.Send(ctx, payload.Key, payload)
	}
	var kubeErr error
	if hasCluster {
		var client *writer.Kube
		if client, kubeErr = writer.NewKube(conf, "ktriage/"+env.Version); kubeErr == nil {
			kubeErr = client.Record(ctx, "BackupFailed", payload.Text, true)
		}
	}
	return slices.DeleteFunc([]error{hookErr, kubeErr}, func(err error) bool { return err == nil })
}
