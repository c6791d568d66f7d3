package live

import (
	"bytes"
	"context"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/ktriage/ktriage/internal/dev/frametest"
)

// storedValues answers the reads of single keys, which were all written at revision 7.
type storedValues struct {
	pb.KVClient
	values map[string]string
}

func (s storedValues) Range(_ context.Context, r *pb.RangeRequest, _ ...grpc.CallOption) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Value: []byte(s.values[string(r.Key)]), ModRevision: 7}}}, nil
}

func TestCompressedObjectsIdentifyATenant(t *testing.T) {
	ca := newAuthority(t, "kubernetes")
	var bundle strings.Builder
	if err := protobuf.NewSerializer(nil, nil).Encode(&corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: "kube-root-ca.crt"}, Data: map[string]string{"ca.crt": string(ca.pem)},
	}, &bundle); err != nil {
		t.Fatal(err)
	}
	got, err := tenantAt(t.Context(), storedValues{values: map[string]string{
		"/registry/namespaces/kube-system":                  frametest.Compressed(`{"metadata":{"uid":"uid-a"}}`),
		"/registry/configmaps/kube-system/kube-root-ca.crt": frametest.Compressed(bundle.String()),
	}}, "/registry")
	if err != nil || got.UID != "uid-a" || !bytes.Equal(got.CA, derOf(ca.pem)) {
		t.Errorf("got %+v, %v; want uid-a and its CA", got, err)
	}
}
