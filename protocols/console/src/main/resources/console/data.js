/** @fileoverview Shows users' bytes in a page. An escape is highlighted, so that a NUL byte differs from the text `\x00`. */
import {pieces} from './bytes.js';
import {html} from './view.js';

/** @param {string} bytes @param {boolean=} keepsLines @return {!Array<*>} */
export function marked(bytes, keepsLines = false) {
  return pieces(bytes, keepsLines).map((piece, i) => i % 2 === 0 ? piece : html`<span class="escape" title="Bytes in hexadecimal">${piece}</span>`);
}

/** @param {string} bytes @param {number} count of those that are shown @return {!Array<*>} */
export function markedBeginning(bytes, count) {
  return [...marked(bytes.slice(0, count)), bytes.length > count ? '…' : ''];
}
