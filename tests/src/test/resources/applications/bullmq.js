// A producer or a worker of BullMQ. See JobQueuesTest for the arguments and the output.
const assert = require('node:assert/strict');
const { Queue, Worker } = require('bullmq');
const { report, serve } = require('./requests');

const PART = 50;
const USES_DEFAULTS = process.env.CLIENT_SETTINGS === 'DEFAULTS';
const [role, target, ...rest] = process.argv.slice(2);
const connection = Number(target) ? { host: '127.0.0.1', port: Number(target), db: 3 } : require(target);

// Brings jobs into a state: see BacklogsTest.
async function fill(state, first, count) {
  const queue = new Queue('jobs', { connection });
  // Without a function, a worker neither renews its locks nor looks for stalled jobs.
  const taker = new Worker('jobs', null, { connection, lockDuration: state === 'stalled' ? 1 : 600000 });
  const take = () => taker.getNextJob('token', { block: false });
  const inParts = async (action) => {
    for (let done = 0; done < count; done += PART)
      await action(Array.from({ length: Math.min(PART, count - done) }, (_, n) => Number(first) + done + n));
  };
  const add = (ids, opts) => queue.addBulk(ids.map((id) => ({ name: id, data: {}, opts: { ...opts, jobId: id } })));
  if (state === 'completed') {
    await inParts(async (numbers) => {
      await add(numbers.map((n) => `old-${n}`));
      await Promise.all(numbers.map(async () => (await take()).moveToCompleted(1, 'token', false)));
      console.log(`saved ${numbers.length} completed jobs`);
    });
  } else {
    await inParts(async (numbers) => {
      const ids = numbers.map((n) => `job-${n}`);
      await add(ids, { delay: state === 'due' ? 1 : 0, attempts: 3, removeOnComplete: { count: 100 } });
      if (state === 'stalled') await Promise.all(ids.map(take));
      console.log(ids.map((id) => `added ${id}`).join('\n'));
    });
  }
  await Promise.all([queue.close(), taker.close()]);
}

// Calls the function of a module, which must delete all completed jobs.
async function clean(file) {
  const queue = new Queue('old', { connection });
  await queue.addBulk(Array(20).fill({ name: 'job', data: {} }));
  const taker = new Worker('old', null, { connection });
  while (await queue.getWaitingCount() > 0) await (await taker.getNextJob('token')).moveToCompleted(1, 'token', false);
  assert.equal(await queue.getCompletedCount(), 20);
  await require(file)(queue);
  assert.equal(await queue.getCompletedCount(), 0);
  process.exit();
}

if (role === 'clean') {
  clean(...rest);
} else if (role === 'fill') {
  fill(...rest);
} else if (role === 'produce') {
  const queue = new Queue('jobs', { connection }).on('error', report);
  const options = (id) => ({
    delay: id.startsWith('delayed') ? 1000 : 0,
    attempts: 3,
    backoff: 200,
    removeOnComplete: 100,
  });
  serve((id) => queue.add(id, {}, options(id)),
    (ids) => queue.addBulk(ids.map((id) => ({ name: id, data: {}, opts: options(id) }))));
} else {
  const work = async (job) => {
    if (job.name.startsWith('retried') && job.attemptsMade === 0) throw new Error('first attempt');
    console.log(`done ${job.name}`);
  };
  // By default, a job whose pop got no reply is given to another worker after 30 to 60 s.
  // A job of a stalled backlog can stall again in the failover.
  const stalls = USES_DEFAULTS ? {} : { lockDuration: 8000, stalledInterval: 2000, maxStalledCount: 3 };
  new Worker('jobs', work, { connection, concurrency: 4, ...stalls })
    .on('error', report).once('ready', () => console.log('ready'));
  process.stdin.on('end', () => process.exit()).resume();
}
