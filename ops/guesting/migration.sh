# shellcheck shell=dash
# The functions of the guest that is migrated. init's shell sources this file. Each block of 4096
# bytes holds its own number. The writer prints nothing, because the serial port changes processes.

write_numbered() {
  printf '%4095d\n' "$1" >/tmp/block &&
    dd if=/tmp/block of=/dev/vda bs=4096 seek="$1" oflag=direct conv=notrunc,fsync status=none
}

check_numbered() {
  [ "$(dd if=/dev/vda bs=4096 skip="$1" count=1 iflag=direct status=none)" = "$(printf %4095d "$1")" ] ||
    ! echo "block $1 is wrong"
}

# Writes and flushes one block after the other. After each, it reads that block and an older one.
write_until_stopped() {
  local next=0
  until [ -e /tmp/stop ]; do
    write_numbered $next && check_numbered $next && check_numbered $((next / 2)) || return
    echo $next >>/tmp/written
    next=$((next + 1))
  done
}

start_writer() {
  touch /tmp/written
  write_until_stopped >/tmp/writer.log 2>&1 &
  writer=$!
}

writer_runs() {
  kill -0 "$writer" || ! cat /tmp/writer.log
}

stop_writer() {
  touch /tmp/stop
  wait "$writer" || ! cat /tmp/writer.log
}

# Prints the number of blocks that are written and verified.
written() {
  wc -l </tmp/written
}
