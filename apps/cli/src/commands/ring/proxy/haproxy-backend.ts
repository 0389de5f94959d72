/** Parses a HAProxy configuration into its one backend: the servers, and the settings that apply to them. */
import type { Fail, WrittenLine } from '../lines.ts';
import { about, foreignLine, secondGroup } from './errors.ts';

/** A line without its comment. `text` has single spaces between the words. */
export interface Statement extends WrittenLine {
  readonly words: readonly string[];
}

export interface HaproxyServer {
  readonly where: string;
  /** The node's ID: the server's number if it has one, or else its name. */
  readonly id: string;
  /** The value of its `id` setting. */
  readonly number: number | undefined;
  readonly weight: number;
  readonly hashKey: string;
  /** Whether it gets keys. A backup server, a disabled server and a server of weight 0 do not. */
  readonly isActive: boolean;
}

export interface Backend {
  /** The `backend` or `listen` line, unless the text has only the lines after it. */
  readonly header: Statement | undefined;
  readonly hasDefaults: boolean;
  /** The inherited statements, followed by its own. */
  readonly statements: readonly Statement[];
  readonly servers: readonly HaproxyServer[];
}

interface Section {
  readonly header: Statement | undefined;
  readonly defaults: Section | undefined;
  readonly statements: Statement[];
}

const SECTION =
  /^(?:global|defaults|frontend|backend|listen|userlist|peers|mailers|resolvers|cache|ring|program|http-errors|fcgi-app|log-forward|log-profile|crt-store|traces|acme|healthcheck)$/;
/** The keywords that are accepted outside a section, where any other line is probably a node in another syntax. */
const KEYWORD = /^(?:server|default-server|balance|hash-|mode|option|timeout|http-|tcp-|retr|cookie|stick|use-server)/;

/** Other lists may have a node called "server", with its weight and zone, or the header "Server name,Serial no.". */
export const isServerLine = (text: string): boolean =>
  /^server\s+(?!name,)[^\s;]+\s+[^\s;]*[.:@]/i.test(text) || /^server-template\s+\S+\s+\d/.test(text);

export function backendOf(lines: readonly WrittenLine[], fail: Fail): Backend {
  const [backend, second] = sectionsOf(lines.map(statementOf), fail).filter(
    ({ header, statements }) =>
      (header === undefined || /^(?:backend|listen) /.test(header.text)) &&
      statements.some(({ words }) => /^server(?:-template)?$/.test(words[0]!)),
  );
  if (second !== undefined) throw secondGroup(fail, second.header!.where);

  let statements: Statement[] = [];
  for (let section = backend; section !== undefined; section = section.defaults) {
    statements = [...section.statements, ...statements];
  }

  const hasDefaults = backend?.defaults !== undefined;
  return { header: backend?.header, hasDefaults, statements, servers: serversOf(statements, fail) };
}

function statementOf({ where, text }: WrittenLine): Statement {
  const tokens = text.match(/#.*|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s#])+/g) ?? [];
  const words = tokens
    .filter((token) => !token.startsWith('#'))
    .map((token, i) => (i === 0 ? token.toLowerCase() : token.replace(/^(["'])(.*)\1$/, '$2')));
  return { where, text: words.join(' '), words };
}

/** A section inherits from the `defaults` section that it names. A proxy that names none inherits from the latest. */
function sectionsOf(statements: readonly Statement[], fail: Fail): Section[] {
  const sections: Section[] = [{ header: undefined, defaults: undefined, statements: [] }];
  const allDefaults: Section[] = [];
  for (const statement of statements) {
    const [keyword = '', ...rest] = statement.words;
    if (keyword === '.if') {
      throw fail(about(statement, 'makes a part of the file conditional'), 'Keep only the lines that apply.');
    }

    if (!SECTION.test(keyword)) {
      if (sections.length === 1 && !KEYWORD.test(keyword)) throw foreignLine(fail, statement.where);
      sections.at(-1)!.statements.push(statement);
      continue;
    }

    const from = rest.at(-2) === 'from' ? rest.at(-1) : undefined;
    const named = from === undefined ? undefined : allDefaults.findLast(({ header }) => header!.words[1] === from);
    if (from !== undefined && named === undefined) {
      throw fail(about(statement, 'inherits from a section that is missing'), `Include "defaults ${from}" before it.`);
    }

    const defaults = named ?? (keyword === 'defaults' ? undefined : allDefaults.at(-1));
    const section: Section = { header: statement, defaults, statements: [] };
    sections.push(section);
    if (keyword === 'defaults') allDefaults.push(section);
  }
  return sections;
}

interface ServerOptions {
  number?: number;
  weight: number;
  hashKey: string;
  isBackup: boolean;
  isDisabled: boolean;
}

/** Each `default-server` adds to the earlier ones, and applies only to the servers after it. */
function serversOf(statements: readonly Statement[], fail: Fail): HaproxyServer[] {
  const servers: HaproxyServer[] = [];
  let defaults: ServerOptions = { weight: 1, hashKey: 'id', isBackup: false, isDisabled: false };
  for (const statement of statements) {
    const { where, words } = statement;
    if (words[0] === 'server-template') {
      throw fail(about(statement, 'takes its servers from DNS'), 'Write a server line for each server that is in use.');
    }
    if (words[0] === 'default-server') defaults = withOptions(defaults, statement, words.slice(1), fail);
    if (words[0] !== 'server') continue;
    if (words.length < 3) throw foreignLine(fail, where);
    const { number, weight, hashKey, isBackup, isDisabled } = withOptions(defaults, statement, words.slice(3), fail);
    const isActive = weight > 0 && !isBackup && !isDisabled;
    servers.push({ where, id: String(number ?? words[1]), number, weight, hashKey, isActive });
  }
  return servers;
}

/** Options whose value is free text, which could be mistaken for an option: `cookie backup`. */
const TAKES_TEXT = /^(?:cookie|track|resolvers|guid|namespace|agent-send|verifyhost|check-sni)$/;

function withOptions(base: ServerOptions, statement: Statement, words: readonly string[], fail: Fail): ServerOptions {
  const options = { ...base };

  const integer = (option: string, value = ''): number => {
    if (/^\d{1,10}$/.test(value)) return Number(value);
    throw fail(
      `${statement.where}: ${option} must be an integer, got "${value}"`,
      'Replace a variable with its value.',
    );
  };

  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    if (word === 'weight') {
      options.weight = integer(word, words[++i]);
    } else if (word === 'id') {
      options.number = integer(word, words[++i]);
    } else if (word === 'hash-key') {
      options.hashKey = words[++i] ?? '';
    } else if (word === 'backup' || word === 'no-backup') {
      options.isBackup = word === 'backup';
    } else if (word === 'disabled' || word === 'enabled') {
      options.isDisabled = word === 'disabled';
    } else if (word === 'name' || word === 'from') {
      throw fail(about(statement, `uses "${word}", which is not supported`), 'Write the options on each server line.');
    } else if (TAKES_TEXT.test(word)) {
      i++;
    }
  }

  return options;
}
