// A lease, a watch, a lock and an election of npm's etcd3. The test kills the leader in between.
// Argument: the URLs of the nodes, separated by commas.
const assert = require('node:assert');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { Etcd3 } = require('etcd3');

async function retried(call) {
  for (;; await sleep(100)) {
    try {
      return await call();
    } catch (error) {
      console.log('again:', error.message);
    }
  }
}

async function main() {
  const client = new Etcd3({ hosts: process.argv[2].split(',') });
  const seen = [];
  const watcher = await client.watch().prefix('config/').create();
  watcher.on('put', kv => seen.push(kv.value.toString()));
  const lease = client.lease(10);
  lease.on('lost', error => assert.fail(error));
  await lease.put('alive').value('yes');
  const campaign = client.election('jobs').campaign('me');
  await once(campaign, 'elected');
  await client.put('config/a').value('before');
  console.log('ready');
  await once(process.stdin, 'data');

  await retried(() => client.if('config/b', 'Version', '==', 0).then(client.put('config/b').value('after')).commit());
  assert.equal(await retried(() => client.lock('report').do(() => 'held')), 'held');
  await sleep(12_000); // Longer than the lease lasts without a renewal.
  assert.equal(await retried(() => client.get('alive').string()), 'yes');
  assert.equal(await retried(async () => (await client.election('jobs').observe()).leader()), 'me');
  assert.deepEqual(seen, ['before', 'after']);
  console.log('done');
  process.exit(0);
}

main().catch(error => {
  console.log(error);
  process.exit(1);
});
