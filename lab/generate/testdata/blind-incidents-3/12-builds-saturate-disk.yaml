title: A build runner saturates the disk of etcd's log
procedure: >
  The team added a build runner to its only node, with its cache on the system disk. The runner writes layers without pause. Each of
  etcd's syncs now waits for seconds, writes to the API crawl, and the controllers lose their Leases from time to time.
source: https://github.com/KBVE/kbve/issues/12987
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
run:
  - node: cp-1
    script: |
      # A write limit that etcd and the runner share stands for a modest disk, and keeps the host's disk idle.
      group=/sys/fs/cgroup/blkio/system-disk
      mkdir -p $group /opt/platform /opt/build-runner /var/lib/build-runner
      for device in $(awk '$1 ~ /^[0-9]+$/ { print $1 ":" $2 }' /proc/partitions); do
        echo "$device 4194304" >$group/blkio.throttle.write_bps_device 2>/dev/null || true
      done
      grep -q 4194304 $group/blkio.throttle.write_bps_device
      cat >/opt/platform/system-disk.sh <<'END'
      while true; do
        for pid in $(busybox pidof etcd); do echo "$pid" >/sys/fs/cgroup/blkio/system-disk/cgroup.procs; done
        sleep 2
      done
      END
      cat >/opt/build-runner/run.sh <<'END'
      set -e
      echo $$ >/sys/fs/cgroup/blkio/system-disk/cgroup.procs
      while true; do
        dd if=/dev/zero of=/var/lib/build-runner/layers.img bs=8M count=16 oflag=direct conv=notrunc status=none
        sleep 0.1
      done
      END
      systemd-run --unit=system-disk --description='System disk' /bin/bash /opt/platform/system-disk.sh
      systemd-run --unit=build-runner --description='Build runner' /bin/bash /opt/build-runner/run.sh
      sleep 30
      systemctl is-active build-runner
works:
  - node: workstation
    script: |
      # Of four small writes, at most one may fail or take more than 1.2 s.
      kubectl --request-timeout=5s -n default create configmap heartbeat >/dev/null 2>&1 || true
      slow=0
      for i in 1 2 3 4; do
        start=$(date +%s%3N)
        if ! kubectl --request-timeout=4s -n default patch configmap heartbeat -p "{\"data\":{\"at\":\"$start\"}}" ||
          [ $(($(date +%s%3N) - start)) -gt 1200 ]; then
          slow=$((slow + 1))
        fi
        [ $slow -lt 2 ] || exit 1
      done
undo:
  - node: cp-1
    script: |
      systemctl stop build-runner || true
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
