package machine

import (
	"bytes"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/ktriage/ktriage/internal/dev/frametest"
)

// creation returns the transaction with which an API server creates kube-system.
func creation(t *testing.T, at time.Time) string {
	t.Helper()
	var value bytes.Buffer
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "kube-system", CreationTimestamp: metav1.NewTime(at)}}
	if err := protobuf.NewSerializer(nil, nil).Encode(namespace, &value); err != nil {
		t.Fatal(err)
	}
	return creationOf(t, []byte("/registry/namespaces/kube-system"), value.Bytes())
}

func creationOf(t *testing.T, key, value []byte) string {
	t.Helper()
	txn, err := proto.Marshal(&pb.TxnRequest{
		Compare: []*pb.Compare{{Key: key, Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: value}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return string(txn)
}

func TestTheDataDatesACopiedDirectory(t *testing.T) {
	directory := time.Date(2030, 1, 2, 0, 0, 0, 0, time.UTC)
	setUp := directory.Add(-time.Hour)
	compressed := frametest.Compressed(`{"metadata":{"creationTimestamp":"2030-01-01T23:00:00Z"}}`)
	for name, test := range map[string]struct {
		wal  string
		want time.Time
	}{
		"a copy":                            {creation(t, setUp), setUp},
		"a compressed copy":                 {creationOf(t, []byte("/registry/namespaces/kube-system"), []byte(compressed)), setUp},
		"an empty database":                 {"", directory},
		"kube-system was created again":     {creation(t, directory.Add(time.Minute)), directory},
		"the WAL ends within the Namespace": {creation(t, setUp)[:100], directory},
	} {
		member := sourceWith(t, map[string]string{firstWAL: test.wal}).config.Root
		if got := initialized(member, directory, nil, true); !got.Equal(test.want) {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestOnlyMissingDataShowsALoss(t *testing.T) {
	directory := time.Date(2030, 1, 2, 0, 0, 0, 0, time.UTC)
	encrypted := []byte("k8s:enc:aescbc:v1:key1:ciphertext")
	namespace := creationOf(t, []byte("/registry/namespaces/kube-system"), encrypted)
	config := creationOf(t, []byte("/registry/configmaps/kube-system/kubeadm-config"), encrypted)
	for name, test := range map[string]struct {
		files             map[string]string
		isKubeadm, isLost bool
	}{
		"an encrypted copy":                           {map[string]string{firstWAL: namespace + config}, true, false},
		"encrypted data without kubeadm's objects":    {map[string]string{firstWAL: namespace}, true, true},
		"encrypted data of a cluster without kubeadm": {map[string]string{firstWAL: namespace}, false, false},
		"a WAL that cannot be read":                   {map[string]string{firstWAL + "/file": ""}, true, false},
	} {
		member := sourceWith(t, test.files).config.Root
		if got := initialized(member, directory, nil, test.isKubeadm); got.IsZero() == test.isLost {
			t.Errorf("%s: got %s, want a loss: %t", name, got, test.isLost)
		}
	}
}
