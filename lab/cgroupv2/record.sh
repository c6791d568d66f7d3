#!/bin/bash
# Records etcd as a systemd unit under cgroup v2 limits. It runs in an emulated QEMU guest without a network,
# so the host needs neither cgroup v2 nor KVM. Run it as root on Debian 12 (amd64) with qemu-system-x86 and e2fsprogs.
#
#   KTRIAGE  a static ktriage binary
#   ETCD     a directory with a static etcd binary
#   ROOTFS   unpacked Debian packages with systemd, busybox-static and curl, such as the kubeadm lab's; only read
#
# The captures, their ground truth (*.txt) and the console log go to ./out.
set -euo pipefail
[ $# = 3 ] || { echo "usage: $0 KTRIAGE ETCD ROOTFS" >&2; exit 64; }
ktriage=$1 etcd=$2 rootfs=$3
work=$(mktemp -d "$PWD/guest.XXXXXX")
trap 'rm -rf "$work"' EXIT
root=$work/root

# The cloud kernel has NVMe and ext4 built in, so it needs no initrd.
kernel=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends:/ { print $2 }')
(cd "$work" && apt-get -qq download "$kernel" && dpkg -x ./*.deb kernel)

mkdir -p "$root"/{dev,proc,sys,run,tmp,root,out,usr/lib64,usr/local/bin,var/log/journal}
cp -a "$rootfs"/. "$root"
for dir in bin sbin lib lib64; do ln -sfn "usr/$dir" "$root/$dir"; done
cp "$ktriage" "$root/usr/local/bin/ktriage"
cp "$etcd/etcd" "$(dirname "$0")/guest.sh" "$root/usr/local/bin"

# ROOTFS omits what the host has installed: add the shell, mount and the shared libraries. BusyBox supplies the rest.
cp /usr/bin/{bash,mount,umount} "$root/usr/bin"
libs=$root/usr/lib/x86_64-linux-gnu
{ LD_LIBRARY_PATH=$libs:$libs/systemd ldd "$root"/usr/bin/* "$root"/usr/lib/systemd/systemd* 2>/dev/null || true; } |
	grep -oP '\s\K/(usr/)?lib\S+(?= \(0x)' | sort -u | while read -r lib; do
	[ -e "$root$lib" ] || install -D "$lib" "$root$lib"
done
for applet in $("$root/usr/bin/busybox" --list); do
	[ -e "$root/bin/$applet" ] || [ -L "$root/bin/$applet" ] || ln -s busybox "$root/bin/$applet"
done

cp /etc/os-release "$root/etc"
echo etcd-1 >"$root/etc/hostname"
echo '127.0.0.1 localhost etcd-1' >"$root/etc/hosts"
echo 'root:x:0:0::/root:/bin/bash' >"$root/etc/passwd"
echo 'root:x:0:' >"$root/etc/group"
tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
cat >"$root/etc/systemd/system/record.service" <<UNIT
[Unit]
SuccessAction=poweroff
FailureAction=poweroff

[Service]
Type=oneshot
ExecStart=/bin/bash /usr/local/bin/guest.sh
StandardOutput=tty
TTYPath=/dev/console
UNIT

mke2fs -q -t ext4 -d "$root" "$work/root.img" 4G
truncate -s 64M "$work/out.img"
mkdir -p out
timeout --foreground 15m qemu-system-x86_64 -accel tcg -smp 1 -m 2G -nic none -display none -no-reboot \
	-serial file:out/console.log -kernel "$work"/kernel/boot/vmlinuz-* \
	-append 'root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet panic=-1 init=/lib/systemd/systemd systemd.unit=record.service' \
	-drive "file=$work/root.img,format=raw,if=none,id=root" -device nvme,serial=guest \
	-device nvme-ns,drive=root,nsid=1 \
	-drive "file=$work/out.img,format=raw,if=none,id=out" -device nvme-ns,drive=out,nsid=2
tar -xf "$work/out.img" -C out
ls out/{healthy,cpu-quota,memory-max}.tar.gz
