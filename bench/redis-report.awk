# Prints the tables of bench/redis.sh from its samples: lines "round system what load throughput p50 p99 cpu". A ratio is
# computed per round, from two systems that ran one after the other. The median of the rounds is compared with the goal.
{
  id = $2 " " $3 " " $4
  n[id]++
  rate[id] = rate[id] " " $5
  p50[id] = p50[id] " " $6
  p99[id] = p99[id] " " $7
  cpu[id] = cpu[id] " " $8
  of[$1 " " id] = $5
  ran[$2] = 1
  if ($3 ~ /^get-/) modes[substr($3, 5)] = 1
  if ($1 + 0 > rounds) rounds = $1 + 0
}

function median(list, count,   i, j, swap, v) {
  split(list, v, " ")
  for (i = 1; i <= count; i++) for (j = i + 1; j <= count; j++)
    if (v[j] + 0 < v[i] + 0) { swap = v[i]; v[i] = v[j]; v[j] = swap }
  return count % 2 ? v[(count + 1) / 2] : (v[count / 2] + v[count / 2 + 1]) / 2
}

function latency(id) {
  return sprintf("%.2f / %.2f", median(p50[id], n[id]), median(p99[id], n[id]))
}

# Microseconds of processor time of all three nodes per request.
function cost(id) {
  return sprintf("%.1f", median(cpu[id], n[id]))
}

# Starts the next table. Its heading is printed with the first row.
function table(title, ours, theirs) {
  heading = sprintf("\n### %s\n\n| | load | %s /s | %s /s | ratio | of each round | goal | %s p50 / p99, ms | %s p50 / p99, ms | %s µs | %s µs |\n" \
    "|---|---|---|---|---|---|---|---|---|---|---|\n", title, ours, theirs, ours, theirs, ours, theirs)
}

# Prints a row if both systems were measured. Goal: the required minimum ratio, 0 for none.
function row(name, load, ours, theirs, goal,   r, ratios, count, ratio, verdict) {
  ours = ours " " load
  theirs = theirs " " load
  for (r = 1; r <= rounds; r++) if ((r " " ours) in of && (r " " theirs) in of) {
    ratios = ratios " " sprintf("%.2f", of[r " " ours] / of[r " " theirs])
    count++
  }
  if (!count) return
  printf "%s", heading
  heading = ""
  ratio = median(ratios, count)
  verdict = goal ? sprintf("≥ %.1f, %s", goal, ratio >= goal ? "reached" : "missed") : ""
  printf "| %s | %s | %.0f | %.0f | %.2f | %s | %s | %s | %s | %s | %s |\n", name, load, median(rate[ours], n[ours]),
    median(rate[theirs], n[theirs]), ratio, substr(ratios, 2), verdict, latency(ours), latency(theirs), cost(ours), cost(theirs)
}

function against_redis(kind,   mode, m) {
  table("Bellwether, tables " place[kind] ", against Redis", "Bellwether", "Redis")
  row("SET", "c50", kind " set", "redis set", 1.0)
  row("SET", "c200", kind " set", "redis set", 1.3)
  row("SET", "P16", kind " set", "redis set", 1.5)
  for (m = 1; m <= mode_count; m++) {
    mode = mode_order[m]
    row("GET " mode, "c50", kind " get-" mode, "redis get", mode == "local" ? 1.0 : 0)
    row("GET " mode, "c200", kind " get-" mode, "redis get", 0)
    row("GET " mode, "P16", kind " get-" mode, "redis get", mode == "local" ? 1.3 : 0)
  }
  row("a write a second machine has, too (Redis: SET and WAIT 1)", "c50", kind " kept", "redis kept", 2.0)
  row("a write a second machine has, too (Redis: SET and WAIT 1)", "c200", kind " kept", "redis kept", 2.0)
}

function collections(kind,   c, count, commands) {
  table("Collections, tables " place[kind] ", against Redis", "Bellwether", "Redis")
  count = split("hset lpush rpop sadd zadd zrange xadd incr", commands, " ")
  for (c = 1; c <= count; c++) {
    row(toupper(commands[c]), "c50", kind " " commands[c], "redis " commands[c], 1.0)
    row(toupper(commands[c]), "P16", kind " " commands[c], "redis " commands[c], 1.3)
  }
}

function against_local(kind,   l, m, mode) {
  table("Bellwether, tables " place[kind] ": reads against its own local ones", "this", "local")
  for (m = 1; m <= mode_count; m++) {
    mode = mode_order[m]
    if (mode == "local") continue
    for (l = 1; l <= 3; l++)
      row("GET " mode, loads[l], kind " get-" mode, kind " get-local", mode == "linearizable" && loads[l] == "c50" ? 0.7 : 0)
  }
}

# Below 1.5 times the speed of Ratis, Ratis would be the better choice than our own core (ADR 5).
function against_ratis(kind, peer, name,   l) {
  table("Bellwether, tables " place[kind] ", against " name, "Bellwether", "Ratis")
  for (l = 1; l <= 3; l++) row("SET", loads[l], kind " set", peer " set", 1.5)
  for (l = 1; l <= 3; l++) row("GET linearizable", loads[l], kind " get-linearizable", peer " get-linearizable", 0)
}

function against_other(kind,   l, m) {
  table("This version, tables " place[kind] ", against the other", "this", "the other")
  for (l = 1; l <= 3; l++) row("SET", loads[l], kind " set", "other set", 0)
  for (m = 1; m <= mode_count; m++)
    for (l = 1; l <= 3; l++) row("GET " mode_order[m], loads[l], kind " get-" mode_order[m], "other get-" mode_order[m], 0)
}

END {
  place["memory"] = "in memory"
  place["rocksdb"] = "on RocksDB"
  split("c50 c200 P16", loads, " ")
  # These systems first, then all others.
  split("linearizable local", mode_order, " ")
  mode_count = 2
  for (mode in modes) if (mode != "linearizable" && mode != "local") mode_order[++mode_count] = mode
  split("memory rocksdb", kinds, " ")
  for (k = 1; k <= 2; k++) against_redis(kinds[k])
  for (k = 1; k <= 2; k++) collections(kinds[k])
  for (k = 1; k <= 2; k++) against_local(kinds[k])
  against_other("rocksdb")
  # The store on Ratis keeps its map in memory.
  kind = "memory" in ran ? "memory" : "rocksdb"
  against_ratis(kind, "ratis", "Ratis (its Netty transport)")
  against_ratis(kind, "ratis-grpc", "Ratis (gRPC)")
}
