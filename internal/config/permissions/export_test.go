package permissions

import "github.com/ktriage/ktriage/collectors"

// Snapshot is what the model cluster answered.
func (w Walk) Snapshot() *collectors.Snapshot { return w.snapshot }
