package prober

import (
	"context"
	"errors"
	"net/http"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/dryrun"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
)

// TryJobFinalizer makes a dry run of the patch with which the Job controller removes its finalizer from the pod at a path.
// It impersonates that controller, because a policy may treat the operator differently. An error says nothing about the patch.
// Source: k8s.io/kubernetes, pkg/controller/job, removeTrackingFinalizerPatch.
func TryJobFinalizer(ctx context.Context, conf *rest.Config, path string) (dryrun.Answer, error) {
	if conf.Impersonate.UserName != "" {
		return dryrun.Answer{}, errors.New("the run is limited to the user of --as")
	}
	conf = rest.CopyConfig(conf)
	conf.Impersonate.UserName = kube.JobController
	api, err := kubeapi.New(conf)
	if err != nil {
		return dryrun.Answer{}, err
	}
	api.Fresh = true
	err = api.Do(ctx, kubeapi.Request{
		Method: http.MethodPatch, Path: path + "?dryRun=All", ContentType: string(types.StrategicMergePatchType),
		In: map[string]any{"metadata": map[string]any{"$deleteFromPrimitiveList/finalizers": []string{batchv1.JobTrackingFinalizer}}},
	})
	if err == nil {
		return dryrun.Answer{Code: http.StatusOK}, nil
	}
	status, isAnswer := errors.AsType[*kubeapi.StatusError](err)
	if !isAnswer || !isRefusal(status) {
		return dryrun.Answer{}, err
	}
	reason := status.Message
	if status.Code == http.StatusUnprocessableEntity { // a diff of the pod's spec follows
		reason, _, _ = strings.Cut(reason, "\n")
	}
	return dryrun.Answer{Code: status.Code, Message: collectors.Quotation(reason)}, nil
}

// isRefusal reports whether admission or validation has given a status. A missing permission may be the operator's own.
func isRefusal(s *kubeapi.StatusError) bool {
	return s.Code == http.StatusUnprocessableEntity || canary.Refuses(s.Message)
}
