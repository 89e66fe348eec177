/** @fileoverview Reads a key, or one of its elements, a page at a time. */
import {call, hasStatus} from './api.js';

/** @typedef {{pending: number, consumers: number, lag: ?number, last_delivered_id: string}} */
let Group;

/**
 * @typedef {{type: string, revision: number, expires: (number|undefined), length: number, next: (string|undefined),
 *     elements: (!Array<!Object>|undefined), groups: (!Array<!Group>|undefined)}}
 */
export let Page;

/**
 * @param {{database: number, key: string}} target
 * @param {{element: (string|undefined), cursor: (string|undefined), limit: (number|undefined)}} part
 * @return {!Promise<?Page>} null if the key or the element does not exist
 */
export async function readPage(target, {element, cursor, limit}) {
  try {
    return await call('GET', '/v1/keys/contents',
      {query: {'database': target.database, 'key': target.key, 'element': element, 'cursor': cursor, 'limit': limit}});
  } catch (failed) {
    if (hasStatus(failed, 404)) return null;
    // Some elements of the page may be much larger than the others.
    if (!limit && (hasStatus(failed, 413) || hasStatus(failed, 503))) return readPage(target, {element, cursor, limit: 1});
    throw failed;
  }
}
