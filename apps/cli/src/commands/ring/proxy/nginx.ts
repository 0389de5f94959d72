/**
 * Reads an nginx upstream. The directives are those that the modules `ngx_http_upstream_*` allow in an `upstream`
 * block, and the parameters of a server are from `ngx_http_upstream_server` in `src/http/ngx_http_upstream.c`.
 *
 *     upstream cache {
 *       hash $request_uri consistent;
 *       server 10.0.0.1:8080 weight=5;      nginx hashes the address as it is written
 *     }
 */
import { nginx } from '@dsys/hashring/compat';
import { isIdTitle } from '../columns.ts';
import type { Fail, WrittenLine } from '../lines.ts';
import { type Listing, weightOf } from '../listing.ts';
import { about, foreignLine, notHashed, notReproduced, secondGroup } from './errors.ts';
import type { ProxyConfig, Unsupported } from './types.ts';

interface Directive extends WrittenLine {
  readonly name: string;
  readonly parameters: readonly string[];
  /** The directive whose block contains this one. */
  readonly parent: Directive | undefined;
}

/** Each of these replaces an earlier one, with the warning "load balancing method redefined". */
const METHODS = /^(?:hash|ip_hash|least_conn|least_time|random)$/;
const WITHOUT_EFFECT = /^(?:server|zone|keepalive(?:_\w+)?|resolver(?:_timeout)?)$/;
const LONE_WORD = /^(?:ip_hash|least_conn|random|ntlm|fair|sticky|server|consistent|resolve)$/i;
const HASH_HINT = 'Only "hash KEY consistent;" is supported.';

/**
 * A title such as "Server list;;" looks like a server line. So without a block, the text must consist of directives, or
 * its servers must outnumber its table rows.
 */
