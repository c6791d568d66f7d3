package etcdview

import (
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// ConnectGaps adds the connection flags to the commands in the gaps' remedies.
func ConnectGaps(c command.Connection, gaps []Gap) {
	for i, g := range gaps {
		gaps[i].Remedy = c.Text(g.Remedy)
	}
}
