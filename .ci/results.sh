# shellcheck shell=bash
# The record of test runs, which `packaging/release` reads. Each line has, separated by tabs: the
# time, the part, the commit, the result (passed, failed or not-run), the seconds, and the reason.
# The records of several machines can be concatenated.

# Runs go into a file that Git ignores, so that they leave the checkout unchanged.
results_file=.ci/results.tsv
# The runs that were saved for other clones.
saved_file=.ci/saved-results.tsv

# Prints the current commit. One that only saves results stands for its parent.
tested_commit() {
    local commit=HEAD
    while [ "$(git diff --name-only "$commit~" "$commit" -- 2>/dev/null)" = "$saved_file" ]; do commit+="~"; done
    git rev-parse "$commit"
}

# Prints that commit, or nothing if the files differ from it.
clean_commit() {
    local changes
    if changes="$(git status --porcelain 2>/dev/null)" && [ -z "$changes" ]; then tested_commit; fi
}

# Git's own message explains a missing repository, or one of another user.
require_repository() {
    git rev-parse --verify -q HEAD >/dev/null || exit 2
}

# Prints the runs in the order of their time.
recorded_runs() {
    local file
    for file in "$saved_file" "$results_file"; do
        if [ -f "$file" ]; then tr -d '\r' <"$file"; fi
    done | sort -s -k1,1
}

save_results() {
    require_valid_record
    { recorded_runs >"$saved_file.new" && mv "$saved_file.new" "$saved_file"; } || exit 2
    rm -f "$results_file"
    echo "Commit $saved_file, and nothing else with it."
}

# A line that is cut, or joined with the next one, could hide a failure.
require_valid_record() {
    recorded_runs | awk -F '\t' -v file="$results_file or $saved_file" '
        NF && (NF != 6 || $4 !~ /^(passed|failed|not-run)$/) {
            print "Correct this line of " file ": " $0
            exit 1
        }' >&2 || exit 2
}

# Prints the seed with which a part has failed since its last pass, or nothing.
failed_seed() { # PART
    recorded_runs | awk -v part="$1" '
        $2 == part && $4 == "passed" { seed = "" }
        $2 == part && sub(/.*RANDOM_SEED=/, "") { seed = $0 }
        END { print seed }'
}

record() { # PART COMMIT RESULT SECONDS REASON
    printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$(date -u +%FT%TZ)" "$@" >>"$results_file"
}

# Prints the line that counts for a part, without its time and name: the last run on the newest
# commit of this history that has one. A later failure on a commit outside the history counts too,
# because a rebase fixes nothing. A machine that cannot run the part hides no result.
latest_run() { # PART
    recorded_runs | awk -F '\t' -v OFS='\t' -v part="$1" '
        FILENAME == ARGV[1] { age[$1] = FNR; next }
        $2 != part { next }
        { line = $3 OFS $4 OFS $5 OFS $6 }
        !($3 in age) { if ($4 == "failed") run = line; next }
        $4 == "not-run" { absent = line; next }
        $4 == "failed" { failures[$3]++ }
        $4 == "passed" && failures[$3] { line = line "failed runs of the same commit: " failures[$3] }
        !newest || age[$3] <= newest { newest = age[$3]; run = line }
        END { print run ? run : absent }' <(git rev-list --topo-order HEAD) -
}

result_on() { # COMMIT PART
    latest_run "$2" | awk -v commit="$1" '$1 == commit { print $2 }'
}

print_results() {
    local format='%-10s %-8s %-9s %7s  %s\n' part commit result seconds note later
    require_repository
    require_valid_record
    # shellcheck disable=SC2059
    printf "$format" PART RESULT COMMIT SECONDS NOTE
    for part in $(all_parts); do
        IFS=$'\t' read -r commit result seconds note <<<"$(latest_run "$part")"
        if ! git merge-base --is-ancestor "${commit:-HEAD}" HEAD 2>/dev/null; then
            note="a commit outside this history; $note"
        elif later="$(git rev-list --count "${commit:-HEAD}..$(tested_commit)")" && [ "$later" != 0 ]; then
            note="an older commit, $later behind${note:+; $note}"
        fi
        result="${result:-missing}"
        # shellcheck disable=SC2059
        printf "$format" "$part" "${result/-/ }" "${commit:0:8}" "$seconds" "$note"
    done
}

# Prints the parts that forbid a release. An exempt part may be recorded as not run.
unproven_parts() { # [EXEMPT PART...]
    local part
    for part in $(all_parts); do
        case "$(latest_run "$part" | cut -f 2)" in
            passed) ;;
            not-run) [[ " $* " = *" $part "* ]] || echo "$part" ;;
            *) echo "$part" ;;
        esac
    done
}
