package remediate

import (
	"strings"
	"testing"
)

func TestTheAlarmIsDisarmedOnlyIfThereIsRoom(t *testing.T) {
	full := metrics(2, replies{"size": "2.147483648e+09"})
	roomy := replies{cadvisor(1): fileSystems(50, 20), disk2: `{"free":9000000000}`, cadvisor(3): fileSystems(50, 20)}
	for name, tt := range map[string]struct {
		change  replies
		refusal string
	}{
		"there is room":         {replies{}, ""},
		"clients catch up":      {replies{read2: lateRead}, ""},
		"one disk is unknown":   {replies{disk2: notHere}, ""},
		"two disks are unknown": {replies{disk2: notHere, cadvisor(3): "gap: forbidden: nodes/proxy"}, "can cost quorum"},
		"a database is full":    {replies{scrape2f: full, scrape2l: full}, "still fills 100% of its quota"},
		"a disk is full":        {replies{disk2: `{"free":1048576,"size":10737418240}`}, "has only 1.0 MiB free"},
		"a member is corrupt":   {replies{status2: status(2, replies{"errors": `["memberID:2 alarm:CORRUPT "]`})}, "CORRUPT"},
		"a member is not seen":  {replies{status3: hangs}, "does not answer"},
	} {
		p, err := make3(t, &DisarmNoSpace, Options{}, noSpace(merged(roomy, tt.change)))
		switch {
		case tt.refusal != "":
			if err == nil || !strings.Contains(err.Error(), tt.refusal) {
				t.Errorf("%s: got %v, want %q", name, err, tt.refusal)
			}
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case len(p.Steps) != 4 || p.Steps[0].Action.Kind != Disarm || p.Steps[3].Action.Kind != VerifyWrite:
			t.Errorf("%s: got %+v, want a disarm for each member and a write", name, p.Steps)
		}
	}
}
