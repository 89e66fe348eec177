// For each port: a server of Socket.IO with one browser, and a worker of BullMQ. For each line of
// input it prints "counted LINE" once every server and queue sees all of them, and reaches them.
const http = require('node:http');
const readline = require('node:readline');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { createAdapter } = require('@socket.io/redis-adapter');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');
const { Server } = require('socket.io');
const { io: connect } = require('socket.io-client');
const { report } = require('./requests');

const ports = process.argv.slice(2).map(Number);
const done = new Set();

async function start(port) {
  const connection = { host: '127.0.0.1', port };
  const redis = () => new Redis({ ...connection, maxRetriesPerRequest: null }).on('error', report);
  const web = http.createServer().listen(0, '127.0.0.1');
  await once(web, 'listening');
  const server = new Server(web, { adapter: createAdapter(redis(), redis()) });
  const browser = connect(`http://127.0.0.1:${web.address().port}`);
  browser.on('question', (reply) => reply(port));
  await once(browser, 'connect');
  new Worker('jobs', async (job) => done.add(job.id), { connection }).on('error', report);
  return { server, queue: new Queue('jobs', { connection }).on('error', report) };
}

async function seesAll({ server, queue }) {
  const counts = [
    (await server.fetchSockets()).length,
    new Set(await server.timeout(5000).emitWithAck('question')).size,
    (await queue.getWorkers()).length,
  ];
  if (counts.some((count) => count !== ports.length)) throw new Error(`counts ${counts}`);
  const job = await queue.add('job', {});
  while (!done.has(job.id)) await sleep(10);
  return true;
}

(async () => {
  const applications = await Promise.all(ports.map(start));
  console.log('ready');
  for await (const line of readline.createInterface({ input: process.stdin })) {
    // The clients of a restarted node need a moment to connect again.
    while (!(await Promise.all(applications.map(seesAll)).catch(report))) await sleep(200);
    console.log(`counted ${line}`);
  }
  process.exit();
})();
