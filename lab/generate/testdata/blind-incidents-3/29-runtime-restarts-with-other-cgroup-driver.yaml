title: After a package upgrade, containerd uses the systemd cgroup driver and the kubelet does not
procedure: >
  Following the installation guide, the operator once switched containerd to the systemd cgroup driver in its file, on one node or on
  all, and left the kubelet on cgroupfs. The setting took effect when a package upgrade restarted containerd. Running containers continue,
  but no new pod starts there. The team notices when it next rolls out its edge proxy.
source: https://github.com/containerd/containerd/issues/4857
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
  extent: [one, several]
run:
  - node: workstation
    script: |
      kubectl create namespace edge
      kubectl -n edge apply -f - <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: edge-proxy
      spec:
        # One node at a time, a rollout could stall on another broken node before it reaches cp-2.
        updateStrategy:
          rollingUpdate:
            maxUnavailable: 100%
        selector:
          matchLabels:
            app: edge-proxy
        template:
          metadata:
            labels:
              app: edge-proxy
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            containers:
              - name: proxy
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 10m
                    memory: 32Mi
      END
      kubectl -n edge rollout status daemonset/edge-proxy --timeout=120s
  - node: cp-2
    script: |
      file=/etc/containerd/config.toml
      table='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
      if grep -q '^ *SystemdCgroup' $file; then
        sed -i -E 's/^( *SystemdCgroup *=).*/\1 true/' $file
      elif grep -q 'runtimes\.runc\.options\]' $file; then
        sed -i '/runtimes\.runc\.options\]/a\  SystemdCgroup = true' $file
      else
        grep -q 'runtimes\.runc\]' $file || printf '\n[%s]\n  runtime_type = "io.containerd.runc.v2"\n' "$table" >>$file
        printf '\n[%s.options]\n  SystemdCgroup = true\n' "$table" >>$file
      fi
      systemctl restart containerd
      until crictl info >/dev/null 2>&1; do sleep 1; done
  - node: cp-1
    script: |
      [ "$EXTENT" = several ] || exit 0
      file=/etc/containerd/config.toml
      table='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
      if grep -q '^ *SystemdCgroup' $file; then
        sed -i -E 's/^( *SystemdCgroup *=).*/\1 true/' $file
      elif grep -q 'runtimes\.runc\.options\]' $file; then
        sed -i '/runtimes\.runc\.options\]/a\  SystemdCgroup = true' $file
      else
        grep -q 'runtimes\.runc\]' $file || printf '\n[%s]\n  runtime_type = "io.containerd.runc.v2"\n' "$table" >>$file
        printf '\n[%s.options]\n  SystemdCgroup = true\n' "$table" >>$file
      fi
      systemctl restart containerd
      until crictl info >/dev/null 2>&1; do sleep 1; done
  - node: cp-3
    script: |
      [ "$EXTENT" = several ] || exit 0
      file=/etc/containerd/config.toml
      table='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
      if grep -q '^ *SystemdCgroup' $file; then
        sed -i -E 's/^( *SystemdCgroup *=).*/\1 true/' $file
      elif grep -q 'runtimes\.runc\.options\]' $file; then
        sed -i '/runtimes\.runc\.options\]/a\  SystemdCgroup = true' $file
      else
        grep -q 'runtimes\.runc\]' $file || printf '\n[%s]\n  runtime_type = "io.containerd.runc.v2"\n' "$table" >>$file
        printf '\n[%s.options]\n  SystemdCgroup = true\n' "$table" >>$file
      fi
      systemctl restart containerd
      until crictl info >/dev/null 2>&1; do sleep 1; done
  - node: workstation
    script: |
      until kubectl get --raw /readyz; do sleep 1; done
      kubectl -n edge rollout restart daemonset/edge-proxy
      until kubectl -n edge get pods --field-selector=spec.nodeName=cp-2,status.phase=Pending -o name | grep -q .; do sleep 1; done
      sleep 15
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace edge --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n edge get daemonset edge-proxy -o json | jq -e '.status | .desiredNumberScheduled as $n | $n > 0 and .updatedNumberScheduled == $n and .numberAvailable == $n'
undo:
  - node: all
    script: |
      grep -q '^ *SystemdCgroup *= *true' /etc/containerd/config.toml || exit 0
      sed -i -E 's/^( *SystemdCgroup *=).*/\1 false/' /etc/containerd/config.toml
      systemctl restart containerd
      until crictl info >/dev/null 2>&1; do sleep 1; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
