/** @fileoverview Changes a key, but only if it is still as the page shows it. */
import {ApiError, call} from './api.js';
import {beginning, field, fromHex, fromText, isText, toHex, toText} from './bytes.js';
import {ask, Field} from './dialog.js';

/**
 * A key as the page shows it. A new one has the revision 0.
 * @typedef {{database: number, key: string, type: string, revision: number, mayWrite: boolean, reload: function()}}
 */
export let Target;

/** @const {!Object<string, !Array<string>>} the parts of an element of each type */
const PARTS = {'string': ['value'], 'hash': ['field', 'value'], 'list': ['value'], 'set': ['member'], 'zset': ['member', 'score'],
  'stream': ['field', 'value']};

/** @const {!Object<string, number>} */
const UNIT_SECONDS = {'': 1, 's': 1, 'm': 60, 'h': 3600, 'd': 86400};
const TTL_LABEL = 'TTL in seconds, or like 30m, 12h, 7d. Empty: never expires';

/** @param {string} typed @return {string} as the API takes it */
function ttlOf(typed) {
  if (!typed.trim()) return 'none';
  const parts = typed.trim().match(/^0*([1-9][0-9]{0,12}) ?([smhd]?)$/);
  if (!parts) throw new Error('Enter a positive whole number with an optional unit, such as 90, 30m, 12h or 7d.');
  return `${Number(parts[1]) * UNIT_SECONDS[parts[2]]}s`;
}

/** @param {!Target} target @param {string} method @param {!Object=} body @return {!Promise<void>} */
async function write({database, key, revision, reload}, method, body) {
  try {
    await call(method, '/v1/keys/contents', {query: {'database': database, 'key': key}, body,
      headers: revision === 0 ? {'If-None-Match': '*'} : {'If-Match': `"${revision}"`}});
  } catch (failed) {
    if (!(failed instanceof ApiError && failed.status === 412)) throw failed;
    if (revision === 0) throw new Error('This key already exists. Nothing was changed.');
    reload();
    throw new Error('Another client has changed this key since you opened it. Nothing was changed. Cancel to see its new contents.');
  }
  reload();
}

/** @param {!Object} element @return {!Object} the fields of a request that name it */
function nameOf(element) {
  const names = ['index', 'id', 'field', 'field_b64', 'member', 'member_b64'];
  return Object.fromEntries(Object.entries(element).filter(([name]) => names.includes(name) && !(name === 'index' && 'score' in element)));
}

/**
 * @param {!Target} target
 * @param {?Object} element null to add one
 * @param {string=} ttl of a new key
 */
export function editElement(target, element, ttl) {
  const names = element ? PARTS[target.type].slice(-1) : PARTS[target.type];
  const before = element ? field(element, names[0]) : '';
  const isHex = !isText(before);
  const /** !Array<!Field> */ fields = names.map(name => ({name, label: name[0].toUpperCase() + name.slice(1) + (isHex ? ', in hexadecimal digits' : ''),
    kind: name === 'value' ? 'lines' : 'text', value: isHex ? toHex(before) : toText(before)}));
  ask({title: `${element ? 'Edit' : target.revision === 0 ? 'Create' : 'Add to'} ${beginning(target.key, 200)}`, verb: 'Save', fields,
    perform: async values => write(target, 'POST', {'type': target.type, 'ttl': ttl, ...nameOf(element ?? {}),
      ...Object.fromEntries(names.map(name => [name + '_b64', btoa(isHex ? fromHex(values[name]) : fromText(values[name]))]))})});
}

/** @param {!Target} target @param {!Object} element @param {string} label */
export function removeElement(target, element, label) {
  ask({title: `Remove ${label}?`, text: 'This cannot be undone.', verb: 'Remove', isDangerous: true,
    perform: () => write(target, 'POST', {'type': target.type, ...nameOf(element), 'remove': true})});
}

/** @param {!Target} target @param {(number|undefined)} expires */
export function editTtl(target, expires) {
  const value = expires ? String(Math.max(1, Math.ceil((expires - Date.now()) / 1000))) : '';
  ask({title: `TTL of ${beginning(target.key, 200)}`, verb: 'Save', fields: [{name: 'ttl', label: TTL_LABEL, kind: 'text', value}],
    perform: async values => write(target, 'POST', {'ttl': ttlOf(values['ttl'])})});
}

/** @param {!Target} target @param {function()} done */
export function deleteKey(target, done) {
  ask({title: `Delete ${beginning(target.key, 200)}?`, text: 'The key is deleted on all nodes. This cannot be undone.', verb: 'Delete', isDangerous: true,
    perform: () => write(target, 'DELETE').then(done)});
}

/** @param {number} database @param {string} prefix @param {function(string)} done gets the key */
export function createKey(database, prefix, done) {
  ask({title: `New key in database ${database}`, verb: 'Next',
    fields: [{name: 'key', label: 'Key', kind: 'text', value: toText(prefix)}, {name: 'type', label: 'Type', kind: 'choice', choices: Object.keys(PARTS)},
      {name: 'ttl', label: TTL_LABEL, kind: 'text'}],
    perform: async values => {
      const key = fromText(values['key']);
      if (!key) throw new Error('The key is empty.');
      const ttl = ttlOf(values['ttl']);
      // After this dialog has closed.
      setTimeout(() => editElement({database, key, type: values['type'], revision: 0, mayWrite: true, reload: () => done(key)}, null, ttl));
    }});
}
