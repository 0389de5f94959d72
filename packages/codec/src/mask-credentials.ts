/**
 * Masks the credentials in addresses, for everything that is logged or reported:
 *
 *     redis://app:password@cache:6379/0?password=x#token=y   becomes   redis://***@cache:6379/0?***
 *     wss://hub/rooms/v2/7Hq3xTOKEN/events                   becomes   wss://hub/rooms/v2/***
 *
 * `URL` cannot do this, because the address that causes an error is often malformed, or has no scheme. Every pattern runs
 * in linear time, because an error's text can be long.
 */

const MASK = '***';

/** A host and an optional port, up to the path, query or fragment. A later `@` does not end a password. */
const HOST_WITHOUT_USER_INFO = /^(?:(?:\[[^\]]*\]|[^:/?#@]+)(?::\d+)?[/?#]|\/)/;
/** The start of a query, a fragment, or the settings of a connection string such as `host:6379,password=x`. */
const PARAMETERS = /[?#]|[,;](?=\w+=)/;
/** A parameter that selects a database or names a user, and so tells two addresses apart. Any other may be a secret. */
const PUBLIC_PARAMETER = /^(?:db|database|family|protocol|user|username|mail|email)=[^=#]*$/;
/** The host and the path of a URL that does not name a file. Quotes and punctuation after the path belong to the text. */
const HOST_AND_PATH = /(?<!file|unix)(:\/\/[^\s"?#/]+)(\/[^\s"?#,;]*[\w=*/])/g;
/** A path from its first segment that is not a short lowercase name, such as `rooms`, `v2` or `0`, and so may be a token. */
const PRIVATE_SEGMENTS = /\/(?![a-z@._-]{0,15}\d{0,3}(?:\/|$)).*/;
/** A word such as `twemproxy(md5,tag={})`, which only resembles a connection string. */
const DIALECT_NAME = /^(?:twem|ha)proxy\(/;
/** A URL up to a colon that no port follows. Its password may continue after a space. */
const UNFINISHED_PASSWORD = /^[^:/?#@[]*:(?!\d*(?:[/?#]|\W*$))[^@]*$/;

/**
 * Returns an address without its user information, parameters and fragment, and without any token in its path. One that
 * has none of those is unchanged.
 *
 * @internal
 */
export function maskAddress(address: string): string {
  return maskUserInfoAndParameters(address).replace(
    HOST_AND_PATH,
    (_, host: string, path: string) => host + path.replace(PRIVATE_SEGMENTS, '/***'),
  );
}

function maskUserInfoAndParameters(address: string): string {
  const [scheme = ''] = /^[^@?#]*?:\/\//.exec(address) ?? [];
  const rest = address.slice(scheme.length);
  const at = HOST_WITHOUT_USER_INFO.test(rest) ? -1 : rest.lastIndexOf('@');
  const userInfo = rest.slice(0, Math.max(0, at));

  // Without a scheme or a password, `name@host` is a node's name or an e-mail address.
  if (userInfo === '' || (scheme === '' && !userInfo.includes(':'))) return scheme + maskParameters(rest, scheme);
  // Either the password contains the `?`, or a parameter contains the `@`, so no part is safe to show.
  if (PARAMETERS.test(userInfo)) return scheme + MASK;
  return scheme + MASK + maskParameters(rest.slice(at), scheme);
}

function maskParameters(text: string, scheme: string): string {
  const start = text.search(PARAMETERS) + 1;
  const parameters = text.slice(start);
  // Without a scheme, a name such as `worker#1` has no parameters.
  if (start === 0 || parameters === '' || (scheme === '' && !/\w=/.test(parameters))) return text;
  return parameters.split('&').every((each) => PUBLIC_PARAMETER.test(each)) ? text : text.slice(0, start) + MASK;
}

/**
 * Masks each address in a text, such as an error's message, and keeps the words between them.
 *
 * @internal
 */
export const maskAddressesIn = (text: string): string => text.replace(/.+/g, maskLine);

/**
 * Masks a wrong argument that an error will quote, and that may be an address. `mustBe` cannot do this itself, because
 * replicated commands throw its text, which must not change.
 *
 * @internal
 */
export const maskArgument = <T>(value: T): T => (typeof value === 'string' ? (maskAddressesIn(value) as T) : value);

/**
 * Masks an error's text after the error was thrown. `mustBe` cuts a value at 40 characters, which can remove the `@` that
 * marks a password, so a cut value with a colon is masked whole.
 *
 * @internal
 */
export const maskMessage = (text: string): string =>
  maskAddressesIn(text.replace(/, got "(?=[^"]{0,39}:)[^"]{40}"/g, ', got "***"'));

function maskLine(line: string): string {
  const words = line.split(' ');
  const lastWithAt = words.findLastIndex((word) => word.includes('@'));
  const masked: string[] = [];
  for (let i = 0; i < words.length; i++) {
    let address = words[i]!;
    if (i < lastWithAt && hasUnfinishedPassword(address)) {
      while (!words[i]!.includes('@')) address += ` ${words[++i]}`;
    }
    masked.push(DIALECT_NAME.test(address) ? address : maskAddress(address));
  }
  return masked.join(' ');
}

function hasUnfinishedPassword(word: string): boolean {
  const start = word.indexOf('://');
  return start >= 0 && !word.includes('@') && UNFINISHED_PASSWORD.test(word.slice(start + 3));
}

/**
 * Returns whether an address is the result of masking, and so cannot be dialed. A real password may contain `***` too.
 *
 * @internal
 */
export const isMaskedAddress = (address: string): boolean => address.includes(MASK) && maskAddress(address) === address;
