/** @fileoverview Keys and values are any bytes. The console holds them in strings with one character for each byte. */

/** One character of valid UTF-8 (RFC 3629 §4), or else one byte. */
const CHARACTER = new RegExp(['[\\xc2-\\xdf][\\x80-\\xbf]', '\\xe0[\\xa0-\\xbf][\\x80-\\xbf]', '\\xed[\\x80-\\x9f][\\x80-\\xbf]',
  '[\\xe1-\\xec\\xee\\xef][\\x80-\\xbf]{2}', '\\xf0[\\x90-\\xbf][\\x80-\\xbf]{2}', '[\\xf1-\\xf3][\\x80-\\xbf]{3}',
  '\\xf4[\\x80-\\x8f][\\x80-\\xbf]{2}', '[^ -~]'].join('|'), 'g');
/** Control characters, and those that are invisible or change the direction of writing. */
const HIDDEN = new RegExp('[\\0-\\x1f\\x7f-\\x9f\\xad\\u061c\\u200b\\u200e\\u200f\\u2028-\\u202e\\u2060-\\u2069\\ufeff]');
const DECODER = new TextDecoder('utf-8', {ignoreBOM: true});

/** @param {string} text @return {string} */
export function fromText(text) {
  return Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(Number(byte))).join('');
}

/** @param {string} bytes @return {string} */
export function toText(bytes) {
  return DECODER.decode(new Uint8Array(bytes.split('').map(byte => byte.charCodeAt(0))));
}

/**
 * Returns a field of the API, which is text, or base64 under another name.
 * @param {!Object} object
 * @param {string} name
 * @return {string}
 */
export function field(object, name) {
  return name + '_b64' in object ? atob(object[name + '_b64']) : fromText(object[name] ?? '');
}

/** @param {string} bytes @param {string} before each pair of digits @return {string} */
function digits(bytes, before) {
  return bytes.split('').map(byte => before + byte.charCodeAt(0).toString(16).padStart(2, '0')).join('');
}

/** @param {string} part a match of [CHARACTER] @param {boolean} keepsLines @return {boolean} */
function isEscaped(part, keepsLines) {
  return !(keepsLines && (part === '\n' || part === '\t')) && (part.length === 1 || HIDDEN.test(toText(part)));
}

/**
 * Returns what [show] does, in pieces. Those at odd indexes are the escapes.
 * @param {string} bytes
 * @param {boolean} keepsLines
 * @return {!Array<string>}
 */
export function pieces(bytes, keepsLines) {
  // The text itself has no NUL, because that is escaped.
  return bytes.replace(CHARACTER, part => isEscaped(part, keepsLines) ? `\0${digits(part, '\\x')}\0` : toText(part))
    .replace(/\0\0/g, '').split('\0');
}

/**
 * Returns the bytes as text. Invalid bytes and invisible characters are escaped, as in `\x00`.
 * @param {string} bytes
 * @param {boolean=} keepsLines
 * @return {string}
 */
export function show(bytes, keepsLines = false) {
  return pieces(bytes, keepsLines).join('');
}

/** @param {string} bytes @param {number} count of those that are shown @return {string} */
export function beginning(bytes, count) {
  return show(bytes.slice(0, count)) + (bytes.length > count ? '…' : '');
}

/** @param {string} bytes @return {boolean} whether they have lines, and each ends with CRLF */
export function hasCrlf(bytes) {
  return bytes.includes('\r\n') && !/[\r\n]/.test(bytes.replace(/\r\n/g, ''));
}

/** @param {string} bytes @return {boolean} whether a text field shows them, and changes at most each CRLF to LF */
export function isText(bytes) {
  return pieces(hasCrlf(bytes) ? bytes.replace(/\r/g, '') : bytes, true).length === 1;
}

/** @param {string} bytes @return {string} */
export function toHex(bytes) {
  return digits(bytes, ' ').trim();
}

/** @param {string} text @return {string} */
export function fromHex(text) {
  const pairs = text.replace(/\s/g, '');
  if (/[^0-9a-f]/i.test(pairs) || pairs.length % 2 === 1) throw new Error('Write each byte as two hexadecimal digits.');
  return pairs.replace(/../g, pair => String.fromCharCode(parseInt(pair, 16)));
}

/** @param {string} bytes @param {number} offset of the first one @return {string} */
export function hexDump(bytes, offset) {
  return (bytes.match(/[^]{1,16}/g) ?? []).map((line, i) =>
    `${(offset + 16 * i).toString(16).padStart(8, '0')} ${digits(line, ' ').padEnd(48)}  ${line.replace(/[^ -~]/g, '.')}`).join('\n');
}

/**
 * Indents JSON without parsing its numbers, which would lose digits.
 * @param {string} bytes
 * @return {?string} bytes; null unless they are an object or an array
 */
export function indentedJson(bytes) {
  try {
    if (typeof JSON.parse(bytes) !== 'object') return null;
  } catch (malformed) {
    return null;
  }
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  return bytes.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if ('{[,'.includes(token) && token.length === 1) return token + line();
    if (token === '}' || token === ']') return line() + token;
    return token === ':' ? ': ' : token.trim();
  });
}

/** @param {string} bytes @return {string} for a URL */
export function encode(bytes) {
  return bytes.replace(/[^\w.~/:-]/g, byte => digits(byte, '%'));
}

/** @param {string} text from [encode] @return {string} */
export function decode(text) {
  return text.replace(/%([0-9a-f]{2})/gi, (_, pair) => String.fromCharCode(parseInt(pair, 16)));
}
