import { expect, test } from 'vitest';
import { pathProblem } from '../build/glob-characters.ts';

test.each([
  ['/src/dsys [old]/', 'absolute', '['],
  ['/src/{a,b}/', 'absolute', '{'],
  ['/src/c++(1)/', 'absolute', '+('],
  ['/src/dsys-main (1)/', 'relative', '('],
] as const)('%s is refused for a glob that is %s, and the message names "%s"', (root, glob, character) => {
  expect(pathProblem(root, glob)).toContain(`contains "${character}". Move the folder`);
});

test.each([
  ['/src/dsys-main (1)/', 'absolute'],
  ['C:\\Program Files (x86)\\dsys\\', 'absolute'],
  ['C:\\R & D\\c++\\@dsys\\', 'relative'],
] as const)('%s is accepted for a glob that is %s', (root, glob) => {
  expect(pathProblem(root, glob)).toBeUndefined();
});
