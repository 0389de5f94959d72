/**
 * One of three processes that store feature flags, using CASPaxos over TCP, a log on disk and an HTTP API. There is no
 * leader, so any process serves any flag.
 *
 *     node advanced/feature-flags/node.ts bootstrap n1 data/n1 8101 n1=7101 n2=7102 n3=7103
 *
 *     curl localhost:8101/new-checkout                            the flag, or 404
 *     curl -X PUT -d 10% localhost:8101/new-checkout              sets it
 *     curl -X PUT -d 50% localhost:8101/new-checkout?was=10%25    sets it if it has that value; else 409, with the one it has
 *
 * Status 503 means that a write was not applied, and 504 that its outcome is unknown.
 *
 * Use `bootstrap` for the first start and `restart` afterwards, so that a node that lost its disk cannot vote again as
 * a new node.
 */
import { createServer } from 'node:http';
import { CasRegister, type CasResult } from '@dsys/paxos/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';

const [how, id, folder, port, ...nodes] = process.argv.slice(2) as ['bootstrap' | 'restart', ...string[]];
const peers = new Map(nodes.map((node) => [node.split('=')[0]!, `127.0.0.1:${node.split('=')[1]}`]));

const storage = await openLog(folder!);
const same = { clusterId: 'feature-flags', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...same, self: id!, listen: peers.get(id!)!, peers });
const members = [...peers.keys()].map((member) => ({ id: member }));
const flags = await CasRegister[how]({ cluster: 'feature-flags', members, id: id!, transport, storage });

/** Maximum size of a flag's value. */
const MAX_BYTES = 1_000;

const server = createServer(async (request, response) => {
  try {
    const url = new URL(request.url!, 'http://localhost');
    const flag = decodeURIComponent(url.pathname.slice(1));
    const was = url.searchParams.get('was');
    let result: CasResult;
    if (request.method === 'PUT') {
      const chunks: Buffer[] = [];
      let length = 0;
      for await (const chunk of request as AsyncIterable<Buffer>) {
        length += chunk.length;
        if (length > MAX_BYTES) return response.writeHead(413).end();
        chunks.push(chunk);
      }
      const value = Buffer.concat(chunks);
      result = await (was === null ? flags.set(flag, value) : flags.compareAndSet(flag, Buffer.from(was), value));
    } else if (request.method === 'GET' || request.method === 'HEAD') result = await flags.get(flag);
    else return response.writeHead(405, { allow: 'GET, HEAD, PUT' }).end();
    const value = 'value' in result ? result.value : null;
    const code = { applied: value === null ? 404 : 200, refused: 409, unknown: 504 }[result.outcome as string] ?? 503;
    response.writeHead(code).end(value ?? undefined);
  } catch {
    response.writeHead(400).end(); // invalid flag name
  }
});
server.listen(Number(port), '127.0.0.1', () => console.log('ready'));
