// The load of BullMQ for bench/run: node bullmq.js [POOL]
// With the size of a connection pool, the server is PostgreSQL. One process serves all turns, so
// that its code is compiled. It reads a line for each turn, with tabs between these fields:
//
//   added|finished MILLIS JOBS CLIENTS PORT,... [USER PASSWORD CA]
//
// `added` adds jobs until the time is over or there are JOBS, and `finished` works them all off.
// The reply is a line with the number of jobs and their rate.
const fs = require('node:fs');
const readline = require('node:readline');
const { Queue, Worker, createPostgresBackend, setDefaultBackendFactory } = require('bullmq');

const AT_ONCE = 48;
const TURN_MILLIS_MAX = 300_000;
const pool = Number(process.argv[2] ?? 0);
if (pool) setDefaultBackendFactory(createPostgresBackend);

const times = (length, each) => Array.from({ length }, (_, i) => each(i));
const sql = (client, text) => client.backend.connection.pool.query(text);

function fail(error) {
  console.error(error);
  process.exit(1);
}

// Opens the whole pool. PostgreSQL starts a process for each connection, which a long-running
// application does not wait for.
async function connect(client) {
  await client.on('error', fail).waitUntilReady();
  await Promise.all(times(pool, () => sql(client, 'SELECT pg_sleep(0.1)')));
}

// The time counts only while all clients are connected. `work` returns its number of jobs.
async function measure(clients, work) {
  await Promise.all(clients.map(connect));
  const began = performance.now();
  const jobs = await work(began);
  const rate = (jobs * 1000) / (performance.now() - began);
  await Promise.all(clients.map((client) => client.close()));
  return `${jobs} ${rate}`;
}

function add(connections, millis, jobsMax) {
  const data = { text: 'v'.repeat(128) };
  const queues = connections.map((connection) => new Queue('bench', { connection }));
  return measure(queues, async (began) => {
    let jobs = 0;
    await Promise.all(times(AT_ONCE, async (i) => {
      while (performance.now() - began < millis && jobs < jobsMax) {
        jobs++;
        await queues[i % queues.length].add('job', data, { removeOnComplete: true });
      }
    }));
    return jobs;
  });
}

async function finish(connections) {
  const queue = new Queue('bench', { connection: connections[0] });
  const jobs = await queue.getWaitingCount();
  if (jobs === 0) throw new Error('no job is waiting');
  // With the statistics of an empty queue, the planner would scan whole tables.
  if (pool) await sql(queue, 'VACUUM ANALYZE');
  await queue.close();
  const concurrency = AT_ONCE / connections.length;
  const workers = connections.map((connection) =>
    new Worker('bench', async () => 'done', { connection, concurrency, autorun: false }));
  return measure(workers, () => new Promise((resolve) => {
    let left = jobs;
    for (const worker of workers) {
      worker.on('completed', () => --left === 0 && resolve(jobs));
      worker.on('failed', (_, error) => fail(error)).run().catch(fail);
    }
  }));
}

function turn([mode, millis, jobsMax, clients, portList, username, password, ca]) {
  const ports = portList.split(',').map(Number);
  const connections = times(Number(clients), (i) => ({
    host: '127.0.0.1',
    // A single client gets a replica, as two of three clients do.
    port: ports[(i + 1) % ports.length],
    ...(ca && { username, password, tls: { ca: fs.readFileSync(ca) } }),
    ...(pool && { user: 'postgres', max: pool, migrate: true }),
  }));
  return mode === 'added' ? add(connections, Number(millis), Number(jobsMax)) : finish(connections);
}

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const watchdog = setTimeout(fail, TURN_MILLIS_MAX, 'the turn has timed out');
    console.log(await turn(line.split('\t')));
    clearTimeout(watchdog);
  }
}

main().catch(fail);
