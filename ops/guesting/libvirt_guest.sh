# shellcheck shell=dash
# Functions for the guest of the libvirt scenarios, in addition to those of init.

start_agent() {
  qemu-ga --daemonize --path /dev/vport*p1 --statedir /tmp --pidfile /tmp/qemu-ga.pid
}

content() {
  seq "$1" $(($1 + 9999))
}

# Makes each round write a new file, which can be checked without the checksums in memory.
use_numbered_files() {
  # shellcheck disable=SC2317 # init calls it
  one_round() {
    round=$((round + 1))
    content "$round" | dd of="/disk/numbered-$round" bs=65536 conv=fsync 2>/dev/null || return
    echo "round $round at $(cut -d ' ' -f 1 /proc/uptime)"
  }
}

verify_numbered_files() {
  for number in $(seq "$1"); do
    content "$number" | cmp - "/disk/numbered-$number" || return
  done
}
