/**
 * A process that appends as fast as possible, and prints each record's number once it is durable. Its standard
 * input takes one command per line; in `load` mode the first line starts it. Run by the tests that kill it:
 * `node test/child.ts FOLDER SEGMENT_BYTES`.
 */
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { openLog } from '../src/file/index.ts';

const [folder = '', segmentBytes = '65536', mode = 'load'] = process.argv.slice(2);
const printLine = (line: string): void => void writeSync(1, `${line}\n`);

export function numbered(number: number): Uint8Array {
  const bytes = new Uint8Array(64 + (number % 700));
  new DataView(bytes.buffer).setUint32(0, number);
  for (let i = 4; i < bytes.length; i++) bytes[i] = (number + i) & 0xff;
  return bytes;
}

async function main(): Promise<void> {
  // Startup is slow, so the kill test launches the next child in advance and starts it with this line.
  if (mode === 'load') await new Promise((resolve) => process.stdin.once('data', resolve));
  const log = await openLog(folder, { segmentBytes: Number(segmentBytes) });
  for await (const _ of log.load()) void _;
  let next = log.status().nextPosition;
  printLine(`open ${log.boot}`);
  const one = async (): Promise<void> => {
    const { last } = await log.append([numbered(next++)]);
    printLine(`durable ${last}`);
  };
  if (mode === 'load') {
    const worker = async (): Promise<void> => {
      for (;;) {
        await one();
        // Every so often most of the log goes, so that segments are freed and used again.
        if (next % 500 === 0) {
          const { status } = { status: log.status() };
          const upTo = status.durablePosition - 100;
          if (upTo > status.firstPosition) {
            const { last } = await log.compact(upTo, [numbered(next++)]);
            printLine(`compacted ${upTo} ${last}`);
          }
        }
      }
    };
    await Promise.all(Array.from({ length: 8 }, worker));
    return;
  }
  for await (const line of createInterface({ input: process.stdin })) {
    if (line === 'append') await one().catch((error: { code: string }) => printLine(`rejected ${error.code}`));
    if (line === 'start') one().catch((error: { code: string }) => printLine(`rejected ${error.code}`));
    if (line === 'status') printLine(`status ${JSON.stringify(log.status())}`);
    if (line === 'abandon') {
      await log.close({ abandon: true });
      printLine('abandoned');
    }
    if (line === 'close') {
      await log.close();
      printLine('closed');
    }
    if (line === 'block') {
      printLine('blocked');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    }
    if (line === 'die') process.kill(process.pid, 'SIGKILL');
  }
}

if (process.argv[1]?.endsWith('child.ts')) void main();
