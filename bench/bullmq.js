// The load of BullMQ for bench/run: node bullmq.js PORT added|finished MILLIS JOBS [POOL]
// `added` adds jobs, 50 at once, until the time is over or there are JOBS. `finished` works them off with one worker that takes 50 at once.
// With the size of a connection pool, the server is PostgreSQL. Prints the number of jobs and their rate.
const { Queue, Worker, createPostgresBackend, setDefaultBackendFactory } = require('bullmq');

const [port, mode, millis, jobsMax, pool] = process.argv.slice(2);
const AT_ONCE = 50;
const connection = { host: '127.0.0.1', port: Number(port) };
if (pool) {
  setDefaultBackendFactory(createPostgresBackend);
  Object.assign(connection, { user: 'postgres', max: Number(pool), migrate: true });
}
const queue = new Queue('bench', { connection });

// Opens the whole pool. PostgreSQL starts a process for each connection, which a long-running application does not wait for.
async function connect(client) {
  await client.waitUntilReady();
  if (!pool) return;
  await Promise.all(Array.from({ length: Number(pool) }, () => sql(client, 'SELECT pg_sleep(0.1)')));
}

function sql(client, text) {
  return client.backend.connection.pool.query(text);
}

async function add() {
  const data = { text: 'v'.repeat(128) };
  await connect(queue);
  const began = performance.now();
  let jobs = 0;
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    while (performance.now() - began < Number(millis) && jobs < Number(jobsMax)) {
      jobs++;
      await queue.add('job', data, { removeOnComplete: true });
    }
  }));
  return { jobs, began };
}

async function finish() {
  const jobs = await queue.getWaitingCount();
  if (jobs === 0) throw new Error('no job is waiting');
  // With the statistics of an empty queue, the planner would scan whole tables.
  if (pool) await sql(queue, 'VACUUM ANALYZE');
  const worker = new Worker('bench', async () => 'done', { connection, concurrency: AT_ONCE, autorun: false });
  await connect(worker);
  const began = performance.now();
  let left = jobs;
  await new Promise((resolve, reject) => {
    worker.on('completed', () => --left === 0 && resolve());
    worker.on('failed', (_, error) => reject(error)).on('error', reject);
    worker.run().catch(reject);
  });
  return { jobs, began };
}

(mode === 'added' ? add() : finish()).then(({ jobs, began }) => {
  console.log(`${jobs} ${(jobs * 1000) / (performance.now() - began)}`);
  process.exit();
}, (error) => {
  console.error(error);
  process.exit(1);
});
