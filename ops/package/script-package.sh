# shellcheck shell=bash
# Sourced by the builds of the packages without Java. They copy their files to $root.

export LC_ALL=C
packaging=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$packaging" log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH # dpkg-deb also uses it

begin_package() { # NAME VERSION DIRECTORY
  name=$1 release=$2 out=$3
  # '~' sorts before the release itself; a later commit is a later version.
  version=${release/-SNAPSHOT/'~'$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)}
  root=$(mktemp -d)
  trap 'rm -rf "$root"' EXIT
  mkdir -p "$out"
  rm -f "$out/$name"_*
}

normalize_modes_and_times() {
  chmod -R u=rwX,go=rX "$root"
  find "$root" -exec touch --date="@$SOURCE_DATE_EPOCH" {} +
}

build_deb() { # CONTROL-FILE
  local doc=$root/usr/share/doc/$name size
  install -D -m 644 "$packaging/script-copyright" "$doc/copyright"
  printf '%s (%s) unstable; urgency=medium\n\n  * Built with Ashlar %s.\n\n -- %s  %s\n' \
    "$name" "$version" "$release" "$(sed -n 's/^Maintainer: //p' "$1")" \
    "$(date -Ru -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$doc/changelog.gz"
  size=$(du -sk --apparent-size --exclude DEBIAN "$root" | cut -f 1)
  sed "s/@VERSION@/$version/; s/@SIZE@/$size/" "$1" >"$root/DEBIAN/control"
  (cd "$root" && find usr -type f | sort | xargs md5sum >DEBIAN/md5sums)
  normalize_modes_and_times
  dpkg-deb --root-owner-group -Zxz --build "$root" "$out/${name}_${version}_all.deb" >/dev/null
}