export function isNginx(lines: readonly WrittenLine[]): boolean {
  if (lines.some(({ text }) => /(?:^|[{};]\s*)upstream\s+\S+\s*\{/.test(text))) return true;
  const servers = lines.filter(({ text }) => isServerLine(text));
  if (lines.some(({ text }) => /(?:\{|(?:^|;)\s*\})$/.test(text))) return servers.length > 0;
  if (servers.some(isServerDirective) && lines.every(canBeDirectives)) return true;

  const isRow = (line: WrittenLine): boolean => hasIdCell(line, servers[0]?.text.includes(';') ? ';' : ',');
  return servers.filter((line) => !isRow(line)).length > lines.filter(isRow).length;
}

/** Unlike a title, a directive has no empty cell after it, and is in lowercase or has a port. */
const isServerDirective = ({ text }: WrittenLine): boolean => /^server|^[^;]*:\d/.test(text) && !/;\s*;/.test(text);

/**
 * Whether a line can be directives, each of which ends with a semicolon. Modules add their own directives, so any name
 * counts, except a number or the title of an ID column.
 */
function canBeDirectives({ text }: WrittenLine): boolean {
  const content = text.replace(/(^|[\s;])#.*/, '$1').trimEnd();
  if (content.includes(';') && !content.endsWith(';')) return false;

  const cells = content.split(content.includes(';') ? ';' : ',').map((cell) => cell.replaceAll('"', '').trim());
  return !cells.some((cell) => isIdTitle(cell) || /^[\d.,]+$/.test(cell));
}

/** Whether a line has cells, one of which is a single word that means nothing to nginx, as a node's ID is. */
function hasIdCell({ text }: WrittenLine, separator: string): boolean {
  const content = text.replace(/"[^"]*"|'[^']*'/g, '""').replace(/;#.*|[,;]$/, '');
  const cells = content.split(text.includes(';') ? ';' : separator).map((cell) => cell.trim());
  const isLoneId = separator === ';' && /^(?![a-z_]+;|\d+;)[\w.-]+;$/.test(text); // Such as `web1;`, unlike `backup;`.
  return (cells.length > 1 || isLoneId) && cells.some((cell) => /^[^\s=]+$/.test(cell) && !LONE_WORD.test(cell));
}

/** Other lists may have a node called "server", followed by its weight. */
function isServerLine(text: string): boolean {
  const [, address, end] = /^server\s+([^\s;{]+)(?:\s+[a-z_]+(?:=[^\s;]+)?)*\s*(;.*)?$/i.exec(text) ?? [];
  return address !== undefined && (end !== undefined || /[.:]/.test(address)) && Number.isNaN(Number(address));
}

export function readNginx(listing: Listing, lines: readonly WrittenLine[], fail: Fail): ProxyConfig {
  const all = directivesOf(lines, fail);
  const [upstream, second] = all.filter(({ name }) => name === 'upstream');
  if (second !== undefined) throw secondGroup(fail, second.where);

  const directives = all.filter(({ parent }) => parent === upstream);
  const caveats: string[] = [];
  let unsupported: Unsupported | undefined;
  for (const directive of directives) {
    const { name, parameters } = directive;
    if (name === 'server') addServer(listing, directive, fail);
    if (name === 'include') {
      throw fail(about(directive, 'may add servers or settings'), 'Replace it with the contents of the file.');
    }

    if (name === 'server' && parameters.some((each) => each.startsWith('service='))) {
      unsupported ??= notReproduced(directive, 'takes servers and weights from DNS', 'List the servers themselves.');
    }

    if (name === 'server' && parameters.some((each) => /^max_conns=[1-9]/.test(each))) {
      caveats.push(`${directive.where}: with max_conns, nginx skips an owner that has too many connections`);
    }

    if (name === 'sticky') {
      caveats.push(about(directive, 'overrides the hash for requests that have a session'));
    } else if (!METHODS.test(name) && !WITHOUT_EFFECT.test(name)) {
      caveats.push(`${directive.where}: "${name}" is not a standard directive of an upstream, and is ignored`);
    }
  }

  const method = directives.findLast(({ name }) => METHODS.test(name));
  return {
    program: 'nginx',
    statesPlacement: upstream !== undefined || method !== undefined,
    unsupported: checkMethod(method, upstream) ?? unsupported,
    caveats,
    dialect: () => ({ dialect: nginx(), overridden: [] }),
  };
}

function addServer(listing: Listing, { where, parameters: [address, ...parameters] }: Directive, fail: Fail): void {
  if (address === undefined) throw foreignLine(fail, where);

  const idle = parameters.find((each) => /^(?:down|backup|drain)$/.test(each));
  if (idle !== undefined) {
    throw fail(
      `${where}: the server is marked "${idle}"`,
      'Such a server gets no keys while others are up. Remove it from the list.',
    );
  }

  const unknown = parameters.find((each) => !/^(?:[a-z_]+=.+|resolve)$/.test(each));
  if (unknown !== undefined) {
    throw fail(`${where}: "${unknown}" is not a parameter of a server`, 'Write: server ADDRESS weight=2;');
  }

  const weight = parameters.findLast((each) => each.startsWith('weight='))?.slice('weight='.length);
  listing.addWritten(where, { id: address, weight: weightOf(fail, where, weight ?? '1', 'Write weight=2.') });
}

function checkMethod(method: Directive | undefined, upstream: Directive | undefined): Unsupported | undefined {
  if (method === undefined) {
    return upstream && notHashed(upstream, 'has no hash directive, so nginx uses round robin', HASH_HINT);
  }
  if (method.name === 'ip_hash') return notReproduced(method, 'does not use a ring', HASH_HINT);
  if (method.name !== 'hash') return notHashed(method, 'does not hash keys', HASH_HINT);
  if (method.parameters[1] === 'consistent') return undefined;
  return notReproduced(method, 'lacks "consistent", so nginx does not use a ring', HASH_HINT);
}

/** A comment, a quoted string, punctuation, or a word, which may contain `${variable}`. */
const TOKEN = /#.*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[;{}]|(?:\$\{\w+\}|\\.|[^\s;{}])+/g;

/** Splits the text into directives. A pasted `server` line may lack its semicolon. */
function directivesOf(lines: readonly WrittenLine[], fail: Fail): Directive[] {
  const directives: Directive[] = [];
  let parent: Directive | undefined;
  let words: string[] = [];
  let where = '';

  const finish = (): void => {
    const [name, ...parameters] = words;
    if (name !== undefined) {
      directives.push({ where, text: words.join(' '), name: name.toLowerCase(), parameters, parent });
    }
    words = [];
  };

  const finishUnterminated = (): void => {
    if (words.length > 0 && words[0]!.toLowerCase() !== 'server') throw foreignLine(fail, where);
    finish();
  };

  for (const line of lines) {
    if (isServerLine(line.text)) finishUnterminated();
    for (const [token] of line.text.matchAll(TOKEN)) {
      if (token === ';') {
        finish();
      } else if (token === '{') {
        finish();
        parent = directives.at(-1);
      } else if (token === '}') {
        finish();
        parent = parent?.parent;
      } else if (!token.startsWith('#')) {
        if (words.length === 0) where = line.where;
        words.push(token.replace(/^(["'])(.*)\1$/, '$2'));
      }
    }
  }

  finishUnterminated();
  return directives;
}
