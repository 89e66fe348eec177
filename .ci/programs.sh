# shellcheck shell=bash disable=SC2034
# Checks that the machine can run a part, and installs its programs.

programs="${XDG_CACHE_HOME:-$HOME/.cache}/bellwether/programs"
install_seconds=300

# Fails, with the cause in `reason`, if the part cannot run here.
prepare_machine() { # PART
    local each packages
    mapfile -t packages < <({ words_of usual debian && words_of "$1" debian; } | sort -u)
    for each in $(words_of "$1" needs); do
        reason="$(check_need "$each" 2>/dev/null)"
        [ -z "$reason" ] || return 1
    done
    reason="its Debian packages could not be installed"
    install_debian "${packages[@]}" && prefer_debian_programs || return
    reason="its npm packages could not be installed"
    ! words_of "$1" needs | grep -x node >/dev/null || install_npm || return
    reason="its job libraries could not be unpacked from Debian unstable"
    mapfile -t packages < <(words_of "$1" jobs)
    [ "${#packages[@]}" = 0 ] || unpack_job_libraries "${packages[@]}" || return
    for each in $(words_of "$1" conda); do
        reason="${each##*:} could not be installed from conda-forge"
        install_conda "$each" || return
    done
    reason=""
}

# Prints what the machine lacks, or nothing.
check_need() { # NEED
    case "$1" in
        root) [ "$(id -u)" = 0 ] || echo "it needs root" ;;
        debian-12) grep -q '^12\b' /etc/debian_version || echo "it needs the programs of Debian 12" ;;
        namespaces) unshare --map-root-user --mount --net true || echo "it needs user namespaces" ;;
        cgroups) [ -w /sys/fs/cgroup/memory ] || [ -w /sys/fs/cgroup/cgroup.procs ] || echo "it needs to create cgroups" ;;
        cgroups-v1) [ -w /sys/fs/cgroup/memory ] || echo "it needs cgroups v1" ;;
        io_uring) ! grep -qx 2 /proc/sys/kernel/io_uring_disabled || echo "it needs io_uring" ;;
        node) node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' || echo "it needs Node.js 26" ;;
        history) [ "$(git rev-parse --is-shallow-repository)" = false ] || echo "it needs the Git history" ;;
        *) echo "its need '$1' is unknown" ;;
    esac
}

# Installs those of the Debian packages that are missing.
install_debian() (
    missing=()
    for package; do
        [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
    done
    [ "${#missing[@]}" -gt 0 ] || return 0
    if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
        echo "Only root on Debian can install these packages: ${missing[*]}" >&2
        return 1
    fi
    echo "Installing ${missing[*]}" >&2
    # This file keeps the packages from starting their services.
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'rm -f "$policy"' EXIT
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod +x "$policy"
    fi
    export DEBIAN_FRONTEND=noninteractive
    install=(timeout --foreground "$install_seconds" apt-get install -qq --no-install-recommends -o DPkg::Lock::Timeout=300 "${missing[@]}")
    { "${install[@]}" || { timeout --foreground "$install_seconds" apt-get update -qq && "${install[@]}"; }; } >/dev/null
)

# Exports the directory of the interpreters that have the current job libraries.
unpack_job_libraries() { # INTERPRETER...
    TEST_JOB_LIBRARIES="$(build/job-libraries "$@")" && export TEST_JOB_LIBRARIES
}

# Tests import from Debian's Redis, and compare replies with those of its etcd, so other versions must not precede them.
prefer_debian_programs() {
    mkdir -p "$programs/debian" &&
        ln -sf /usr/bin/{redis-server,redis-cli,redis-benchmark,etcd,etcdctl} "$programs/debian" &&
        PATH="$programs/debian:${PATH#"$programs/debian:"}"
}

# Installs exactly the versions of the lock file, and exports their directory.
install_npm() {
    local source=tests/src/test/npm prefix
    prefix="$programs/npm-$(cat "$source"/package{,-lock}.json | sha256sum | cut -c 1-16)"
    if [ ! -e "$prefix/.complete" ]; then
        echo "Installing the packages of $source" >&2
        mkdir -p "$prefix" && cp "$source"/{.npmrc,package.json,package-lock.json} "$prefix" &&
            (cd "$prefix" && timeout --foreground "$install_seconds" npm ci >&2) || return
        touch "$prefix/.complete"
    fi
    export TEST_NODE_MODULES="$prefix/node_modules"
}

# Takes VARIABLE:PACKAGE:PROGRAM, and exports the variable with the path of the program. A variable
# that is already set keeps its value.
install_conda() {
    local variable package program prefix
    IFS=: read -r variable package program <<<"$1"
    [ -z "${!variable:-}" ] || return 0
    prefix="$programs/${package/=/-}"
    if [ ! -e "$prefix/.complete" ]; then
        if ! command -v micromamba >/dev/null; then
            echo "Install micromamba, or set $variable to the path of $program ($package)." >&2
            return 1
        fi
        echo "Installing $package" >&2
        rm -rf "$prefix"
        timeout --foreground "$install_seconds" \
            micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$package" >&2 || return
        touch "$prefix/.complete"
    fi
    export "$variable=$prefix/bin/$program"
}
