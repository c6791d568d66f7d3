// Package segment splits text, as operators save or paste it, into log lines and
// documents such as YAML, JSON, metrics and tables.
//
// Each line is normalised (colour codes, quoting, fences, prompts, margins) and unwrapped
// (see package logline) before it is recognised, so any wrapper works with any
// content. Whatever belongs to no document is a log line. The input is read once,
// in bounded memory.
//
// In a file's first 500 lines, wrapped log lines are rejoined, also from indented lines, and typographic quotation
// marks are restored. The command at a prompt gives the namespace, object or program.
//
// A shared prefix needs two lines within 16 that have it, one of which starts a log line, an error, a table or a document.
// Numbers in it may vary. If it names a host, the lines of each host form their own documents, even if they are
// interleaved.
//
// The time that a CI job puts before each line is removed from the whole file first: see [FindTimePrefix].
//
// In a file made with >>, a repeated top-level YAML key starts a new document and a repeated scrape is a later sample.
// Nothing is summed.
//
// These wrappers are removed:
//
//   - terminals: colour codes; prompts of bash, zsh and PowerShell; standard error between the output.
//   - tickets and chat: Markdown and Jira fences, > quoting, indentation, no-break spaces.
//   - line prefixes: kubectl logs --prefix --timestamps, CRI, stern, journalctl -o short*, syslog (RFC 5424), talosctl,
//     grep -n, aws logs tail, logcli, Grafana.
//   - any prefix that lines share: pdsh, parallel --tag, cat -n, the borders of k9s and Terraform.
//   - strings in JSON: the results of Ansible and AWS Systems Manager, OpenTelemetry exports.
//   - JSON lines: Docker, journalctl -o json, stern, logcli, Fluentd, AKS diagnostics.
//   - exports (logs only): CloudWatch, Cloud Logging, Azure Monitor, Loki, Elasticsearch; CSV with a time and a message
//     column.
package segment
