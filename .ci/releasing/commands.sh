# shellcheck shell=bash
# The commands of .ci/parts.
set -euo pipefail
export ASHLAR_BUILD=never

# Runs the full forms of unit tests, or of process tests. SELECTION has the syntax of Surefire's -Dtest.
tests() { # SELECTION MAVEN-ARGUMENT...
  local unit=none process=none status=0 class
  if [[ $1 == *Test ]]; then unit=$1; else process=$1; fi
  .ci/check-reports --clear
  # The empty 'groups' selects by name alone. Under nohup, SIGHUP would stay ignored in every test process.
  env --default-signal=HUP CI=true mvn -B -ntp verify -Plong -Dashlar.full=true -Dgroups= \
    -Dashlar.distribution.skip=true -Dspotless.check.skip=true "-Dtest=$unit" "-Dit.test=$process" \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "${@:2}" || status=1
  .ci/check-reports || status=1
  while read -r class; do
    find {*,ops/*}/target/*-reports -name "*.${class}[.\$-]*" -exec cp --backup=numbered -t "$OUT" {} + || true
    grep -qs '<testcase ' "$OUT"/TEST-*."$class"[.\$]*xml || {
      echo "release: no test of $class has run" >&2
      status=1
    }
  done < <(tr , '\n' <<<"$1" | grep -o '^\w\+')
  return $status
}

faults() { # ARGUMENT...
  train_if_outdated
  ops/faults "$@" --out "$OUT"
}

impaired() { # SCENARIO...
  ops/testing/run impaired --out "$OUT" "$@"
}

guests() { # ARGUMENT...
  # The guests' kernel and programs are unpacked, not installed.
  ops/guest-test --fetch || {
    apt-get update -q
    ops/guest-test --fetch
  }
  train_if_outdated
  ops/guest-test "$@" --out "$OUT"
}

kubernetes() { # SCENARIO...
  ops/image/build
  ops/testing/run kubernetes "$@" --out "$OUT"
}

image() {
  rm -rf ops/target/image ops/target/ashlar-image.tar # for Debian's security updates
  ops/src/test/sh/check-build-all
  cp ops/target/dist/ashlar-{image.tar,*.tgz} "$OUT/"
}

# The stall targets assume that daemons start from the start-up cache. Each build outdates it.
train_if_outdated() {
  [ ops/target/ashlar.aot -nt ops/target/class-path ] || ops/bin/ashlar train >ops/target/train.log
}

install_tshark() {
  command -v tshark >/dev/null || {
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends tshark
  }
}
