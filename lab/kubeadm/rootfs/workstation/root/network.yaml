# The pod network of a cluster with workers. Like flannel's host-gw backend, each pod writes its node's CNI configuration
# when it starts, and keeps a route to the pod subnet of every other node.
apiVersion: v1
kind: ServiceAccount
metadata: {name: pod-network, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: pod-network}
rules: [{apiGroups: [""], resources: [nodes], verbs: [list, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: pod-network}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pod-network}
subjects: [{kind: ServiceAccount, name: pod-network, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: pod-network, namespace: kube-system}
data:
  conflist: |
    {
      "cniVersion": "0.4.0",
      "name": "lab",
      "plugins": [{
        "type": "ptp",
        "ipam": {"type": "host-local", "subnet": "SUBNET", "routes": [{"dst": "0.0.0.0/0"}]}
      }]
    }
  run.sh: |
    follow() {
      kubectl get nodes --watch -o jsonpath='{.metadata.name} {.status.addresses[?(@.type=="InternalIP")].address} {.spec.podCIDR}{"\n"}' |
        while read -r node address subnet; do
          [ -n "$subnet" ] || continue
          if [ "$node" != "$NODE" ]; then
            /busybox ip route replace "$subnet" via "$address"
          elif [ ! -e /tmp/written ]; then
            /busybox sed "s|SUBNET|$subnet|" /config/conflist >/net.d/.new
            /busybox mv /net.d/.new /net.d/10-lab.conflist && : >/tmp/written
          fi
        done
    }
    trap exit TERM
    while :; do follow; /busybox sleep 2; done &
    wait
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: pod-network, namespace: kube-system}
spec:
  selector: {matchLabels: {app: pod-network}}
  template:
    metadata: {labels: {app: pod-network}}
    spec:
      serviceAccountName: pod-network
      priorityClassName: system-node-critical
      hostNetwork: true
      tolerations: [{operator: Exists}]
      containers:
      - name: agent
        image: {{.NetworkImage}}
        command: [/busybox, sh, /config/run.sh]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {capabilities: {add: [NET_ADMIN]}}
        resources: {requests: {cpu: 10m, memory: 32Mi}}
        volumeMounts: [{name: config, mountPath: /config}, {name: cni, mountPath: /net.d}]
      volumes:
      - {name: config, configMap: {name: pod-network}}
      - {name: cni, hostPath: {path: /etc/cni/net.d}}
