// Package activity finds what coincides with the episodes of a problem. Each source, such as a
// log or a list of CronJobs, yields named activities with their runs, and Leads scores them alike.
//
// These activities are seen in a live run:
//
//   - CronJobs: their schedules; a missing permission adds no unknown; from files: YAML, kubectl get or describe, Events.
//   - systemd units, cron jobs: on a node: the last 1,000 entries of each in the journal, or else syslog; from files:
//     journal or syslog text.
//   - etcd's compaction, defragmentation, snapshots and hash checks: the etcd logs that the run read; from files: etcd
//     logs.
//   - one client's burst: five times its median minute: on a node: the last 15 minutes of the audit log; from files: audit
//     logs.
//
// An activity is a lead if all of these hold:
//
//   - More than half of the episodes begin while it runs, or within two minutes after.
//   - The probability of that by chance is under 5%, allowing for all the activities tried.
//   - At least a quarter of its runs have an episode, or 60% if the episodes are evenly spaced.
//
// So neither a CronJob that runs every minute nor a compaction every five is a lead for hourly stalls.
package activity
