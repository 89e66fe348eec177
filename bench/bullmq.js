// The load of BullMQ for bench/run: node bullmq.js PORT added|finished MILLIS
// `added` adds jobs for that time, 50 at once. `finished` works them off with one worker that takes 50 at once.
// Prints the number of jobs and their rate.
const { Queue, Worker } = require('bullmq');

const [port, mode, millis] = process.argv.slice(2);
const AT_ONCE = 50;
const connection = { host: '127.0.0.1', port: Number(port) };
const queue = new Queue('bench', { connection });

async function add() {
  const data = { text: 'v'.repeat(128) };
  const end = performance.now() + Number(millis);
  let jobs = 0;
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    for (; performance.now() < end; jobs++) await queue.add('job', data, { removeOnComplete: true });
  }));
  return jobs;
}

async function finish() {
  const jobs = await queue.getWaitingCount();
  if (jobs === 0) throw new Error('no job is waiting');
  const worker = new Worker('bench', async () => 'done', { connection, concurrency: AT_ONCE });
  let left = jobs;
  await new Promise((resolve, reject) => {
    worker.on('completed', () => --left === 0 && resolve());
    worker.on('failed', (_, error) => reject(error)).on('error', reject);
  });
  return jobs;
}

(async () => {
  await queue.waitUntilReady();
  const began = performance.now();
  const jobs = await (mode === 'added' ? add() : finish());
  console.log(`${jobs} ${(jobs * 1000) / (performance.now() - began)}`);
  process.exit();
})().catch((error) => {
  console.error(error);
  process.exit(1);
});
