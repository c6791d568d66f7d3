package pending

import "testing"

func TestWhatCountsAsATypo(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"sdd", "ssd"}: true, {"SSD", "ssd"}: true, {"disk-type", "disktype"}: true, {"prodution", "production"}: true,
		{"hdd", "ssd"}: false, {"gpu", "cpu"}: false, {"pool-1-a", "pool-2-a"}: false, {"us-east-1a", "us-east-1b"}: false,
		{"amd64", "arm64"}: false, {"", "ssd"}: false,
		{"m6g.large", "m6i.large"}: false, {"nvidia-a100", "nvidia-h100"}: false, {"team-a-pool", "team-b-pool"}: false,
	} {
		if got := isTypoOf(pair[0], pair[1]); got != want {
			t.Errorf("%q: got %t", pair, got)
		}
	}
}
