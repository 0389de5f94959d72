/** Words that a question and its answer use for the same thing, as "server" and "member" in "add a server". */
import { stemOf } from './terms.ts';

const GROUPS = [
  'node member server machine instance',
  'key item element',
  'remove delete',
  'add join insert',
  'change update modify',
  'fail crash die dies dead',
  'expire ttl',
  'distinct unique',
  'limit maximum max',
  'performance throughput speed fast',
  'tls mtls ssl encrypt',
  'serialize save persist',
  'deploy release ship',
  'page paginate',
  'watch subscribe listen',
  'option configure setting',
].map((group) => group.split(' '));

/** Returns the other words of a word's group, in any of its forms. */
export function synonymsOf(word: string): string[] {
  const isWord = (each: string): boolean => stemOf(each) === stemOf(word);
  return GROUPS.find((group) => group.some(isWord))?.filter((each) => !isWord(each)) ?? [];
}
