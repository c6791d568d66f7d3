accepted:
- id: "27e7236a"
  reason: "waits for the large nodes"
  expires: never
  server: "http://api.compat.test"
  at-most: warning
  impact: limited
  covers:
  - {cause: "pods-unschedulable/resources", kind: "workload", namespace: "shop", name: "trainer"}
