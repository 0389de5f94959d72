import { Server } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { secretOf, setup } from './tcp-cluster.ts';

test('a member that is listed by name asks for both address families, and shares no port with other workers', async () => {
  const { members, spare, start } = await setup({ secret: secretOf('node') });
  const { listen } = Server.prototype;
  const requested: unknown[] = [];
  // It binds loopback in place of the requested address.
  const spy = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, ...args: unknown[]) {
    const [options, done] = args as [object, () => void];
    if (!('port' in options)) return listen.call(this, options, done);
    requested.push(options);
    return listen.call(this, { ...options, host: '127.0.0.1' }, done);
  });
  onTestFinished(() => spy.mockRestore());
  const [port, adminPort] = [members.n1, spare[0]!].map((address) => Number(address.split(':')[1]));
  await start('n1', { members: { n1: `shop-0.invalid:${port}` }, create: 'if-all-empty', admin: spare[0] });
  expect(requested).toEqual([
    { host: '127.0.0.1', port: adminPort, exclusive: true },
    { port, exclusive: true },
  ]);
});
