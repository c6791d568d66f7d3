request-timeout: 7s
window: 20s
timeout: 90s
max-qps: 11
max-in-flight: 3
budget: requests=400
node-name: cp-1
forward-token: true
logs: true
log-lines: 321
log-since: 25m
fail-on: unknown
advice: true
color: never
etcd:
  endpoints: [https://127.0.0.1:2379]
  cacert: pki/ca.crt
  cert: pki/client.crt
  key: pki/client.key
  insecure-skip-tls-verify: false
checks:
  etcd-db-large: {enabled: false}
  etcd-db-quota-usage:
    thresholds: {warn: 0.001%}
suppressions:
- check: own-etcd-size
  target: etcd/cp-1
  at-most: warning
  reason: a larger backup volume is ordered
  expires: never
contexts:
  staging-*:
    fail-on: never
  production-*:
    distribution: rke2
    prometheus: https://prometheus.example:9090
    prometheus-match: cluster="production"
    prometheus-token-file: prometheus/token
    prometheus-user-file: prometheus/user
    prometheus-cacert: prometheus/ca.crt
rules:
- id: own-etcd-size
  title: every etcd database is below 1 KiB
  fact: etcd.db
  value: value.size
  unit: bytes
  warn-above: 1KiB
  remedies:
  - {title: read the logs, command: "{logs etcd}", risk: read-only}
redact:
  patterns: ['ACME-[0-9]{4}']
