#!/bin/bash
# PID 1 of a node. Usage: boot.sh LAB_DIR NAME PROGRAM=PATH...
# The node ends when its standard input closes.
set -eu
lab=$1 name=$2
shift 2
mount --make-rprivate /
mount -t proc proc /proc
mount -t tmpfs -o mode=755 run /run
mkdir /run/bin /run/lab /run/containers /run/etc-upper /run/etc-work
mount --bind "$lab" /run/lab
cp testdata/bin/* /run/bin/
for program; do
  touch "/run/bin/${program%%=*}"
  mount --bind -o ro "${program#*=}" "/run/bin/${program%%=*}"
done
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc-upper,workdir=/run/etc-work etc /etc
mkdir -p /etc/kubernetes
for dir in /etc/kubernetes /var/lib /var/log /var/tmp /root /tmp; do
  mkdir -p "/run/lab/$name$dir"
  mount --bind "/run/lab/$name$dir" "$dir"
done
hostname "$name"
cd /root
echo ready
read -r _ || true
