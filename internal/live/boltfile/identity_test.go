package boltfile

import (
	"os"
	"testing"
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
