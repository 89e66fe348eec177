// A producer and a worker of BullMQ whose server changes. Each line of the input is a new port, "hold" or "end".
const net = require('node:net');
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');

let port = Number(process.argv[2]);
let isProducing = true;
let added = 0;
let done = 0;
const links = new Set();
const ignore = () => {};

// Stands for the address that the operator changes.
const address = net.createServer((client) => {
  const server = net.connect(port, '127.0.0.1');
  const link = { client, server };
  links.add(link);
  client.on('error', ignore).on('close', () => { links.delete(link); server.destroy(); }).pipe(server);
  server.on('error', ignore).on('close', () => client.destroy());
  server.on('data', (reply) => {
    // A fenced server has done nothing, so the client may send its requests again after it has reconnected.
    if (reply.includes('-READONLY') || reply.includes('-UNBLOCKED')) link.isFenced = true;
    if (!link.isFenced) client.write(reply);
  });
});

// Passes no more requests on, and waits for the replies to the earlier ones.
async function hold() {
  for (const { client } of links) client.unpipe().pause();
  await sleep(1000);
  console.log('held');
}

async function end() {
  isProducing = false;
  while (done < added) await sleep(50);
  // A job that is done twice would follow soon.
  await sleep(1500);
  console.log('ended');
}

address.listen(0, '127.0.0.1', async () => {
  const connection = { host: '127.0.0.1', port: address.address().port };
  const queue = new Queue('jobs', { connection }).on('error', ignore);
  new Worker('jobs', async (job) => {
    await sleep(20);
    done++;
    console.log(`done ${job.name}`);
  }, { connection, concurrency: 4 }).on('error', ignore);
  readline.createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', (line) => {
    if (line === 'hold') return hold();
    if (line === 'end') return end();
    port = Number(line);
    return links.forEach(({ client }) => client.destroy());
  });
  while (isProducing) {
    const name = `job-${added++}`;
    await queue.add(name, {}, { delay: added % 5 === 0 ? 300 : 0, removeOnComplete: 100 });
    console.log(`added ${name}`);
    await sleep(4);
  }
});
