/**
 * A linearizable key-value store with two interfaces:
 *
 *     node advanced/lin-kv/main.ts --help                                      over TCP: README.md starts three
 *     maelstrom test -w lin-kv --bin lin-kv.sh --node-count 3 …          without options but --protocol, under Maelstrom
 */
import { serveLines } from './maelstrom.ts';
import { HELP, readOptions } from './options.ts';
import { startTcpNode, type TcpNodeOptions } from './tcp.ts';

const options = optionsOrEnd();
if ('start' in options) serveLines(options, process.env['NODE_DATA_DIR']);
else await serveTcp(options).catch((error: Error) => end(1, error.message));

async function serveTcp(options: TcpNodeOptions): Promise<void> {
  const { service, close } = await startTcpNode(options);
  const { host, port } = options.clients;
  service.watch(
    (event) => console.error(JSON.stringify(event)),
    (failure) => end(1, failure.message),
  );
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => close().then(() => process.exit(0)));
  console.log(`${options.id} is up: peers on ${options.listen}, clients on ${host}:${port}`);
}

function optionsOrEnd(): Exclude<ReturnType<typeof readOptions>, 'help'> {
  try {
    const given = readOptions(process.argv.slice(2));
    if (given !== 'help') return given;
  } catch (error) {
    end(2, `${(error as Error).message}. See --help`);
  }
  console.log(HELP);
  process.exit(0);
}

function end(code: number, message: string): never {
  console.error(message);
  process.exit(code);
}
