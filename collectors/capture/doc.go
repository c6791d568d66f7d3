// Package capture records the requests and replies of a run, and replays them.
//
// Start from [Open], which reads a file that "ktriage capture" wrote and returns a source for
// [collectors.Collect]. A [Recorder] writes such a file. A [Script] is a source for tests, written as text.
package capture
