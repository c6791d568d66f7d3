title: After a package upgrade, containerd uses the systemd cgroup driver and the kubelet does not
procedure: >
  Following the installation guide, the operator once switched containerd to the systemd cgroup driver in its file, on one node or on
  all, and left the kubelet on cgroupfs. The setting took effect when a package upgrade restarted containerd. Running containers continue,
  but no new pod starts there.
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
      sleep 15
undo:
  - node: all
    script: |
      grep -q '^ *SystemdCgroup *= *true' /etc/containerd/config.toml || exit 0
      sed -i -E 's/^( *SystemdCgroup *=).*/\1 false/' /etc/containerd/config.toml
      systemctl restart containerd
      until crictl info >/dev/null 2>&1; do sleep 1; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
