// BullMQ's side of the measure small: `SMALL_JOBS COUNT` or `ONE_SMALL_JOB COUNT`. It does what Service.java does, with
// a flow for each Job, whose children are the items and whose parent is the final step.
import { FlowProducer, Queue, Worker } from 'bullmq';
import Redis from 'ioredis';

const ITEMS = 10;
const WARM_UP_JOBS = 100;
const CALLERS = 8;
const CONCURRENCY = 8;
const [scenario, count] = [process.argv[2], Number(process.argv[3])];
const connection = new Redis(process.env.GLEANER_LEDGER, { maxRetriesPerRequest: null });
const producer = new FlowProducer({ connection });
const ends = new Map();
let itemsRun = 0;

const options = { connection, concurrency: CONCURRENCY };
const workers = [
  new Worker('items', async () => void itemsRun++, options),
  new Worker('ends', async (job) => ends.get(job.name).resolve(process.hrtime.bigint()), options),
];

async function submit(name) {
  ends.set(name, Promise.withResolvers());
  const children = Array.from({ length: ITEMS }, (_, index) => ({ name, queueName: 'items', data: String(index) }));
  await producer.add({ name, queueName: 'ends', children });
}

async function together(prefix, jobs) {
  const names = Array.from({ length: jobs }, (_, number) => prefix + number);
  const left = names.values();
  const began = process.hrtime.bigint();
  await Promise.all(
    Array.from({ length: CALLERS }, async () => {
      for (const name of left) {
        await submit(name);
      }
    }),
  );
  await Promise.all(names.map((name) => ends.get(name).promise));
  return (process.hrtime.bigint() - began) / BigInt(jobs);
}

async function oneByOne(jobs) {
  const times = [];
  for (let number = 0; number < jobs; number++) {
    const began = process.hrtime.bigint();
    await submit(`one-${number}`);
    times.push((await ends.get(`one-${number}`).promise) - began);
  }
  return times.sort((a, b) => Number(a - b))[Math.floor(jobs / 2)];
}

await together('warm-', WARM_UP_JOBS);
const nanos = await (scenario === 'SMALL_JOBS' ? together('small-', count) : oneByOne(count));
await Promise.all([...workers, producer].map((each) => each.close()));
if (itemsRun !== ITEMS * ends.size) {
  throw new Error(`${itemsRun} items have run in ${ends.size} flows.`);
}
for (const name of ['ends', 'items']) {
  const queue = new Queue(name, { connection });
  await queue.obliterate({ force: true });
  await queue.close();
}
await connection.quit();
console.log(`Measured: ${nanos}`);
