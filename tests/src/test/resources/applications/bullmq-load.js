// Adds and completes jobs of BullMQ at full speed, in the database of etcd's keys. The arguments are
// the ports of all nodes.
const { Queue, Worker } = require('bullmq');

const BATCH = 50;
const job = { name: 'job', data: { text: 'x'.repeat(1000) }, opts: { removeOnComplete: 100 } };
const ignore = () => {};
let completed = 0;

async function run(port) {
  const connection = { host: '127.0.0.1', port: Number(port) };
  const queue = new Queue('load', { connection }).on('error', ignore);
  new Worker('load', async () => 1, { connection, concurrency: BATCH }).on('error', ignore)
    .on('completed', () => ++completed % 100 === 0 && console.log(`completed ${completed}`));
  for (;;) {
    const waiting = await queue.getWaitingCount().catch(() => Infinity);
    if (waiting < 10 * BATCH) await queue.addBulk(Array(BATCH).fill(job)).catch(ignore);
    else await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

process.argv.slice(2).forEach(run);
process.stdin.on('end', () => process.exit()).resume();
