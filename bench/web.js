// A web process on one shared connection of ioredis. LettuceWebProcess.java is its counterpart.
//
//   npm install --prefix bench/target ioredis@6.2.0
//   NODE_PATH=bench/target/node_modules node bench/web.js PORT MILLIS [USER PASSWORD CA]
//
// The server is on 127.0.0.1. It keeps keys that begin with `web:`, for up to a day. An error or a
// wrong reply makes the process exit with 1.
//
// Without arguments, it serves bench/run: it reads them as one line for each turn, with tabs between
// them, and replies with the number of requests, their rate, and their p99 in milliseconds.
const { randomUUID } = require('node:crypto');
const fs = require('node:fs');
const readline = require('node:readline');
const Redis = require('ioredis');

const AT_ONCE = 100;
const SESSIONS = 10_000;
const PAGES = 1_000;
const VALUE_BYTES = 1_000;
const REQUESTS_PER_MISS = 10;
const REQUESTS_PER_JOB = 10;
// Nothing expires during a run, because that work would fall into another system's turn.
const TTL_SECONDS = 86_400;
const OVERTIME_MILLIS_MAX = 120_000;

const random = (bound) => Math.floor(Math.random() * bound);
const atOnce = (each) => Promise.all(Array.from({ length: AT_ONCE }, (_, i) => each(i)));
// A value names its key, so a reply to another request is noticed.
const valueOf = (key) => key.padEnd(VALUE_BYTES, '.');

function fail(error) {
  console.error(error);
  process.exit(1);
}

function expect(command, reply, expected) {
  if (reply !== expected) throw new Error(`${command} returned ${reply}, not ${expected}`);
}

class WebProcess {
  #redis;
  #id = randomUUID();
  #queue = `web:jobs:${this.#id}`;
  #counts = new Map();
  #misses = 0;
  #jobs = 0;

  constructor(redis) {
    this.#redis = redis;
  }

  async fill() {
    if (await this.#redis.exists('web:filled')) return;
    await atOnce(async (first) => {
      for (let i = first; i < SESSIONS; i += AT_ONCE) await this.#store(`web:session:${i}`);
      for (let i = first; i < PAGES; i += AT_ONCE) await this.#store(`web:page:${i}`);
    });
    await this.#redis.set('web:filled', 'yes', 'EX', TTL_SECONDS / 2);
  }

  async serveRequest() {
    const user = random(SESSIONS);
    const session = `web:session:${user}`;
    await this.#limit(`web:limit:${user}`);
    expect('GET', await this.#redis.get(session), valueOf(session));
    await this.#readCache();
    if (random(REQUESTS_PER_JOB) === 0) await this.#addJob(session);
    expect('EXPIRE', await this.#redis.expire(session, TTL_SECONDS), 1);
  }

  async deleteJobs() {
    await this.#redis.del(this.#queue);
  }

  async #limit(key) {
    const before = this.#counts.get(key) ?? 0;
    const replies = await this.#redis.multi().incr(key).expire(key, TTL_SECONDS).exec();
    for (const [error] of replies) if (error) throw error;
    const [[, count], [, expires]] = replies;
    if (!(count > before)) throw new Error(`the limiter returned ${count} after ${before}`);
    expect('EXPIRE', expires, 1);
    this.#counts.set(key, count);
  }

  // A miss asks for a new key. With expiring keys, a faster server would get a better hit rate.
  async #readCache() {
    const misses = random(REQUESTS_PER_MISS) === 0;
    const key = misses ? `web:page:${this.#id}:${this.#misses++}` : `web:page:${random(PAGES)}`;
    expect('GET', await this.#redis.get(key), misses ? null : valueOf(key));
    if (misses) await this.#store(key);
  }

  async #addJob(session) {
    const length = ++this.#jobs;
    expect('LPUSH', await this.#redis.lpush(this.#queue, valueOf(session)), length);
    expect('PUBLISH', await this.#redis.publish('web:events', session), 0);
  }

  async #store(key) {
    expect('SET', await this.#redis.set(key, valueOf(key), 'EX', TTL_SECONDS), 'OK');
  }
}

async function measure(web, millis) {
  const latencies = [];
  const began = performance.now();
  await atOnce(async () => {
    do {
      const sent = performance.now();
      await web.serveRequest();
      latencies.push(performance.now() - sent);
    } while (performance.now() - began < millis);
  });
  const requests = latencies.length;
  const rate = (requests * 1000) / (performance.now() - began);
  latencies.sort((a, b) => a - b);
  const at = (share) => latencies[Math.floor(share * requests)];
  return { requests, rate, median: at(0.5), p99: at(0.99) };
}

async function turn([port, millis, username, password, ca]) {
  if (!(port > 0 && millis > 0)) fail('usage: node web.js PORT MILLIS [USER PASSWORD CA]');
  const watchdog = setTimeout(fail, Number(millis) + OVERTIME_MILLIS_MAX, 'the turn has timed out');
  const redis = new Redis({
    host: '127.0.0.1',
    port: Number(port),
    username,
    password,
    // Reconnecting would hide a failure.
    retryStrategy: null,
    ...(ca && { tls: { ca: fs.readFileSync(ca) } }),
  }).on('error', fail);
  const web = new WebProcess(redis);
  await web.fill();
  const speed = await measure(web, Number(millis));
  await web.deleteJobs();
  redis.disconnect();
  clearTimeout(watchdog);
  return speed;
}

async function main(args) {
  if (args.length > 0) {
    const { rate, median, p99 } = await turn(args);
    console.log(`${rate.toFixed(0)} requests/s, median ${median.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms`);
    return;
  }
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const { requests, rate, p99 } = await turn(line.split('\t'));
    console.log(`${requests} ${rate} ${p99}`);
  }
}

main(process.argv.slice(2)).catch(fail);
