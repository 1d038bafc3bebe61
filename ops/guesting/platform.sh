# shellcheck shell=dash
# The functions of a guest that acts as a host of a virtual machine platform, after those of nvme.sh.

# Makes /debian a root file system with udev, and adds the files in /install to it.
prepare_platform() {
  mkdir -p /debian/proc /debian/sys /debian/dev /debian/run /debian/tmp /debian/etc/nvme &&
    cp -r /install/. /debian/ &&
    cp /etc/nvme/* /debian/etc/nvme/ &&
    { [ -e /debian/lib ] || ln -s usr/lib usr/lib64 usr/bin usr/sbin /debian/; } &&
    mount -t proc proc /debian/proc &&
    mount -t sysfs sysfs /debian/sys &&
    mount -t devtmpfs devtmpfs /debian/dev &&
    chroot /debian /usr/lib/systemd/systemd-udevd --daemon --resolve-names=never >/dev/ttyS0 2>&1 &&
    prepare_for_load
}

# Starts a program in /debian that answers each line with one line. Its warnings go to /tmp/warnings.
serve_calls() {
  mkfifo /tmp/calls /tmp/answers
  chroot /debian "$@" </tmp/calls >/tmp/answers 2>/tmp/warnings &
  exec 4>/tmp/calls 5</tmp/answers
}

call() {
  local answer
  printf '%s\n' "$1" >&4 && read -r answer <&5 && printf '%s\n' "$answer" && return
  cat /tmp/warnings
  return 1
}
