// This is remediate/example_test.go of release 0af444ad. Do not adapt it to a changed API.

package compat

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/remediate"
)

// This example previews the defragmentation of three etcd members, from a file that
// "ktriage capture" wrote. The leader comes last, after it has handed over.
func Example_remediate() {
	file, err := os.Open("../../integration/testdata/recordings/etcd-fragmented.tar.gz")
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	source, err := capture.Open(file)
	if err != nil {
		log.Fatal(err)
	}

	recipe, at := &remediate.Defrag, source.Meta.StartedAt
	options := remediate.Options{SettleLimit: remediate.Duration(time.Minute)}
	collected := collectors.Collect(context.Background(), source, at, recipe.Window, collectors.Options{}, recipe.Facts(options, at)...)
	plan, err := recipe.Preview(collected.Snapshot, options) // with a live source, call Make
	if err != nil {
		log.Fatal(err)
	}
	for _, step := range plan.Steps {
		fmt.Println(step.Describe())
	}
	// Output:
	// defragment cp-1
	// defragment cp-3
	// transfer leadership to cp-1 from cp-2
	// defragment cp-2
}
