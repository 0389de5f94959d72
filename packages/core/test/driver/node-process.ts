/** Starts and closes a node with file storage and the system clock. Nothing may keep the process alive afterward. */
import { Driver } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { bytes, logged, Notebook, Puppet, type PuppetTypes } from './puppet.ts';

const YEAR_MS = 365 * 24 * 3600 * 1000;

const puppet = new Puppet();
puppet.play = logged();
const driver = await Driver.start<PuppetTypes>({
  protocol: puppet.protocol,
  options: { play: () => [] },
  id: 'a',
  transport: memoryNetwork().join('a'),
  storage: await openLog(process.argv[2]!, { segmentBytes: 64 * 1024 }),
  stateMachine: new Notebook(),
});
puppet.wakeAt = Math.floor(performance.now()) + YEAR_MS;
const { outcome } = await driver.propose(bytes('x'));
console.log(outcome);
// Timers take 31 bits, so check that the one-year delay did not overflow and fire.
const isFarOff = driver.status().timeoutInMs! > YEAR_MS / 2;
console.log(`${driver.status().state}, ${isFarOff ? 'woken in a year' : 'woken'}`);
await driver.close();
console.log(driver.status().state);
