// Clients compete for one lock of redlock. See ScriptClientsTest for the arguments and the output.
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const Redlock = require('redlock');

const TIME_TO_LIVE = 3000;
const held = new Set();

async function compete(port) {
  const redlock = new Redlock([new Redis(Number(port), '127.0.0.1')], { retryCount: 0 });
  redlock.on('clientError', (error) => console.error(error.message));
  for (;;) {
    try {
      const lock = await redlock.lock('redlock', TIME_TO_LIVE);
      held.add(lock);
      console.log(String([...held].filter((each) => each.expiration > Date.now()).length));
      await lock.extend(TIME_TO_LIVE).finally(() => held.delete(lock));
      await lock.unlock();
    } catch (error) {
      if (error.name !== 'LockError') throw error;
      await sleep(5);
    }
  }
}

const ports = process.argv.slice(2);
[...ports, ...ports].forEach(compete);
process.stdin.on('end', () => process.exit()).resume();
