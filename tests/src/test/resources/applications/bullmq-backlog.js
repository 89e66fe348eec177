// Shows that too many completed jobs make a successful job fail, and that the way out ends this.
// The arguments are two modules: the connection, and a function that gets the queue.
const assert = require('node:assert/strict');
const { Queue, Worker } = require('bullmq');

const COMPLETED = 3500;
const [connection, wayOut] = process.argv.slice(2).map((file) => require(file));
const queue = new Queue('backlog', { connection });

// Returns the last event of the worker: completed or failed.
async function workOff(jobs, opts) {
  for (let left = jobs; left > 0; left -= 500)
    await queue.addBulk(Array(Math.min(left, 500)).fill({ name: 'job', data: {}, opts }));
  const worker = new Worker('backlog', async () => 1, { connection, concurrency: 50 });
  return new Promise((resolve) => {
    for (const event of ['completed', 'failed']) {
      worker.on(event, () => {
        if (--jobs % 100 === 0) console.log(`${jobs} jobs are left`);
        if (jobs === 0) resolve(event);
      });
    }
  }).finally(() => worker.close(true));
}

(async () => {
  const limited = { removeOnComplete: { count: 100 } };
  assert.equal(await workOff(COMPLETED, {}), 'completed');
  assert.equal(await workOff(1, limited), 'failed');
  await wayOut(queue);
  assert.equal(await workOff(1, limited), 'completed');
  process.exit();
})();
