package connection

import (
	"net/netip"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzTable(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("[3:180] -A INPUT -j guard\n[3:180] -A guard ! -s 10.0.0.0/24 -p tcp -m multiport --dports 2379:2380,6443 -m comment --comment \"a b\" -j DROP\n")
	packet := Packet{Inbound: true, Src: netip.MustParseAddr("10.1.0.2"), Dst: netip.MustParseAddr("10.0.0.1"), SrcPort: 40000, DstPort: 2380}
	f.Fuzz(func(t *testing.T, text string) {
		table := ParseTable(text)
		for _, b := range table.Blocks(packet) {
			if b.Packets == 0 || !table.Chain(b.Chain)[b.Number-1].drops() {
				t.Errorf("%+v is not a rule that has dropped packets", b)
			}
		}
	})
}
