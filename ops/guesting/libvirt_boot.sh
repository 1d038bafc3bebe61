#!/bin/bash
# The first process of a simulated hypervisor, in new mount, UTS and PID namespaces. It prints its
# process id as the test sees it. Its end ends all of the hypervisor's processes and mounts.
#
#   libvirt_boot.sh NAME IMAGE HOME LOGS [ro:DIRECTORY | rw:DIRECTORY]...
#
# HOME/disk has the changes to IMAGE, and outlasts a boot. Each DIRECTORY appears at its own path.
set -euo pipefail
name=$1 image=$2 home=$3 logs=$4
shift 4
root=$home/root
read -r pid _ </proc/self/stat

share() { # OPTION SOURCE PLACE
  mkdir -p "$2" "$root$3"
  mount -o "bind,$1" "$2" "$root$3"
}

configure() {
  local uuid
  read -r uuid </proc/sys/kernel/random/uuid
  echo "${uuid//-/}" >"$root/etc/machine-id"
  echo "host_uuid = \"$uuid\"" >>"$root/etc/libvirt/libvirtd.conf"
  echo "127.0.0.1 localhost $name" >"$root/etc/hosts"
  echo 'hosts: files' >"$root/etc/nsswitch.conf"
  # The hypervisors share the domain's files, and the kernel's cgroups are not theirs.
  printf '%s\n' 'dynamic_ownership = 0' 'remember_owner = 0' 'cgroup_controllers = []' \
    'namespaces = []' >>"$root/etc/libvirt/qemu.conf"
  install -D "$(dirname "$0")/../libvirt/ashlar-hook" "$root/etc/libvirt/hooks/qemu.d/ashlar"
}

umask 022
rm -rf "$home/run"
mkdir -p "$home"/{image,disk,work,root}
mount -o loop,ro "$image" "$home/image"
mount -t overlay -o "lowerdir=$home/image,upperdir=$home/disk,workdir=$home/work" overlay "$root"
[ -e "$home/disk/etc/machine-id" ] || configure
hostname "$name"

mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
cat /proc/sys/kernel/random/uuid >"$home/boot_id"
mount --bind "$home/boot_id" "$root/proc/sys/kernel/random/boot_id"
share rw "$home/run" /run
share rw "$logs" /var/log/libvirt
for directory; do
  share "${directory%%:*}" "${directory#*:}" "${directory#*:}"
done
chroot "$root" install -d -g libvirt-qemu -m 2770 /run/ashlar
chroot "$root" install -d -o libvirt-qemu /run/migration

# The shell stays, to reap orphans.
exec chroot "$root" bash -c "echo $pid; sleep infinity & wait"
