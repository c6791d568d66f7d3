package boltfile

import (
	"os"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ktriage/ktriage/internal/dev/frametest"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

func TestACopyLeavesRoomForEtcd(t *testing.T) {
	database, err := os.CreateTemp(t.TempDir(), "db")
	if err != nil {
		t.Fatal(err)
	}
	defer database.Close()
	if err := database.Truncate(1_000_000); err != nil {
		t.Fatal(err)
	}
	for free, fits := range map[int64]bool{500_000: false, 128_999_999: false, 129_000_000: true} {
		err := checkRoomForCopy(database, func(string) (int64, error) { return free, nil })
		if (err == nil) != fits {
			t.Errorf("with %d bytes free: got %v", free, err)
		}
	}
}

// nested returns a message that has only a text, in the field that the numbers lead to.
func nested(text string, numbers ...protowire.Number) string {
	for _, n := range slices.Backward(numbers) {
		text = string(protowire.AppendString(protowire.AppendTag(nil, n, protowire.BytesType), text))
	}
	return text
}

func TestCompressedObjectsIdentifyTheCluster(t *testing.T) {
	var id etcdfile.Identity
	for key, envelope := range map[string]string{
		uidKey: nested("Namespace", 1, 2) + nested("uid-a", 2, 1, 5),
		caKey:  nested("ConfigMap", 1, 2) + nested("the CA", 2, 2, 2),
	} {
		identify(&id, []byte("/registry"+key), []byte(frametest.Compressed("k8s\x00"+envelope)), 7)
	}
	if id.UID != "uid-a" || string(id.CA) != "the CA" {
		t.Errorf("got the UID %q and the CA %q", id.UID, id.CA)
	}
}
