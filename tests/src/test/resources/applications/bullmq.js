// A producer or a worker of BullMQ. See JobQueuesTest for the arguments and the output.
const { Queue, Worker } = require('bullmq');
const { report, serve } = require('./requests');

const [role, target] = process.argv.slice(2);
const connection = Number(target) ? { host: '127.0.0.1', port: Number(target), db: 3 } : require(target);

if (role === 'produce') {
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
  new Worker('jobs', work, { connection, concurrency: 4, lockDuration: 8000, stalledInterval: 2000 })
    .on('error', report).once('ready', () => console.log('ready'));
  process.stdin.on('end', () => process.exit()).resume();
}
