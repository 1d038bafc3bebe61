# shellcheck shell=dash
# The functions of a guest that acts as a Kubernetes node. init's shell sources this file. Programs
# come from the host's root file system, which is mounted read-only at /host.

# Prepares the node without the NBD module. $1 is the ops directory.
prepare_node() {
  ops=$1
  rmmod nbd &&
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
    mount --make-shared /host/run || return
  on_node python3 -IS "$ops/guesting/forward.py" 10000 /run/csi.sock >/dev/ttyS0 2>&1 &
}

on_node() {
  exec chroot /host /usr/bin/env PATH=/usr/sbin:/usr/bin TMPDIR=/run ASHLAR_BUILD=never "$@"
}

# Starts the node plugin in a mount namespace of its own, like a container. $1 is the JDK, $2 the
# metadata group and $3 the way to attach. Its log goes to the kernel's console.
start_plugin() {
  rm -f /host/run/ready
  on_node JAVA25_HOME="$1" unshare --mount --propagation unchanged \
    "$ops/bin/ashlar" --metadata "$2" csi --mode node --node guest --attach "$3" \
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
    sleep 0.2 # leaves the emulated processors to the plugin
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
