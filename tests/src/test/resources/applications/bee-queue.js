// A producer or a worker of bee-queue. See JobQueuesTest for the arguments and the output.
const Queue = require('bee-queue');
const { report, serve } = require('./requests');

const [role, port] = process.argv.slice(2);
const isWorker = role === 'work';
const queue = new Queue('jobs', {
  redis: { host: '127.0.0.1', port: Number(port), db: 4 },
  isWorker,
  activateDelayedJobs: isWorker,
}).on('error', report);

function create(id) {
  const job = queue.createJob({ id }).retries(2).backoff('fixed', 200);
  return id.startsWith('delayed') ? job.delayUntil(Date.now() + 1000) : job;
}

async function addAll(ids) {
  const errors = await queue.saveAll(ids.map(create));
  for (const error of errors.values()) throw error;
}

async function work(job) {
  if (job.data.id.startsWith('retried') && job.options.retries === 2) throw new Error('first attempt');
  console.log(`done ${job.data.id}`);
}

queue.ready().then(() => {
  if (!isWorker) return serve((id) => create(id).save(), addAll);
  queue.process(4, work);
  // With a callback, a repeated check that fails leaves a rejected promise unhandled, which ends
  // the process. Without one, the queue emits the error.
  queue.checkStalledJobs(2000).catch(report);
  console.log('ready');
  process.stdin.on('end', () => process.exit()).resume();
});
