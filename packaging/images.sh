# shellcheck shell=bash disable=SC2154
# Sourced by packaging/build: collects the files that the Dockerfile copies into the two images.

# Prints the libraries that Debian's packages need, also indirectly. Each release has other ones.
libraries_of() { # PACKAGE …
  local found="" before=none
  while [ "$found" != "$before" ]; do
    before="$found"
    # gcc-N-base has the licence of GCC's libraries.
    # shellcheck disable=SC2086 # packages are words
    found="$(LC_ALL=C apt-cache depends --important "$@" $found |
      sed -nE 's/.*Depends: (z?lib.*|gcc-.*)/\1/p' | sort -u)"
  done
  echo "$found"
}

# Unpacks Debian's packages. PACKAGE:PATH takes only that path and the licence. Scanners find the
# packages in status.d, as in other images without dpkg.
unpack_debian() { # TREE PACKAGE[:PATH] …
  local tree="$1" downloads package name paths
  shift
  downloads="$(mktemp -d -p "$work")"
  (cd "$downloads" && apt-get -o APT::Sandbox::User=root download -q "${@%:*}" >/dev/null)
  mkdir -p "$tree/var/lib/dpkg/status.d"
  for package; do
    name="${package%:*}" paths=()
    if [[ "$package" = *:* ]]; then paths=(".${package#*:}" "./usr/share/doc/$name/copyright"); fi
    dpkg --fsys-tarfile "$downloads/$name"_*.deb |
      tar -C "$tree" -xp --keep-directory-symlink "${paths[@]}"
    dpkg --field "$downloads/$name"_*.deb | sed '1a Status: install ok installed' \
      >"$tree/var/lib/dpkg/status.d/$name"
  done
  rm -rf "$tree"/usr/lib/*/gconv "$tree"/usr/share/{lintian,locale,man}
}

link_busybox() { # TREE PROGRAM …
  local program
  for program in "${@:2}"; do ln -s busybox "$1/usr/bin/$program"; done
}

# RocksDB and Netty look for their libraries in the runtime before they unpack them. A container
# then needs no directory that is both writable and executable.
unpack_native_libraries() { # APPLICATION
  local unpacked cpu
  unpacked="$(mktemp -d -p "$work")" cpu="$(uname -m)"
  (cd "$unpacked" && jar_tool --extract --file "$staged/lib/bell.jar" "$rocksdb_library" META-INF/native/)
  find "$unpacked" \( -name 'librocksdb*' -o -name "*_${cpu/aarch/aarch_}.so" \) \
    -exec install -m 644 -t "$1/lib/runtime/lib" {} +
}

# Both images hold Debian's libraries for the Java runtime and RocksDB, and bash and BusyBox for
# bin/bell and `kubectl cp`.
collect_common_files() { # TREE
  local directory packages=(bash busybox libstdc++6 zlib1g)
  mkdir -p "$1"/{etc,opt}
  mkdir -m 1777 "$1/tmp"
  # Packages have their files in either place, and programs look for their loader outside /usr.
  for directory in bin lib lib64 sbin; do
    mkdir -p "$1/usr/$directory"
    ln -s "usr/$directory" "$1/$directory"
  done
  # Without the locale, Java reads the command line as ASCII. The licences of the packages refer
  # to the texts in common-licenses.
  # shellcheck disable=SC2046 # packages are words
  unpack_debian "$1" "${packages[@]}" $(libraries_of "${packages[@]}") libc-bin:/usr/lib/locale \
    base-files:/usr/share/common-licenses
  # These tell a scanner which advisories apply to the packages.
  cp -L /etc/os-release /etc/debian_version "$1/etc/"
  link_busybox "$1" basename cat df dirname du env grep head ls mktemp od readlink rm sed sh sleep \
    stat tail tar test tr uname
  cp -a "$staged" "$1/opt/bellwether"
  unpack_native_libraries "$1/opt/bellwether"
  copy_manual "$1/opt/bellwether" /opt/bellwether bell
}

collect_server_files() { # DIRECTORY
  collect_common_files "$1/root"
  mkdir "$1/empty"
  echo 'bellwether:x:10001:10001::/data:/usr/sbin/nologin' >"$1/root/etc/passwd"
  echo 'bellwether:x:10001:' >"$1/root/etc/group"
}

# Compose files call the programs by their paths in the images of Redis, Valkey and Bitnami.
link_other_names() { # TREE
  local bin=/usr/local/bin product scripts
  install -m 755 "$here/drop-in/run.sh" "$1/"
  ln -s redis-server "$1$bin/valkey-server"
  ln -s redis-server "$1$bin/redis-stack-server"
  for product in redis valkey; do
    scripts="$1/opt/bitnami/scripts/$product"
    mkdir -p "$scripts" "$1/opt/bitnami/$product"
    ln -s "$bin" "$1/opt/bitnami/$product/bin"
    ln -s /usr/bin/redis-cli "$1$bin/$product-cli"
    ln -s "$bin/redis-server" "$scripts/run.sh"
    ln -s "$bin/docker-entrypoint.sh" "$scripts/entrypoint.sh"
  done
}

collect_drop_in_files() { # DIRECTORY
  local tree="$1/root"
  collect_common_files "$tree"
  # setpriv needs only one of the many libraries of util-linux.
  # shellcheck disable=SC2046 # packages are words
  unpack_debian "$tree" redis-tools:/usr/bin/redis-cli util-linux:/usr/bin/setpriv libcap-ng0 \
    $(libraries_of redis-tools libcap-ng0)
  link_busybox "$tree" awk chmod chown cp cut date echo find hostname id mkdir mv nc printf \
    timeout touch true wc xargs
  install -D -m 755 -t "$tree/usr/local/bin" "$here"/drop-in/{docker-entrypoint.sh,redis-server}
  link_other_names "$tree"
  cat "$here/drop-in/heap.flags" >>"$tree/opt/bellwether/lib/node.flags"
  printf '%s\n' root:x:0:0::/:/bin/sh {redis,valkey}:x:999:999::/data:/bin/sh >"$tree/etc/passwd"
  printf '%s\n' root:x:0: {redis,valkey}:x:999: >"$tree/etc/group"
  # A new volume takes over this mode, so that the container can run as any user.
  install -d -m 1777 "$tree"/{data,backups,bitnami/{redis,valkey}/data,var/lib/{redis,valkey}}
}
