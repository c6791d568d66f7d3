package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/live/kubeapi"
)

// A Kube is a Kubernetes API to which a run tells what it does.
type Kube struct{ client *kubeapi.Client }

// NewKube makes a Kube. It dials nobody.
func NewKube(c *rest.Config, agent string) (*Kube, error) {
	c = rest.CopyConfig(c)
	c.UserAgent = agent
	client, err := kubeapi.New(c)
	if err != nil {
		return nil, err
	}
	return &Kube{client}, nil
}

const (
	kubeSystem = "kube-system"
	leasesPath = "/apis/coordination.k8s.io/v1/namespaces/" + kubeSystem + "/leases"
	eventsPath = "/api/v1/namespaces/" + kubeSystem + "/events"
)

// A refusal is an answer of the API server that is no success.
type refusal struct {
	code    int
	text    string
	audited bool
}

func (r *refusal) Error() string {
	return fmt.Sprintf("the API server answered %d: %s", r.code, r.text)
}

// IsForbidden reports whether the API server rejected a request of Kube with 403.
func IsForbidden(err error) bool { return StatusCode(err) == http.StatusForbidden }

// StatusCode returns the status with which the API server rejected a request of Kube, or 0 for any other error.
func StatusCode(err error) int {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.code
	}
	return 0
}

// IsFromAPIServer reports whether an error is the answer of an API server, and not of a proxy in front of it.
func IsFromAPIServer(err error) bool {
	r, ok := errors.AsType[*refusal](err)
	return ok && r.audited
}

// call is Request with JSON, or a JSON patch. In and out are objects, or nil.
func (k *Kube) call(ctx context.Context, method, path string, in, out any) error {
	media := "application/json"
	if method == http.MethodPatch {
		media = "application/json-patch+json"
	}
	return k.send(ctx, method, path, media, in, out)
}

// send is call with a body of the named media type.
func (k *Kube) send(ctx context.Context, method, path, media string, in, out any) error {
	return k.Request(ctx, method, path, media, "application/json", in, out)
}

// Request sends in, if not nil, as JSON of the named media type, and decodes the answer into out, which may be nil or
// a *[]byte. It obeys Retry-After, but never repeats a write that may have been done.
func (k *Kube) Request(ctx context.Context, method, path, media, accept string, in, out any) error {
	err := k.client.Do(ctx, kubeapi.Request{Method: method, Path: path, ContentType: media, Accept: accept, In: in, Out: out})
	if status, ok := errors.AsType[*kubeapi.StatusError](err); ok {
		return &refusal{status.Code, status.Message, status.Audited}
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	return nil
}

// isRefused reports whether the API server said no, so that nothing was done.
// After a 5xx, or no answer at all, nobody knows.
func isRefused(err error) bool {
	var no *refusal
	return errors.As(err, &no) && no.code < 500
}

// failed is the error of a write to an object, which says whether it may have
// been done all the same.
func failed(err error, verb, name string) error {
	if isRefused(err) {
		return notDone("%s %s: %w", verb, name, err)
	}
	return fmt.Errorf("%s %s: %w", verb, name, err)
}

func isCode(err error, code int) bool {
	r, ok := err.(*refusal) // call returns it as it is
	return ok && r.code == code
}

// quicker is who holds a lease that was taken between our look and our hand.
const quicker = "a concurrent run"

// Acquire takes the Lease of runs, or tells who has it.
func (k *Kube) Acquire(ctx context.Context, holder string, ttl time.Duration) (heldBy string, err error) {
	now, secs := metav1.NewMicroTime(time.Now()), int32(ttl/time.Second)
	spec := coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &secs, AcquireTime: &now, RenewTime: &now}
	var l coordinationv1.Lease
	err = k.call(ctx, http.MethodGet, leasesPath+"/"+LeaseName, nil, &l)
	if isCode(err, http.StatusNotFound) {
		l = coordinationv1.Lease{
			TypeMeta:   metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"},
			ObjectMeta: metav1.ObjectMeta{Name: LeaseName, Namespace: kubeSystem}, Spec: spec,
		}
		err = k.writeLease(ctx, http.MethodPost, leasesPath, &l)
		if isCode(err, http.StatusConflict) {
			return quicker, nil
		}
		return "", err
	}
	if err != nil {
		return "", err
	}
	if s := l.Spec; s.HolderIdentity != nil && *s.HolderIdentity != "" && s.RenewTime != nil && s.LeaseDurationSeconds != nil &&
		time.Since(s.RenewTime.Time) < time.Duration(*s.LeaseDurationSeconds)*time.Second {
		return *s.HolderIdentity, nil
	}
	l.Spec = spec
	err = k.writeLease(ctx, http.MethodPut, leasesPath+"/"+LeaseName, &l) // its version is that of our look
	if isCode(err, http.StatusConflict) {
		return quicker, nil
	}
	return "", err
}

// Renew renews the Lease, if it is still ours.
func (k *Kube) Renew(ctx context.Context, holder string) error {
	return k.change(ctx, holder, func(l *coordinationv1.Lease) {
		now := metav1.NewMicroTime(time.Now())
		l.Spec.RenewTime = &now
	})
}

// Release gives the Lease back, if it is still ours.
func (k *Kube) Release(ctx context.Context, holder string) error {
	return k.change(ctx, holder, func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = nil })
}

func (k *Kube) change(ctx context.Context, holder string, f func(*coordinationv1.Lease)) error {
	var l coordinationv1.Lease
	if err := k.call(ctx, http.MethodGet, leasesPath+"/"+LeaseName, nil, &l); err != nil {
		return err
	}
	if l.Spec.HolderIdentity == nil || *l.Spec.HolderIdentity != holder {
		return errGone
	}
	f(&l)
	return k.writeLease(ctx, http.MethodPut, leasesPath+"/"+LeaseName, &l)
}

// writeLease has a short time limit. The Lease ages from the start of the write, and Lock counts from its end.
func (k *Kube) writeLease(ctx context.Context, method, path string, l *coordinationv1.Lease) error {
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	return k.call(ctx, method, path, l, nil)
}

// maxMessage bounds an Event's message. The API server's own bound is 1024.
const maxMessage = 1000

// Record leaves an Event in kube-system about a run: who did what.
func (k *Kube) Record(ctx context.Context, reason, message string, trouble bool) error {
	now := metav1.NewTime(time.Now())
	kind := corev1.EventTypeNormal
	if trouble {
		kind = corev1.EventTypeWarning
	}
	if len(message) > maxMessage {
		message = strings.ToValidUTF8(message[:maxMessage], "") + "…"
	}
	err := k.call(ctx, http.MethodPost, eventsPath, &corev1.Event{
		TypeMeta:       metav1.TypeMeta{APIVersion: "v1", Kind: "Event"},
		ObjectMeta:     metav1.ObjectMeta{GenerateName: "ktriage-", Namespace: kubeSystem},
		InvolvedObject: corev1.ObjectReference{APIVersion: "coordination.k8s.io/v1", Kind: "Lease", Namespace: kubeSystem, Name: LeaseName},
		Reason:         reason, Message: message, Type: kind, FirstTimestamp: now, LastTimestamp: now, Count: 1,
		Source: corev1.EventSource{Component: "ktriage"},
	}, nil)
	if err != nil {
		return fmt.Errorf("leave an event: %w", err)
	}
	return nil
}
