package load

import "testing"

func TestExtrapolate(t *testing.T) {
	for name, tt := range map[string]struct {
		Database
		peak, fullIn float64
	}{
		"two intervals of history":     {Database{Size: 100, Quota: 2000, Compaction: 300, WriteRate: 2}, 1300, 0},
		"history is not counted twice": {Database{Size: 1250, Quota: 2000, Compaction: 300, WriteRate: 2}, 1300, 0},
		"history exceeds the quota":    {Database{Size: 100, Quota: 2000, Compaction: 300, WriteRate: 10}, 6100, 190},
		"a leak":                       {Database{Size: 100, Quota: 2000, Compaction: 300, WriteRate: 1, Growth: 1}, 700, 1300},
		"no compaction":                {Database{Size: 500, Quota: 2000, WriteRate: 1}, 500, 1500},
		"no quota":                     {Database{Size: 100, Compaction: 300, WriteRate: 10}, 6100, 0},
	} {
		if tt.extrapolate(100); tt.Peak != tt.peak || tt.FullIn != tt.fullIn {
			t.Errorf("%s: peak %v, full in %v; want %v, %v", name, tt.Peak, tt.FullIn, tt.peak, tt.fullIn)
		}
	}
}
