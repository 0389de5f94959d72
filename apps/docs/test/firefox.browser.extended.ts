/** Runs the site's main uses in Firefox, whose engine is not the V8 of Node.js and Chromium. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describeWith, FIREFOX, openFirefox } from '@dsys/machine-kit';
import { beforeAll, expect, test } from 'vitest';
import { DOCS } from '../build/paths.ts';
import { serve } from '../build/serve.ts';
import { blocksOf } from './course-answers.ts';

/** Prints placements, estimates and checksums of stored sketches. Its keys have one to four bytes per character. */
const RING_AND_SKETCHES = `import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';

const checksumOf = (text) => [...text].reduce((sum, letter) => (Math.imul(sum, 31) + letter.charCodeAt(0)) | 0, 0);
const words = ['user', 'Zoë', 'ключ', '鍵', '🔑', '\\ud800'];
const keys = Array.from({ length: 20_000 }, (_, i) => words[i % 6].repeat(i % 23) + (i % 7_001));

const ring = Ring.of(['a', 'b', 'c', 'd', 'e']);
console.log('ring', checksumOf(keys.map((key) => ring.owner(key) + ring.owners(key, { n: 3 })).join()));

const filter = BloomFilter.forItems({ expected: keys.length, falsePositiveRate: 0.01 });
const counts = CountMinSketch.forError({ epsilon: 0.001, delta: 0.01 });
const distinct = HyperLogLog.create();
for (const sketch of [filter, counts, distinct]) {
  for (const key of keys.slice(0, 10_000)) sketch.add(key);
  sketch.addMany(keys.slice(10_000));
  const copy = sketch.constructor.fromJSON(JSON.parse(JSON.stringify(sketch)));
  console.log('bytes', checksumOf(sketch.toBytes().join()), checksumOf(copy.toBytes().join()));
}
console.log('present', keys.filter((key) => filter.has(key)).length, keys.filter((key) => filter.has('no ' + key)).length);
console.log('counts', checksumOf(keys.map((key) => counts.count(key)).join()));
console.log('distinct', distinct.estimate());`;

describeWith([FIREFOX], 'the site in Firefox', () => {
  let url: string;
  let browser: Awaited<ReturnType<typeof openFirefox>>;
  beforeAll(async () => {
    const served = await serve({ folder: join(DOCS, '.vitepress/dist'), base: '/', port: 0 });
    url = served.url;
    browser = await openFirefox();
    return () => browser.close().finally(() => served.close());
  });

  /** Opens a page, whose `close` fails if it logged to the console, threw, or contacted another host. */
  async function open(path: string) {
    const page = await browser.newPage();
    // Less than a test has, so that the failure names what was waited for.
    page.setDefaultTimeout(300_000);
    const problems: string[] = [];
    page.on('console', (message) => problems.push(`${message.type()}: ${message.text()}`));
    page.on('pageerror', (error) => problems.push(`thrown: ${error}`));
    page.on('request', (request) => {
      if (!request.url().startsWith(url) && !/^(data|blob):/.test(request.url())) problems.push(request.url());
    });
    await page.setViewport({ width: 1400, height: 900 });
    await page.goto(url + path);
    await page.waitForFunction(() => '__vue_app__' in document.querySelector('#app')!);

    return {
      page,
      press: (name: string) => page.locator(`main button::-p-text(${name})`).click(),
      textOf: (selector: string) => page.$eval(selector, (element) => element.textContent),
      /** Replaces the code in the page's first editor. Typing it key by key would be slow. */
      async paste(code: string): Promise<void> {
        const editor = (await page.waitForSelector('.cm-content'))!;
        await editor.focus();
        await page.keyboard.down('Control');
        await page.keyboard.press('a');
        await page.keyboard.up('Control');
        await page.evaluate((text) => document.execCommand('insertText', false, text), code);
      },
      async close(): Promise<void> {
        await page.close();
        expect(problems).toEqual([]);
      },
    };
  }

  test('the ring and the sketches give the same results as on Node.js', async () => {
    const args = ['--conditions=@dsys/source', '--input-type=module', '--eval', RING_AND_SKETCHES];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: DOCS });
    expect(stdout).toContain('present 20000');

    const { page, press, paste, textOf, close } = await open('guide/getting-started.html');
    await press('Edit');
    await paste(RING_AND_SKETCHES);
    await press('Run');
    await page.waitForFunction(() =>
      /^(Finished|Failed|Stopped)/.test(document.querySelector('.run-status')!.textContent),
    );
    expect(await textOf('.run-output')).toBe(stdout);
    expect(await textOf('.run-status')).toBe('Finished.');
    await close();
  });

  test('the Raft demo elects a leader', async () => {
    const { page, press, close } = await open('demos/raft/index.html');
    await page.waitForSelector('.player-node .role');
    expect(await page.$$eval('.player-node .role', (roles) => roles.map((role) => role.textContent))).not.toContain(
      'leader',
    );

    // The tour goes on to crash its leader, so the roles are read in the frame that first shows one.
    await press('Play');
    const elected = await page.waitForFunction(() => {
      const roles = Array.from(document.querySelectorAll('.player-node .role'), (role) => role.textContent);
      return roles.includes('leader') && roles.toSorted();
    });
    expect(await elected.jsonValue()).toEqual(['follower', 'follower', 'leader']);
    await close();
  });

  const { starter, solution } = blocksOf('bloom-filter');
  test.each([
    ['a wrong answer with a counterexample', starter, /false negative.*“ant”/],
    [
      'an error with its line',
      'export const has = () => true;\nexport const add = () => missing;',
      /ReferenceError.*Line 2/s,
    ],
    ['the solution as solved', solution, /Solved\./],
  ])('the course reports %s', async (_, code, verdict) => {
    const { page, press, paste, textOf, close } = await open('course/bloom-filter.html');
    await paste(code);
    await press('Check');
    await page.waitForSelector('[data-verdict]');
    expect(await textOf('.exercise-result')).toMatch(verdict);
    await close();
  });
});
