# Runs a program that lives with the data plane's tests; sourced by ops/simulate and ops/fuzz, which
# have described themselves to their readers.
#   run_from_tests NAME CLASS JVM_OPTION... -- ARGUMENT...
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
jars=$root/dataplane/target/test-class-path # written by the build

fail() {
  echo "$name: $*" >&2
  exit 1
}

stale() {
  [ ! -f "$main" ] || [ ! -f "$jars" ] || [ -n "$(find "$root"/{common,metadata,dataplane}/src \
    -name '*.java' -newer "$main" -print -quit)" ]
}

run_from_tests() {
  name=$1
  local class=$2 options=()
  shift 2
  while [ "$1" != -- ]; do
    options+=("$1")
    shift
  done
  shift
  main=$root/dataplane/target/test-classes/${class//.//}.class
  if [ "${ASHLAR_BUILD:-}" != never ] && stale; then
    echo "$name: building" >&2
    (cd "$root" && mvn -q -Pquick -pl dataplane -am test-compile) >&2 ||
      fail "the build failed; see above"
    touch "$main" # Maven leaves what has not changed
  fi
  [ -f "$main" ] && [ -f "$jars" ] ||
    fail "nothing is built; run 'mvn -pl dataplane -am test-compile' in $root"
  local java classes
  java=$("$root/ops/bin/find-java")
  classes=$(printf '%s:' "$root"/dataplane/target/{test-classes,classes} \
    "$root"/{metadata,common}/target/classes)
  # One thread, small heap: the collector that costs least, and what grows shows.
  # shellcheck disable=SC2086
  exec "$java/bin/java" -Xmx512m -XX:+UseSerialGC "${options[@]}" ${ASHLAR_JAVA_OPTS:-} \
    -cp "$classes$(<"$jars")" "$class" "$@"
}
