// Ktriage reports what is wrong with a Kubernetes control plane, why, and what to do.
//
// Try it without a cluster:
//
//	ktriage doctor --from demo
//
// Under the name kubectl-ktriage, the same binary is a kubectl plugin.
//
// A program that needs the whole diagnosis runs "ktriage doctor -o json". To run checks in its own process, it
// starts from [github.com/ktriage/ktriage/checks]. To plan maintenance, it starts from
// [github.com/ktriage/ktriage/remediate].
package main

import (
	"os"

	"github.com/ktriage/ktriage/internal/cli"
)

func main() {
	os.Exit(cli.Main(cli.Terminal()))
}
