// The conversation of a producer with the test. See JobQueuesTest.
const readline = require('node:readline');

const BULK = 1000;

exports.report = (error) => console.log(`error ${error.message}`);

exports.serve = async (add, addAll) => {
  console.log('ready');
  for await (const id of readline.createInterface({ input: process.stdin })) {
    try {
      if (id.startsWith('bulk')) await addAll(Array.from({ length: BULK }, (_, n) => `${id}-${n}`));
      else await add(id);
      console.log(`added ${id}`);
    } catch (error) {
      console.log(`failed ${id} ${error.message}`);
    }
  }
  process.exit();
};
