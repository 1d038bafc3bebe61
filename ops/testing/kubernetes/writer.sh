#!/bin/sh
# Runs in a pod. Writes records to /data with fsync, and reads earlier ones back past the page cache.
# Prints the uptime and the number of each record. Exits at the first error, at SIGTERM, or when /tmp/stop exists.
set -eu
slots=64

record() { # NUMBER
  yes "record $1" | head -c 65536 >/tmp/record
}

verify() { # NUMBER
  record "$1"
  dd if=/data/records of=/tmp/read bs=65536 skip=$(($1 % slots)) count=1 iflag=direct status=none
  cmp /tmp/record /tmp/read
}

mkdir -p /tmp
if [ $# = 1 ]; then # verifies all records of an earlier writer, whose last record is given
  for number in $(seq $(($1 < slots ? 0 : $1 - slots + 1)) "$1"); do
    verify "$number"
  done
  exit
fi

trap 'touch /tmp/stop' TERM
number=0
until [ -e /tmp/stop ]; do
  record $number
  dd if=/tmp/record of=/data/records bs=65536 seek=$((number % slots)) conv=notrunc,fsync status=none
  verify $((number < slots ? number / 2 : number - slots + 1))
  read -r uptime _ </proc/uptime
  echo "$uptime $number"
  number=$((number + 1))
  sleep 0.2
done
