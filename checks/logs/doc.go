// Package logs judges what the logs of the control plane say: one check for
// each signature of collectors/logs. Its pages are made of the same table.
//
// A log tells of the past. What it says is a warning at most, unless the line
// itself means that a process ended or that its data is damaged: how many lines
// make an outage, no source says. What stopped is advice: it explains, and does
// not alarm.
//
// # When a line is a problem
//
// Times and counts decide, never the size of the input. Lines with no pause over ten minutes are one episode. An episode
// is only advice in these cases:
//
//   - it is expected in a process's first two minutes (unless: it goes on for over 45 seconds, or until the process
//     exits).
//   - it lies in those minutes and the log goes on for a minute without it; in a bundle, undated kernel lines that more
//     others follow (unless: it is damage or an alarm).
//   - it is too small: see below (unless: its count is unknown: no tool collected the log, which starts at most five
//     minutes before it and ends with it).
//   - healthy clusters log it too, and retry with success (unless: its count is unknown, or it keeps repeating to the end
//     of the log).
//   - it is such an error or one that is expected at a start, and its uptime prefix puts it in the first two minutes after
//     the host's boot (unless: it goes on for 45 seconds, or points at a cause).
//   - a retry usually clears it, as with a claim that is not bound yet, and all of its lines lie within five seconds.
//   - it is timeouts of API requests, and most of them come with a line that their client had closed the request.
//   - it is the error of a command that collected the input, or a user's mistake in a terminal session (see package evidence).
//
// An episode is large enough with this many lines:
//
//   - any: as many as ktriage explain CHECK gives; a burst within one second counts as one after a minute of silence.
//   - delays below the entry's threshold, such as etcd requests under one second: 100 at a pace of one in 10 seconds, or a
//     live log that repeats them at over half the threshold.
//   - undated, of a running container, of the kernel or a start in a bundle, or a generic error that a dated log quotes:
//     ten times as many; fewer kernel lines still explain a present symptom.
//
// Otherwise it is a problem until it has ended. Silence ends it when the same source goes on for this long:
//
//   - repeated at a steady pace (ten lines in a file, three in a live log): three times its longest recent pause, and at
//     least 30 seconds.
//   - a retried request: 2 minutes.
//   - an Event whose object's status is unknown: 6 minutes.
//   - any other, and delays: 10 minutes.
//   - damage, or a split etcd: 1 hour.
//   - an exit, or an etcd alarm: never, until the process has started again.
//
// The same source includes the next file of a rotated log and the log of the next container. In a bundle, a log counts as
// silent until the bundle was collected. An error that returns three times after a line of recovery is recurring.
//
// A gap between two lines of a short paste is not silence, unless routine lines follow it. The end in a journal's header
// counts once the file's own lines have gone on without the error. A failed start has ended when a later run has lasted
// twice as long as the failed ones, and at least 30 seconds. An error that begins after a request to stop has ended if the
// stopping process logged it. That of another process has ended when the stopped one starts again. A kubelet's error about
// one pod has ended when the kubelet has removed that pod.
//
// An exit that gives no reason belongs to what its process logged in the minute before: an unknown panic to a cause that
// has lasted for 30 seconds, and a failed start of an API server to a write that admission refused.
//
// In a file, slow fsyncs, slow requests and slow traces of etcd are one condition. Their stalls count together, and any
// delay of half a second prolongs the episode.
//
// A slow list of 4 MiB or 5,000 objects is large. Large lists are summed by resource and reported as a cause, unless they
// mostly waited for raft, the disk was slow too, or they ran for under a quarter of the time in which requests were slow.
// From 100 MiB they are a cause in any case.
//
// A match counts in any log, but a check passes only on a log of its own component. If that log was cut short, the check
// is unknown.
//
// In the output of df, a file system with 50 GiB free is not full, and a full one that holds no data of the kubelet, the
// runtime or etcd is advice unless it explains DiskPressure. A unit fails once it has been starting for 10 minutes.
package logs
