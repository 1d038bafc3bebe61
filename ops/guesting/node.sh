# shellcheck shell=dash
# The functions of a guest that runs 'ashlar attach' or the CSI node plugin. init's shell sources this
# file. Programs come from the host's root file system, which is mounted read-only at /host.

# $1 is the ops directory, and $2 the JDK.
prepare_node() {
  ops=$1 jdk=$2
  ip link set lo up &&
    ip link set eth0 up &&
    ip address add 10.0.2.15/24 dev eth0 &&
    ip route add default via 10.0.2.2 &&
    mkdir /host &&
    mount -t virtiofs -o ro host /host &&
    mount -t proc proc /host/proc &&
    mount -t sysfs sysfs /host/sys &&
    mount -t devtmpfs devtmpfs /host/dev &&
    ln -s /proc/self/fd /dev/fd &&
    mount -t tmpfs tmpfs /host/run &&
    mount --make-shared / &&
    mount --make-shared /host/run
}

on_node() {
  exec chroot /host /usr/bin/env PATH=/usr/sbin:/usr/bin TMPDIR=/run ASHLAR_BUILD=never \
    JAVA25_HOME="$jdk" "$@"
}

ashlar() {
  on_node "$ops/bin/ashlar" "$@"
}

# Starts 'ashlar attach' in the background, and prints its first line. Later lines have the prefix
# "attach: ".
attach() {
  local line
  rm -f /tmp/said
  mkfifo /tmp/said
  ashlar attach "$@" >/tmp/said 2>&1 &
  # shellcheck disable=SC2034 # the test kills it
  attached=$!
  exec 3</tmp/said
  read -r line <&3 && echo "$line"
  while read -r line <&3; do echo "attach: $line"; done &
}

# $1 is the TCP port at which the test calls the plugin.
forward_to_plugin() {
  on_node python3 -IS "$ops/guesting/forward.py" "$1" /run/csi.sock >/dev/ttyS0 2>&1 &
}

# Starts the node plugin in a mount namespace of its own, like a container. $1 is the metadata group
# and $2 the way to attach. Its log goes to the kernel's console.
start_plugin() {
  rm -f /host/run/ready
  on_node unshare --mount --propagation unchanged \
    "$ops/bin/ashlar" --metadata "$1" csi --mode node --node guest --attach "$2" \
    --endpoint unix:///run/csi.sock --ready-file /run/ready >/dev/ttyS0 2>&1 </dev/null &
  plugin=$!
  until [ -e /host/run/ready ]; do
    kill -0 "$plugin" || return
    sleep 0.5
  done
}

# $1 is the signal.
stop_plugin() {
  kill "-$1" "$plugin" || return
  wait "$plugin"
  return 0
}

# Writes, syncs and reads back files in /disk until stop_writer. init's 'verify' checks them later.
start_writer() {
  echo 0 >/tmp/rounds
  write_files >/dev/ttyS0 2>&1 </dev/null &
  writer=$!
}

write_files() {
  local round=0 file
  until [ -e /tmp/stop ]; do
    round=$((round + 1))
    file=file-$((round % 8))
    head -c 131072 /dev/urandom >/tmp/wanted
    dd if=/tmp/wanted of=/disk/$file bs=16384 oflag=direct conv=fsync status=none || return
    dd if=/disk/$file bs=131072 iflag=direct status=none | cmp /tmp/wanted - || return
    sha256sum </tmp/wanted >/tmp/$file.sum
    echo $round >/tmp/rounds.new && mv /tmp/rounds.new /tmp/rounds
    sleep 0.2 # leaves the emulated processor to the plugin
  done
}

# Waits until the writer has written three more files from start to end. Fails if the writer has failed.
await_writes() {
  local goal=$(($(cat /tmp/rounds) + 4))
  until [ "$(cat /tmp/rounds)" -ge $goal ]; do
    kill -0 "$writer" || return
    sleep 0.2
  done
}

stop_writer() {
  touch /tmp/stop
  wait "$writer"
}
