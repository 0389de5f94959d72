import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { openPool } from '../../src/pool/index.ts';

class WithMethod {
  id = 'a';
  #url: string;
  constructor(url: string) {
    this.#url = url;
  }
  read() {
    return this.#url;
  }
}

class WithGetter extends WithMethod {
  loadedBy = 'an ORM';
  get url() {
    return this.read();
  }
}

class WithField extends WithMethod {
  url = this.read();
  get weight() {
    return 1;
  }
}

const urlOf = (node) => node.url ?? node.read();

async function addressAfterChange(nodeAt, options = {}) {
  const pool = openPool({ nodes: [nodeAt('old')], open: urlOf, ...options });
  pool.setNodes([nodeAt('new')]);
  return pool.run('key', (url) => url).finally(() => pool.close());
}

test.each([
  ['a getter', (url) => new WithGetter(url)],
  ['a private field', (url) => new WithMethod(url)],
  ['an inherited field', (url) => Object.assign(Object.create({ url }), { id: 'a' })],
  ['a field that is not enumerable', (url) => Object.defineProperty({ id: 'a' }, 'url', { value: url })],
])('an address in %s requires addressOf', async (_, nodeAt) => {
  await expect(addressAfterChange(nodeAt)).rejects.toMatchObject({ code: 'bad-option', option: 'addressOf' });
  expect(await addressAfterChange(nodeAt, { addressOf: urlOf })).toBe('new');
});

test.each([
  ['a class instance', (url) => new WithField(url)],
  ['an object without a prototype', (url) => Object.assign(Object.create(null), { id: 'a', url })],
  ['an object from another realm', (url) => runInNewContext('({ id: "a", url })', { url })],
])('an address in an own field of %s needs no addressOf', async (_, nodeAt) => {
  expect(await addressAfterChange(nodeAt)).toBe('new');
});
