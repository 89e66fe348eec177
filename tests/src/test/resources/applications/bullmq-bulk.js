// Runs those operations of BullMQ whose scripts work on many jobs at once. The argument is a port.
const assert = require('node:assert/strict');
const { FlowProducer, Queue, QueueEvents, Worker } = require('bullmq');

const JOBS = 1500;
const connection = { host: '127.0.0.1', port: Number(process.argv[2]), db: 3 };
const queue = new Queue('bulk', { connection });
const data = { text: 'x'.repeat(200) };

async function fill(opts) {
  for (let added = 0; added < JOBS; added += 500)
    await queue.addBulk(Array.from({ length: 500 }, () => ({ name: 'job', data, opts })));
}

async function workOff(jobs, work) {
  const worker = new Worker('bulk', work, { connection, concurrency: 50 });
  await new Promise((resolve, reject) => {
    const count = () => --jobs === 0 && resolve();
    worker.on('completed', count).on('failed', count).on('error', reject);
  }).finally(() => worker.close(true));
}

const expect = async (state, jobs) => assert.equal(await queue.getJobCountByTypes(state), jobs);

const operations = {
  async 'promote due jobs, list and clean them'() {
    await fill({ delay: 1 });
    await workOff(JOBS, async () => 'result');
    assert.equal((await queue.getCompleted()).length, JOBS);
    assert.equal((await queue.clean(0, 1000, 'completed')).length, 1000);
    assert.equal((await queue.clean(0, 0, 'completed')).length, JOBS - 1000);
  },
  async 'promote and clean waiting jobs'() {
    await fill({ delay: 3600000 });
    await queue.promoteJobs();
    await expect('waiting', JOBS);
    for (let left = JOBS; left > 0; left -= 1000)
      assert.equal((await queue.clean(0, 1000, 'wait')).length, Math.min(left, 1000));
  },
  async 'retry and drain'() {
    await fill({});
    await workOff(JOBS, () => Promise.reject(new Error('planned')));
    await queue.retryJobs();
    await expect('waiting', JOBS);
    await queue.drain();
    await expect('waiting', 0);
  },
  async 'pause and obliterate'() {
    await fill({ priority: 5 });
    await fill({});
    await queue.pause();
    await queue.resume();
    await queue.obliterate();
    await expect('prioritized', 0);
  },
  async 'flow with events'() {
    const events = new QueueEvents('bulk', { connection });
    await events.waitUntilReady();
    const job = { name: 'job', queueName: 'bulk', data };
    const flow = await new FlowProducer({ connection }).add({ ...job, children: Array(500).fill(job) });
    assert.equal(await flow.job.getState(), 'waiting-children');
    await Promise.all([flow.job.waitUntilFinished(events), workOff(501, async () => 1)]);
    assert.equal(Object.keys(await flow.job.getChildrenValues()).length, 500);
  },
};

(async () => {
  for (const [name, operation] of Object.entries(operations)) {
    await operation().catch((error) => {
      console.log(`${name}: ${error.stack}`);
      process.exitCode = 1;
    });
  }
  process.exit();
})();
