# shellcheck shell=bash
# Reads the table in .ci/parts.

words_of() { # PART KIND
    awk -v part="$1" -v kind="$2" '$1 == part && $2 == kind { for (i = 3; i <= NF; i++) print $i }' .ci/parts
}

long_parts() {
    awk '$1 != "#" && $2 == "tests" && !seen[$1]++ { print $1 }' .ci/parts
}

all_parts() {
    echo usual
    long_parts
}

is_part() { # NAME
    [ -n "$(words_of "$1" minutes)" ]
}

# Prints the parts that CI runs. The first keeps its place. The commit decides which of the others
# follows it, so that each has its turn if there is no time for all.
ci_parts() {
    local parts hash next
    mapfile -t parts < <(words_of ci parts)
    hash="$(git rev-parse HEAD 2>/dev/null)" || hash=0
    next=$((${#parts[@]} > 1 ? 1 + 16#${hash:0:7} % (${#parts[@]} - 1) : 1))
    printf '%s\n' "${parts[0]}" "${parts[@]:next}" "${parts[@]:1:next-1}"
}

minutes_of() { # PART short|full
    words_of "$1" minutes | if [ "$2" = short ]; then sed -n 1p; else tail -n 1; fi
}

# Prints the tests of a part as Surefire's patterns, separated by commas.
patterns_of() { # PART short|full
    local names name
    names="$(words_of "$1" "$2" | sed '/^-/d')"
    for name in ${names:-$(words_of "$1" tests)}; do
        case "${name##*.}" in
            [[:upper:]]*) echo "org/bellwether/${name//.//}" ;;
            *) echo "org/bellwether/${name//.//}/**/*Test" ;;
        esac
    done | paste -sd ,
}

# Prints the Maven options of a part, one on each line.
options_of() { # PART short|full SEED
    words_of "$1" "$2" | sed -n "s/=SEED\$/=$3/; /^-/p"
}
