/** Reads a history in NDJSON, JSON or EDN, line by line. `dsys check` and the site's checker both use it. */
import { parseEvent } from '@dsys/check';
import { ednToJson, isEdn, type ParseEdn } from './edn.ts';
import { EventSplitter } from './event-splitter.ts';
import {
  type FileEvent,
  isIndependent,
  type Orders,
  possibleOrders,
  withIndependentKeys,
  withoutNemesis,
} from './jepsen.ts';

/** Matches the first line of EDN, of a JSON array and of pretty-printed JSON, but no line of NDJSON. */
const DOCUMENT_START = /^\s*(?:[[(;#]|\{\s*(?::|$))/;

export interface HistoryReaderOptions {
  readonly parseEdn: ParseEdn;
  /** Whether values are the pairs of `jepsen.independent`, or undefined to detect it. */
  readonly independent?: boolean | undefined;
  /** The end of an error message: how the user declares that a history has no such pairs. */
  readonly remedyWithoutPairs: string;
  /** Receives each event's JSON, and returns the text to parse. */
  readonly prepare?: (json: string) => string;
}

export interface ReadHistory extends Orders {
  /** Whether the keys were taken from the values. */
  readonly isIndependent: boolean;
  readonly nemesisEvents: number;
}

/** Its methods throw `HistoryError` with a line number. */
export class HistoryReader {
  private readonly options: HistoryReaderOptions;
  private readonly events: FileEvent[] = [];
  private readonly splitter: EventSplitter;
  private isDocument: boolean | undefined;

  constructor(options: HistoryReaderOptions) {
    this.options = options;
    this.splitter = new EventSplitter((text, line) =>
      this.addJson(isEdn(text) ? ednToJson(text, line, options.parseEdn) : text, line),
    );
  }

  /** Adds a line that is not blank. Lines are numbered from 1. */
  add(given: string, line: number): void {
    // Files that were joined have a byte order mark on later lines too.
    const text = given.replace(/^\uFEFF/, '');
    this.isDocument ??= DOCUMENT_START.test(text);
    if (this.isDocument) {
      this.splitter.add(text, line);
    } else {
      this.addJson(text, line);
    }
  }

  /** Returns the clients' events. */
  end(): ReadHistory {
    this.splitter.end();

    const isDocument = this.isDocument === true;
    const clients = withoutNemesis(this.events);
    const hasPairs = this.options.independent ?? isIndependent(clients, isDocument);
    const history = hasPairs ? withIndependentKeys(clients, this.options.remedyWithoutPairs) : clients;
    return {
      ...(isDocument ? possibleOrders(history) : { listed: history }),
      isIndependent: hasPairs,
      nemesisEvents: this.events.length - clients.length,
    };
  }

  private addJson(json: string, line: number): void {
    this.events.push(Object.assign(parseEvent(this.options.prepare?.(json) ?? json, line), { line }));
  }
}
