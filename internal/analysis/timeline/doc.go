// Package timeline dates one finding: its episodes, their pattern and its grace period.
//
// Checks report what they saw and when. The size of the input decides nothing here.
//
// # Recurrence
//
// A healthy rate or latency in the current window does not end a recurring problem.
//
// With three or more dated episodes, the headline gives their pattern: "12 episodes, hourly at :00, about 2 minutes each".
// They count as regular only if random times would fit the period less than once in 20,000 tries. Up to a third of the
// expected episodes may be missing, and a quarter of the observed ones may be unrelated.
//
//   - regular (example: daily at 02:00 UTC; about every 7 minutes); recurring until a silence of: three periods, or 12
//     hours after the next was due.
//   - evenly spaced, but too few to tell (example: 3 episodes in 70s); recurring until a silence of: three intervals, or
//     26 hours.
//   - irregular (example: 4 episodes in 3d 9h, irregular); recurring until a silence of: three intervals, or 12 hours.
//
// Stalls in quick succession stay recurring for ten minutes.
//
// # Grace periods
//
// One rule decides whether a condition that usually clears by itself is a problem yet.
//
//   - its age or count is known and below the limit: advice, never ok.
//   - neither is known, or the age is only a lower bound: a problem.
//   - waiting cannot help: no node matches the selector and no autoscaler may add one, no node is Ready, a StorageClass is
//     missing: a problem.
//
// An AGE column and the Events of kubectl describe give a known age. LAST SEEN gives a lower bound. So do an object's
// timestamps, unless the input shows when it was collected: a Lease, control-plane logs that end together, or --at.
package timeline
