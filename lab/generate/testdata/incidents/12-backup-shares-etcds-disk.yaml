title: A backup job takes etcd's disk
procedure: >
  A backup service writes its archive to the disk that holds etcd's data, and every WAL fsync waits behind it.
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
      echo "$(cat $device/dev) $((2 << 20))" >$group/blkio.throttle.write_bps_device
      systemd-run --unit=nightly-backup sh -c \
        "echo 0 >$group/cgroup.procs; while :; do dd if=/dev/zero of=/var/backups/dump bs=4M count=25 oflag=direct; done"
works:
  - node: workstation
    script: |
      for i in 1 2 3 4 5; do timeout 1.5 kubectl annotate --overwrite namespace default probe=$RANDOM; done
undo:
  - node: cp-1
    script: |
      systemctl stop nightly-backup
