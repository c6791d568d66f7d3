//go:build !noslow

// Command srcvet is go vet without the compiler: it type-checks the packages and their imports from source.
// That is several times faster for code that nothing else builds, such as another operating system's files.
//
// Select the configuration with GOOS and GOFLAGS.
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"
	"golang.org/x/tools/go/analysis/suite/vet"
)

func main() { multichecker.Main(vet.Suite...) }
