/** The headers that the proxy forwards. Node.js and undici represent each byte of a value as one Latin-1 character. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

const HOP_BY_HOP = [
  'connection',
  'expect',
  'keep-alive',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
];

/** A browser can send its own `X-Forwarded-For`, so a backend may trust only the last address. */
export function requestHeaders({ headers, socket }: IncomingMessage): IncomingHttpHeaders {
  const forwarded = endToEnd(headers);
  const addresses = [forwarded['x-forwarded-for'], socket.remoteAddress ?? 'unknown'];
  return { ...forwarded, 'x-forwarded-for': addresses.filter(Boolean).join(', ') };
}

/**
 * Puts `Content-Length` last. Node.js re-encodes a `Content-Disposition` that follows it, and then rejects or corrupts a
 * file name in UTF-8 (`processHeader` in `lib/_http_outgoing.js`).
 */
export function responseHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const { 'content-length': length, ...others } = endToEnd(headers);
  return length === undefined ? others : { ...others, 'content-length': length };
}

/** Removes the hop-by-hop headers, which apply to only one connection. */
function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const removed = [
    ...HOP_BY_HOP,
    ...String(headers.connection ?? '')
      .toLowerCase()
      .split(/\s*,\s*/),
  ];
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !removed.includes(name)));
}

/** Encodes the first line and the headers of a request or response. */
export function headOf(firstLine: string, headers: IncomingHttpHeaders): Buffer {
  const lines = Object.entries(headers).flatMap(([name, values = []]) =>
    [values].flat().map((value) => `${name}: ${value}`),
  );
  return Buffer.from([firstLine, ...lines, '', ''].join('\r\n'), 'latin1');
}
