#!/usr/bin/env bash
# Process 1 of a Kubernetes node: node.sh NAME SCRATCH LOOP_NUMBER...
#
# It starts in new namespaces, hides the machine's /dev, /run, /var/lib and /var/log, and runs containerd
# and the kubelet. Their configuration is in /run/cluster/NAME.
set -euo pipefail
name=$1 scratch=$2
shift 2
home=/run/cluster/$name

hostname "$name"

# The new cgroup namespace takes effect only in new mounts.
cgroups=$(findmnt --raw --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS)
mount -t sysfs sysfs /sys
[[ $cgroups == '/sys/fs/cgroup '* ]] || mount -t tmpfs tmpfs /sys/fs/cgroup
while read -r target type options; do
  mkdir -p "$target"
  mount -t "$type" -o "$options" "$type" "$target"
done <<<"$cgroups"
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir /sys/fs/cgroup/init
  echo $$ >/sys/fs/cgroup/init/cgroup.procs
  read -r -a controllers </sys/fs/cgroup/cgroup.controllers
  echo "${controllers[@]/#/+}" >/sys/fs/cgroup/cgroup.subtree_control
fi

# Without /dev/loop-control, losetup chooses among the loop devices that it sees.
mkdir "$home/dev"
mount -t tmpfs -o mode=755 tmpfs "$home/dev"
cp -a /dev/{null,zero,full,random,urandom,tty,kmsg,fuse,fd,stdin,stdout,stderr} "$home/dev"
for number; do
  cp -a "/dev/loop$number" "$home/dev"
done
mkdir "$home"/dev/{pts,shm,mqueue}
mount -t devpts -o newinstance,ptmxmode=666 devpts "$home/dev/pts"
ln -s pts/ptmx "$home/dev/ptmx"
mount --move "$home/dev" /dev

# The kubelet insists on these values. It gets files that contain them, and the machine keeps its own.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p "$home")
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done

# No pod can load a module into the machine's kernel.
[ ! -d /lib/modules ] || mount -t tmpfs tmpfs /lib/modules

mkdir -p "$scratch/$name"/{lib,log}
mount --bind "$scratch/$name/log" /var/log
mount --bind "$scratch/$name/lib" /var/lib
mkdir -p "$home/run/cluster"
mount --rbind /run/cluster "$home/run/cluster"
mount --rbind "$home/run" /run
mount --make-rshared /

containerd --config "$home/containerd.toml" &
until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done
/run/cluster/bin/kubelet --config "$home/kubelet.json" --kubeconfig "/run/cluster/$name.kubeconfig" &
wait -n
