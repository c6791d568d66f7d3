// Package lookback finds trouble that happened before a run's window. It compares counters with
// their earlier values, and judges counts rather than shares, so that a short stall is not averaged away.
//
// [Signals] has the counts that make an episode a problem. Slow applies also count from 100 over 20 s, container exits
// unless their code is 0 or 143, and nodes from becoming Ready three times in the period; lease transitions never do. A
// signal that a restart produces is ignored if it begins between a minute before and 20 seconds after a start of etcd or
// an API server, and is soon over. Undated growth around a start is ignored as far as that time can account for it. Lines
// that report only a signal's effects date the signals of etcd and of slow webhooks only if the counter is known to have
// grown within the period. Slow applies have many causes, so they date slow fsyncs and commits only if the log covers the
// whole growth and has a single burst of them.
//
// Each signal becomes a dated finding of the check that measures it, and is diagnosed like any other. Disabling or
// suppressing that check also applies to the past. The limits are heuristics and are not configurable. Smaller episodes
// and log lines are reported only as part of a problem.
//
// Logs are read only if a signal calls for it: 2,000 lines per hour, up to 8,000. If neither a log nor Prometheus dates a
// counter's growth, it is placed between two readings, or between the process's start and now. If that interval is longer
// than the look-back, the growth is listed as undated and does not affect the status. So are 100 or more slow applies or
// late heartbeats at a time that no log covers: their counters do not say how slow. A run with --node has no counters, and
// relies on the node's logs.
package lookback
