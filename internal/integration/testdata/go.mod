// This file keeps the captures out of the module that "go install" downloads.
module github.com/ktriage/ktriage/internal/integration/testdata
