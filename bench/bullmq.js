// The load of BullMQ for bench/run. One process serves all turns, so that its code is compiled.
// It reads a line for each turn, with tabs between these fields:
//
//   added|finished MILLIS CLIENTS PORT,... [USER PASSWORD CA]
//
// `added` adds jobs until the time is over, and `finished` works them all off.
// The reply is a line with the number of jobs and their rate.
const fs = require('node:fs');
const readline = require('node:readline');
const { Queue, Worker } = require('bullmq');

const AT_ONCE = 48;
const TURN_MILLIS_MAX = 300_000;

const times = (length, each) => Array.from({ length }, (_, i) => each(i));

function fail(error) {
  console.error(error);
  process.exit(1);
}

// The time counts only while all clients are connected. `work` returns its number of jobs.
async function measure(clients, work) {
  await Promise.all(clients.map((client) => client.on('error', fail).waitUntilReady()));
  const began = performance.now();
  const jobs = await work(began);
  const rate = (jobs * 1000) / (performance.now() - began);
  await Promise.all(clients.map((client) => client.close()));
  return `${jobs} ${rate}`;
}

function add(connections, millis) {
  const data = { text: 'v'.repeat(128) };
  const queues = connections.map((connection) => new Queue('bench', { connection }));
  return measure(queues, async (began) => {
    let jobs = 0;
    await Promise.all(times(AT_ONCE, async (i) => {
      while (performance.now() - began < millis) {
        jobs++;
        await queues[i % queues.length].add('job', data, { removeOnComplete: true });
      }
    }));
    return jobs;
  });
}

async function finish(connections) {
  const queue = new Queue('bench', { connection: connections[0] });
  const jobs = await queue.getWaitingCount();
  if (jobs === 0) throw new Error('no job is waiting');
  await queue.close();
  const concurrency = AT_ONCE / connections.length;
  const workers = connections.map((connection) =>
    new Worker('bench', async () => 'done', { connection, concurrency, autorun: false }));
  return measure(workers, () => new Promise((resolve) => {
    let left = jobs;
    for (const worker of workers) {
      worker.on('completed', () => --left === 0 && resolve(jobs));
      worker.on('failed', (_, error) => fail(error)).run().catch(fail);
    }
  }));
}

function turn([mode, millis, clients, portList, username, password, ca]) {
  const ports = portList.split(',').map(Number);
  const connections = times(Number(clients), (i) => ({
    host: '127.0.0.1',
    port: ports[i % ports.length],
    ...(ca && { username, password, tls: { ca: fs.readFileSync(ca) } }),
  }));
  return mode === 'added' ? add(connections, Number(millis)) : finish(connections);
}

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const watchdog = setTimeout(fail, TURN_MILLIS_MAX, 'the turn has timed out');
    console.log(await turn(line.split('\t')));
    clearTimeout(watchdog);
  }
}

main().catch(fail);
