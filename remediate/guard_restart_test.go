package remediate

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/etcd"
)

func TestMemberRestart(t *testing.T) {
	sound := etcd.State{Leader: 1, Term: 7, RaftIndex: 9000, AppliedIndex: 9000}
	kinds := map[rune]Member{
		'+': {ServesReads: true, Status: sound},
		'x': {NoStatus: errors.New("refused")},
		'?': {ServesReads: true, NoStatus: errors.New("permission denied")},
		'0': {Status: etcd.State{Term: 7, RaftIndex: 9000, AppliedIndex: 9000}},
		'b': {ServesReads: true, Status: etcd.State{Leader: 1, Term: 7, RaftIndex: 10, AppliedIndex: 10}},
		'a': {ServesReads: true, Status: etcd.State{Leader: 1, Term: 7, RaftIndex: 9000, AppliedIndex: 10}},
		'l': {ServesReads: true, Status: sound, IsLearner: true},
	}
	for _, tt := range []struct {
		members   string // the first restarts
		mayBeDown bool
		want      string
		isRefused bool
	}{
		{"+++", false, "keeps quorum", false},
		{"++x", false, "m2 is not healthy", true},
		{"++b", false, "m2 is 8990 entries behind", true},
		{"++a", false, "m2 has 8990 entries to apply", true},
		{"++?", true, "permission denied", true},
		{"++l", false, "fewer than three", true},
		{"++++x", false, "keeps quorum", false},
		{"+++bx", false, "m3 is 8990 entries behind and m4 is not healthy", true},
		{"0xx", true, "no healthy member", false},
		{"xxx", false, "would cost quorum", true}, // they may only reject the certificate
		{"0+b", true, "has no leader", false},
		{"l+x", false, "is a learner", false},
	} {
		restart := MemberRestart{MayBeDown: tt.mayBeDown}
		for i, kind := range tt.members {
			m := kinds[kind]
			m.Name, m.Restarts = fmt.Sprint("m", i), i == 0
			restart.Members = append(restart.Members, m)
		}
		if note, err := restart.Check(); (err != nil) != tt.isRefused || !strings.Contains(fmt.Sprint(note, err), tt.want) {
			t.Errorf("%s: got %q, %v, want %q", tt.members, note, err, tt.want)
		}
	}
}
