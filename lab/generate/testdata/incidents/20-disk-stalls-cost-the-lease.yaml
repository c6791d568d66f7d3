title: etcd's disk stalls, and the controller manager keeps losing its Lease
procedure: >
  A log exporter flushes its buffer to etcd's disk every 40 seconds. etcd then stalls for 13 seconds, which is longer than the
  controller manager may take to renew its Lease.
source: https://etcd.io/docs/v3.6/tuning/#disk
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1]
run:
  - node: cp-1
    script: |
      # A blkio limit that etcd and the job share stands in for a small disk.
      group=/sys/fs/cgroup/blkio/small-disk device=/sys/dev/block/$(mountpoint -d /)
      [ ! -e $device/partition ] || device=$device/..
      mkdir -p $group /var/backups
      pgrep -x etcd >$group/cgroup.procs
      echo "$(cat $device/dev) $((4 << 20))" >$group/blkio.throttle.write_bps_device
      systemd-run --unit=export-logs sh -c \
        "echo 0 >$group/cgroup.procs; while :; do dd if=/dev/zero of=/var/backups/logs bs=52M count=1 oflag=direct; sleep 27; done"
works:
  - node: workstation
    script: |
      for i in $(seq 14); do timeout 5 kubectl annotate --overwrite namespace default probe=$RANDOM; sleep 2; done
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      systemctl stop export-logs
      for name in kube-controller-manager kube-scheduler; do
        [ -n "$(crictl ps -q --name "^$name\$")" ] || restart $name
      done
