import { cluster, queueWorkload, randomFaults, record } from '@dsys/chaos';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { test } from 'vitest';

const program = `${import.meta.dirname}/worker.mjs`;
const server = ['redis-server', '--bind', '127.0.0.1', '--appendonly', 'yes'];

test.concurrent.for([
  ['idempotent', /^ok/],
  ['naive', /^illegal: found duplicate-job/],
])('the %s handler gives %s', { timeout: 300_000 }, async ([handler, expected], { expect, onTestFinished }) => {
  const system = await cluster({
    proxyPorts: 'per-caller',
    nodes: {
      redis: { command: ({ listenPort, dir }) => [...server, '--port', listenPort, '--dir', dir] },
      worker: { command: (_, { redis }) => ['node', program, redis.port, handler], ready: /worker ready/ },
    },
  });
  onTestFinished(() => system.close());
  const connection = new Redis(system.nodes.redis.port, '127.0.0.1');
  onTestFinished(() => connection.disconnect());
  const queue = new Queue('orders', { connection }).on('error', () => undefined);

  const { summary } = await record(system, {
    workload: queueWorkload({
      enqueue: (order) => queue.add('bill', { order }),
      pending: () => queue.getJobCountByTypes('waiting', 'active', 'delayed'),
      read: () => connection.hvals('invoices'),
    }),
    faults: randomFaults(),
    intervalMs: 100,
  });
  expect(summary).toMatch(expected);
  expect(summary).toMatch(/partition worker ↔ redis: [1-9]\d* bytes/);
});
