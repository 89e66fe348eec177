// Clients use up one limit of rate-limiter-flexible after the other. See ScriptClientsTest for the arguments and the output.
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const { RateLimiterRedis } = require('rate-limiter-flexible');

const ports = process.argv.slice(2);
const limiters = [...ports, ...ports].map((port) =>
  new RateLimiterRedis({ storeClient: new Redis(Number(port), '127.0.0.1'), points: 20, duration: 3600 }));

async function useUp(limiter, key) {
  let granted = 0;
  for (;;) {
    try {
      await limiter.consume(key);
      granted++;
    } catch (refusal) {
      if (!(refusal instanceof Error)) return granted;
      console.error(refusal.message);
      await sleep(50);
    }
  }
}

async function run() {
  for (let round = 0; ; round++) {
    const granted = await Promise.all(limiters.map((limiter) => useUp(limiter, `round-${round}`)));
    console.log(String(granted.reduce((a, b) => a + b)));
  }
}

run();
process.stdin.on('end', () => process.exit()).resume();
