# Installs the programs that tests need. `.ci/run` reads this file.

# Installs those of the Debian packages that are missing.
install_debian() (
    missing=()
    for package; do
        # A program of the package's name may come from elsewhere, as npm often does.
        command -v "$package" >/dev/null ||
            [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] ||
            missing+=("$package")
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
    install=(apt-get install -qq --no-install-recommends -o DPkg::Lock::Timeout=300 "${missing[@]}")
    { "${install[@]}" || { apt-get update -qq && "${install[@]}"; }; } >/dev/null
)

# Takes VARIABLE:PACKAGE:PROGRAM, and exports the variable with the path of the program. A variable
# that is already set keeps its value.
install_conda() {
    local variable package program prefix
    IFS=: read -r variable package program <<<"$1"
    [ -z "${!variable:-}" ] || return 0
    prefix="${XDG_CACHE_HOME:-$HOME/.cache}/bellwether/programs/${package/=/-}"
    if [ ! -e "$prefix/.complete" ]; then
        if ! command -v micromamba >/dev/null; then
            echo "Install micromamba, or set $variable to the path of $program ($package)." >&2
            return 1
        fi
        echo "Installing $package" >&2
        rm -rf "$prefix"
        micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$package" >&2 || return
        touch "$prefix/.complete"
    fi
    export "$variable=$prefix/bin/$program"
}
