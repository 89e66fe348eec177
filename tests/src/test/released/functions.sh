# shellcheck shell=bash
# What the scripts in this directory share. They set `port`, the first of three ports for each node.
: "${port:?}"
here="$(cd "$(dirname "$0")" && pwd)"
work="$(mktemp -d)"
# The process of each running node, by its number.
pids=()
trap '[ "${#pids[@]}" = 0 ] || kill -9 "${pids[@]}" || true; rm -rf "$work"' EXIT

# Chooses the program that the functions run, and the directory in which they store.
use_release() {
    bell=("$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
        -XX:TieredStopAtLevel=1 -Xmx512m -Dbellwether.test.lanes=true -jar "$("$here/../../../../.ci/released-jar" "$1")")
    out="$here/../resources/released/data/$1"
    mkdir -p "$out"
    # A zone gives the membership a newer format.
    zone=()
    if [[ "$("${bell[@]}" help serve)" == *--zone* ]]; then zone=(--zone a); fi
}

# Chooses the node that the functions start, stop and ask.
use_node() {
    node="$1"
    http="127.0.0.1:$((port + 3 * node - 3))"
    resp_port=$((port + 3 * node - 2))
    peer="127.0.0.1:$((port + 3 * node - 1))"
}
use_node 1

redis() { redis-cli -e -p "$resp_port" "$@" >/dev/null; }
ask() { curl -sSf -X "$1" "http://$http$2" "${@:3}"; }
field() { sed -E "s/.*\"$1\":\"?([^\",}]*).*/\1/"; }
has_version() { [ "$(ask GET /v1/cluster | field version)" -ge "$1" ]; }

launch() {
    : >"$work/output$node"
    "${bell[@]}" serve --dir "$work/n$node" --http "$http" --resp "127.0.0.1:$resp_port" \
        --peer "$peer" "${zone[@]}" "$@" >"$work/output$node" 2>&1 &
    pids[node]=$!
}

await_ready() {
    until grep -q ^serving "$work/output$node" && ask GET /readyz &>/dev/null; do
        kill -0 "${pids[node]}" || { cat "$work/output$node" && exit 1; }
        sleep 0.1
    done
}

start() {
    launch "$@"
    await_ready
}

stop() {
    kill "-$1" "${pids[node]}"
    wait "${pids[node]}" 2>/dev/null || true
    unset 'pids[node]'
}

# Stores files of the working directory in the ZIP file $1.
pack() {
    # RocksDB's library and its log of messages are no data, and the log names this machine's paths.
    rm -rf "$work"/n?/tables/native "$work"/n?/tables/*/LOG*
    (cd "$work" && "$JAVA_HOME/bin/jar" cfM "$out/$1" "${@:2}")
}

# The keys that the data of the first release has too.
write_strings() {
    for i in {1..50}; do redis SET "many:$i" "$i"; done
    redis MSET old value clé größe binary $'a\001b'
    redis RENAME old renamed
    redis SETRANGE padded 5 x
    redis SET date v PXAT 4102444800000
}

# Writes keys whose names begin with $1.
write_half() {
    redis INCRBY counter 21
    redis HSET "$1:hash" a 1 b 2
    redis HPEXPIREAT "$1:hash" 4102444800000 FIELDS 1 b
    redis RPUSH "$1:list" {0..2000}
    redis LPOP "$1:list"
    redis SADD "$1:set" a b
    redis ZADD "$1:zset" 2.5 a 1 b
    redis XADD "$1:stream" 1-1 f v
    redis XGROUP CREATE "$1:stream" group 0
    redis XREADGROUP GROUP group reader STREAMS "$1:stream" '>'
    redis -n 3 SET "$1:other" v
    redis EVAL "return redis.call('SET', KEYS[1], 'v')" 1 "$1:scripted"
    redis FUNCTION LOAD "#!lua name=$1"$'\n'"redis.register_function('$1', function() return '$1' end)"
    has_version 5 || return 0
    ask PUT /v1/settings -d '{"history":"on","history-prefixes":"config/","history-seconds":"2147483647"}'
    ask PUT "/v1/kv/$1:leased?keep_type&lease=$(ask POST '/v1/leases?ttl=3600s' | field id)" -H 'Content-Type: text/csv' -d v
    ask POST /v1/txn -H "Idempotency-Key: $1" -d '{"then":[{"put":{"key":"config/half","value":"'"$1"'"}}]}'
    has_version 6 || return 0
    ask PUT /v1/settings -d '{"redeliver-prefixes":"jobs:"}'
    # RocksDB stores a row of this size in parts.
    head -c 2200000 /dev/zero | redis -x HSET "$1:large" field
    has_version 10 || return 0
    # The list has several blocks, so its row has the size that a quota counts.
    ask PUT /v1/settings -d '{"quota-prefixes":"first:list=1gb second:list=1gb"}'
} >/dev/null

schedule_backups() {
    mkdir "$work/archive"
    (umask 077 && echo 'This key protects only the data of a test.' >"$work/archive.key")
    "${bell[@]}" backups schedule "$work/archive" --key-file "$work/archive.key" --log-every 1s --keep 1d --node "$http"
}

# Waits for the upload of all writes so far, and stores the archive under the name $1.
store_archive() {
    local now uploaded
    now="$(date +%s%3N)"
    until uploaded="$(ask GET /v1/backups | field log_until)" && [ "${uploaded/null/0}" -gt "$now" ]; do
        redis SET renamed value
        sleep 0.5
    done
    ask DELETE /v1/backups >/dev/null
    pack "$1" archive archive.key
}
