/** Makes a member stop with `SafetyViolation`. */
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { LIST, upTo } from './clusters-0.8.0.ts';
import { copySample, optionsOf, record, removeSample } from './data-writer.ts';
import { closeAll } from './writer-steps.ts';

/**
 * n2 and n3 start from old copies of their directories, and contradict n1. The sample has n1 with its mark, and the
 * directories of n2 and n3 from before they lost their history.
 */
export async function writeSafetyMark(protocol: Protocol): Promise<void> {
  const name = `${protocol}-versions` as const;
  const [sample, old] = [`${protocol}-safety-mark`, `${protocol}-old-copy`];
  const members = addressesOf(name, THREE);
  const start = async (id: string) =>
    REPLICATE[protocol]({ ...LIST, ...(await optionsOf(name, id)), members, create: 'if-all-empty' });

  const first = await Promise.all(THREE.map(start));
  await first[0]!.call.push(0);
  await closeAll(first);
  copySample(name, old);

  const second = await Promise.all(THREE.map(start));
  for (const item of upTo(20).slice(1)) await second[0]!.call.push(item);
  await record(sample, await second[0]!.read(({ items }) => items));
  await closeAll(second);
  copySample(name, sample);

  // The first start repeats the term or ballot of the lost writes, and the second one exceeds it.
  const startOthers = () => Promise.all(['n2', 'n3'].map(start));
  for (const id of ['n2', 'n3']) copySample(`${old}/${id}`, `${name}/${id}`);
  await closeAll(await startOthers());
  const others = await startOthers();
  await others[0]!.call.push(-1);

  // n1 may stop before or after its start has finished.
  const n1 = await start('n1').catch(() => null);
  await until(() => n1 === null || !n1.health().live);
  await closeAll(n1 === null ? others : [n1, ...others]);
  copySample(`${name}/n1`, `${sample}/n1`);
  for (const each of [name, old]) removeSample(each);
}
