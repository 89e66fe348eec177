// Pushes numbered jobs to the port in the first argument, without waiting for replies, until a line
// of input arrives. ResendingClientsTest describes the output.
const Redis = require('ioredis');

const styles = {
  plain: (redis, key, jobs) => jobs.map((job) => redis.rpush(key, job)),
  mixed: (redis, key, jobs) => jobs.map((job) => {
    redis.llen(key).catch(() => {});
    return redis.rpush(key, job);
  }),
  multi: (redis, key, jobs) => jobs.map((job) =>
    redis.multi().rpush(key, job).rpush(`${key}-copy`, job).exec().then((all) => unwrap(all[0]))),
  pipeline: (redis, key, jobs) => {
    const replies = redis.pipeline(jobs.map((job) => ['rpush', key, job])).exec();
    return jobs.map((_, i) => replies.then((all) => unwrap(all[i])));
  },
};

function unwrap([error, value]) {
  if (error) throw error;
  return value;
}

for (const [style, push] of Object.entries(styles)) {
  const key = `ioredis-${style}`;
  const redis = new Redis(Number(process.argv[2]), '127.0.0.1');
  redis.once('connect', () => redis.on('connect', () => console.log(`${key} reconnected`)));
  const reported = [];
  const timer = setInterval(() => {
    const jobs = Array.from({ length: 10 }, (_, i) => reported.length + i);
    reported.push(...push(redis, key, jobs).map((reply, i) => reply.then(
      () => console.log(`${key} acknowledged ${jobs[i]}`),
      (error) => console.log(`${key} failed ${jobs[i]} ${error.message}`))));
  }, 20);
  process.stdin.once('data', async () => {
    clearInterval(timer);
    await Promise.all(reported);
    console.log(`${key} finished`);
  });
}
