/**
 * Splits an EDN or JSON document into its events, which may span lines and may be enclosed in a vector. Each event is
 * then parsed separately, so that an error names the event's line and the document is never in memory as a whole.
 */
import { HistoryError } from '@dsys/check';
import { MAX_DEPTH } from './edn.ts';

/** Between events: a comment, an EDN tag such as `#jepsen.history.Op`, the discard marker, or any other character. */
const OUTER_TOKEN = /;.*|#[a-z:][^\s,{[(]*|#_|[^\s,]/gi;
/** Within an event: an escape or EDN character literal, a quote, the start of a comment or tag, or a bracket. */
const INNER_TOKEN = /\\.|[";[\](){}]|(?<!#)#(?!#)/g;
const MAX_EVENT_CHARACTERS = 256 * 2 ** 20;

export class EventSplitter {
  readonly #onEvent: (text: string, line: number) => void;
  #vectorLine: number | null = null;
  #event: { readonly line: number; text: string; depth: number; isInString: boolean } | null = null;
  /** Number of EDN tags since the last bracket or quote. Each nests the value that follows it. */
  #tags = 0;
  #discardsNext = false;

  constructor(onEvent: (text: string, line: number) => void) {
    this.#onEvent = onEvent;
  }

  add(text: string, line: number): void {
    let at = 0;
    while (at < text.length) at = this.#event === null ? this.#seekEvent(text, at, line) : this.#readEvent(text, at);
    if (this.#event === null) return;
    this.#event.text += '\n';
    if (this.#event.text.length > MAX_EVENT_CHARACTERS) {
      throw new HistoryError('line', this.#event.line, 'an event of over 256 MiB starts here');
    }
  }

  end(): void {
    if (this.#event !== null) {
      throw new HistoryError(
        'line',
        this.#event.line,
        `this event is never closed: ${this.#event.text.slice(0, 60).trim()}`,
      );
    }
    if (this.#vectorLine !== null) {
      throw new HistoryError(
        'line',
        this.#vectorLine,
        'this list of events is never closed; the file may be truncated',
      );
    }
  }

  /** Consumes one token between events, and returns the next offset. */
  #seekEvent(text: string, at: number, line: number): number {
    OUTER_TOKEN.lastIndex = at;
    const match = OUTER_TOKEN.exec(text);
    if (match === null) return text.length;

    const [token] = match;
    if (token === '{') {
      this.#event = { line, text: '', depth: 0, isInString: false };
      return match.index;
    }

    const isCommentOrTag = /^;|^#./.test(token);
    if (token === '#_') {
      this.#discardsNext = true;
    } else if ('[('.includes(token) && this.#vectorLine === null) {
      this.#vectorLine = line;
    } else if ('])'.includes(token) && this.#vectorLine !== null) {
      this.#vectorLine = null;
    } else if (!isCommentOrTag) {
      const found = text.slice(match.index, match.index + 60);
      throw new HistoryError('line', line, `an event must be an EDN map or a JSON object, but found: ${found}`);
    }

    return match.index + token.length;
  }

  /** Consumes text up to the end of the event or the line, and returns the next offset. */
  #readEvent(text: string, at: number): number {
    const event = this.#event!;
    INNER_TOKEN.lastIndex = at;
    do {
      const token = INNER_TOKEN.exec(text)?.[0];
      if (token === undefined || (token === ';' && !event.isInString)) {
        event.text += text.slice(at);
        return text.length;
      }

      if (token === '"') {
        event.isInString = !event.isInString;
      } else if (!event.isInString && '[({'.includes(token)) {
        event.depth++;
      } else if (!event.isInString && '])}'.includes(token)) {
        event.depth--;
      }

      this.#tags = token === '#' && !event.isInString ? this.#tags + 1 : 0;

      // A parser allocates for each level. The event itself is one more.
      if (event.depth + this.#tags > MAX_DEPTH + 1) {
        throw new HistoryError('line', event.line, `a value is nested deeper than ${MAX_DEPTH} levels`);
      }
    } while (event.depth > 0);

    const end = INNER_TOKEN.lastIndex;
    if (!this.#discardsNext) this.#onEvent(event.text + text.slice(at, end), event.line);
    this.#event = null;
    this.#discardsNext = false;
    return end;
  }
}
