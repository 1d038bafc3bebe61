# shellcheck shell=dash
# The functions of a guest that runs systemd. init's shell sources this file to start systemd, and
# the guest's test services source it from /opt/test.

# Prepares the root file system on the first disk. $1 is the guest's address, and $2 its host NQN.
prepare_root() {
  local modules units=/debian/etc/systemd/system
  modules=/debian/usr/lib/modules/$(uname -r)
  dmesg -n 7 && mkdir /debian && mount -t ext4 -o noatime /dev/vda /debian || return
  # The service must load the driver itself.
  rmmod nvme_tcp nvme_fabrics || return
  [ ! -d /debian/opt/test ] || return 0
  mkdir -p "$modules" && cp /modules/nvme_*.ko "$modules" && chroot /debian depmod 2>/dev/null &&
    cp -r /test /debian/opt/ && echo "$2" >/debian/etc/nvme/hostnqn || return
  printf '%s\n' '[Match]' Type=ether '[Network]' "Address=$1/24" LinkLocalAddressing=no \
    >/debian/etc/systemd/network/test.network
  printf '%s\n' '[Unit]' DefaultDependencies=no After=basic.target '[Service]' \
    "ExecStart=/bin/sh -c '. /opt/test/nvme.sh; . /opt/test/systemd.sh; serve'" >$units/commands.service
  printf '%s\n' '[Unit]' RequiresMountsFor=/srv/db '[Service]' \
    "ExecStart=/bin/sh -c '. /opt/test/systemd.sh; write_files'" >$units/writer.service
  ln -s ../commands.service $units/multi-user.target.wants/
  # Shortens the kernel's default of 600 s to one attempt.
  echo 'ACTION=="add", SUBSYSTEM=="nvme", ATTR{ctrl_loss_tmo}=="600", ATTR{ctrl_loss_tmo}="1"' \
    >/debian/etc/udev/rules.d/10-short-default.rules
  shorten_boot $units
}

# Leaves out what takes long in an emulated machine, and concerns neither disks nor logins.
shorten_boot() {
  local name
  tr -d - </proc/sys/kernel/random/uuid >/debian/etc/machine-id
  for name in timers.target ldconfig.service systemd-sysusers.service getty-static.service \
    systemd-journal-catalog-update.service systemd-hwdb-update.service e2scrub_reap.service \
    getty@.service modprobe@.service systemd-pstore.service systemd-network-generator.service \
    systemd-udev-load-credentials.service systemd-binfmt.service dev-hugepages.mount \
    dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount; do
    ln -s /dev/null "$1/$name"
  done
  find /debian/usr/lib/systemd/system-generators ! -type d ! -name systemd-fstab-generator -exec rm {} +
  mkdir "$1/systemd-udev-trigger.service.d"
  printf '%s\n' '[Service]' ExecStart= 'ExecStart=udevadm trigger -c add -s block -s net' \
    >"$1/systemd-udev-trigger.service.d/test.conf"
}

# Takes over from init: runs one command for each line on the second serial port.
serve() {
  local command
  cd /opt/test || return
  export SYSTEMD_PAGER='' SYSTEMD_COLORS=0 DEBIAN_FRONTEND=noninteractive
  exec 3<>/dev/ttyS1
  stty raw -echo <&3
  echo '= 0' >&3
  while read -r command <&3; do
    eval "$command" >/run/printed 2>&1 3<&-
    printf '%s\n' "= $?" | awk 1 /run/printed - >&3
  done
}

# Writes one new file after the other, syncs it, and reads it back from the disk. The checksums of
# the synced files are on the root file system.
write_files() {
  local file sum
  while :; do
    file=/srv/db/$(cat /proc/sys/kernel/random/uuid)
    head -c 32768 /dev/urandom >/run/wanted &&
      dd if=/run/wanted of="$file" bs=32768 conv=fsync status=none &&
      dd if="$file" bs=32768 iflag=direct status=none | cmp - /run/wanted &&
      sum=$(md5sum </run/wanted) || return
    echo "${sum%-}$file" >>/opt/test/sums
    sleep 1
  done
}

# Returns when the writer has completed a file that it began after this call.
await_writes() {
  local goal
  touch sums
  goal=$(($(wc -l <sums) + 2))
  while [ "$(wc -l <sums)" -lt $goal ]; do
    [ -L /run/systemd/units/invocation:writer.service ] || {
      echo 'the writer has failed'
      return 1
    }
    sleep 0.5
  done
}

# Starts a service that keeps the directory $1 busy without requiring its mount, as a login session
# does. It exits 20 s after SIGTERM, and leaves the file 'last-write' there without syncing it.
start_slow_user() {
  systemd-run --working-directory "$1" --property After=systemd-user-sessions.service \
    sh -c 'trap "sleep 20; echo saved >last-write; exit" TERM; while :; do sleep 1; done'
}

# Fails if the kernel has reported an error of a disk or a file system. It also logs the requests
# that fail on one path (a device such as nvme1c2n1), although it repeats them on another.
no_disk_errors() {
  ! dmesg | grep -Ev 'nvme[0-9]+c[0-9]+n' | grep -E 'I/O error| error, dev |EXT4-fs error|Remounting'
}

verify_files() {
  cp sums /run/sums && sync && echo 1 >/proc/sys/vm/drop_caches && md5sum --quiet -c /run/sums &&
    wc -l </run/sums
}

# Returns when the controller $1 has failed to reconnect more often than the shortened default
# allows, or is gone. $2 is what count_attempts printed before its server stopped.
outlast_default() {
  while [ -e "/sys/class/nvme/$1" ] && [ "$(count_attempts "$1")" -lt $(($2 + 2)) ]; do sleep 1; done
}

count_attempts() {
  dmesg | grep -c "$1: Failed reconnect attempt" || true
}

# Prints how many controllers of volumes have each value of the attribute $1.
count_values() {
  grep -sl io.ashlar /sys/class/nvme/*/subsysnqn | sed "s|subsysnqn\$|$1|" | xargs -r grep -sh '' |
    sort | uniq -c | awk '{ print $1, $2 }'
}

# Writes other data to each of the given disks, all at once, and then reads all of them back.
use_disks() {
  local disk jobs='' job
  for disk; do
    head -c 65536 /dev/urandom >"/run/${disk##*/}"
  done
  for disk; do
    dd if="/run/${disk##*/}" of="$disk" bs=4096 oflag=direct conv=nocreat,fsync status=none &
    jobs="$jobs $!"
  done
  for job in $jobs; do wait "$job" || return; done
  for disk; do
    dd if="$disk" bs=65536 count=1 iflag=direct status=none | cmp - "/run/${disk##*/}" || return
  done
  echo $#
}
