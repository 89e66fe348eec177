/** @fileoverview Shows one key of any type, a page at a time. */
import {ApiError, call} from './api.js';
import {field, hexDump, indentedJson, isText, show} from './bytes.js';
import {submitted} from './dialog.js';
import {deleteKey, editElement, editTtl, removeElement, Target} from './edits.js';
import {count, counted, duration, size} from './format.js';
import {html, Problem, Table, useLoaded, useState} from './view.js';

/** @typedef {{pending: number, consumers: number, lag: ?number, last_delivered_id: string}} */
let Group;

/**
 * @typedef {{type: string, revision: number, expires: (number|undefined), length: number, next: (string|undefined),
 *     elements: (!Array<!Object>|undefined), groups: (!Array<!Group>|undefined)}}
 */
let Page;

/** @const {!Object<string, !Array<string>>} */
const COLUMNS = {'hash': ['field', 'value'], 'list': ['index', 'value'], 'set': ['member'], 'zset': ['member', 'score'], 'stream': ['id', 'fields']};
const CELL_BYTES_MAX = 500;

/** @param {{page: !Page, offset: number, target: !Target}} props @return {*} */
function StringValue({page, offset, target}) {
  const bytes = field(page, 'value');
  const json = indentedJson(bytes);
  const chosen = useState('');
  // A page may begin and end within a character.
  const form = chosen.value || (json ? 'JSON' : isText(bytes.length < page.length ? bytes.replace(/^[\x80-\xff]+|[\x80-\xff]+$/g, '') : bytes) ? 'Text' : 'Hex');
  return html`
    <div class="row">
      ${['Text', 'JSON', 'Hex'].map(name => html`
        <button class="small" aria-pressed=${form === name} disabled=${name === 'JSON' && !json} onClick=${() => chosen.set(name)}>${name}</button>`)}
      ${target.mayWrite && html`<button class="small" disabled=${bytes.length < page.length} title="Values of up to 64 KiB can be edited here"
        onClick=${() => editElement(target, page)}>Edit</button>`}
    </div>
    <pre class=${form === 'Hex' ? 'hex' : ''} tabindex="0">${form === 'Hex' ? hexDump(bytes, offset) : form === 'JSON' && json || show(bytes, true)}</pre>`;
}

/** @param {!Object} element @param {string} name @return {string} */
function cellOf(element, name) {
  if (name === 'index') return String(element['index']);
  if (name === 'fields') return element['fields'].map(each => `${cellOf(each, 'field')} = ${cellOf(each, 'value')}`).join('\n');
  const bytes = field(element, name);
  const length = element[name + '_bytes'] ?? bytes.length;
  return show(bytes.slice(0, CELL_BYTES_MAX)) + (length > Math.min(bytes.length, CELL_BYTES_MAX) ? `… (${size(length)})` : '');
}

/** @param {{page: !Page, target: !Target}} props @return {*} */
function Elements({page, target}) {
  const names = COLUMNS[page.type];
  const buttons = (/** !Object */ element) => target.mayWrite && html`<div class="row">
    ${page.type !== 'set' && page.type !== 'stream' && html`
      <button disabled=${Object.keys(element).some(name => name.endsWith('_bytes'))} onClick=${() => editElement(target, element)}>Edit</button>`}
    <button class="danger" disabled=${'field_bytes' in element || 'member_bytes' in element}
      onClick=${() => removeElement(target, element, cellOf(element, names[0]))}>Remove</button></div>`;
  return html`
    <${Table} columns=${[...names.map(name => (name === 'index' || name === 'score' ? '#' : '$') + name), '']} empty="There are no elements on this page."
      rows=${(page.elements ?? []).map(element => [...names.map(name => cellOf(element, name)), buttons(element)])} />
    ${page.groups && html`<h3>Consumer groups</h3>
      <${Table} columns=${['$name', '#consumers', '#pending', '#lag', '#last delivered']} empty="The stream has no groups." rows=${page.groups.map(group =>
        [cellOf(group, 'name'), count(group.consumers), count(group.pending), group.lag === null ? 'unknown' : count(group.lag), group.last_delivered_id])} />`}`;
}

/**
 * @param {number} database
 * @param {string} key
 * @param {string} cursor
 * @param {number=} limit
 * @return {!Promise<(!Page|boolean)>} false for an absent key
 */
async function load(database, key, cursor, limit) {
  try {
    return await call('GET', '/v1/keys/contents', {query: {'database': database, 'key': key, 'cursor': cursor, 'limit': limit}});
  } catch (failed) {
    const status = failed instanceof ApiError ? failed.status : 0;
    if (status === 404) return false;
    // Some elements of the page may be much larger than the others.
    if (!limit && (status === 413 || status === 503)) return load(database, key, cursor, 1);
    throw failed;
  }
}

/** @param {{database: number, name: string, mayWrite: boolean, onChange: function()}} props @return {*} */
export function Contents({database, name, mayWrite, onChange}) {
  const cursors = useState(['0']);
  const cursor = cursors.value[cursors.value.length - 1];
  // The old page stays until the new one is there, and so does the keyboard's focus.
  const loaded = useLoaded(async () => ({cursor, page: await load(database, name, cursor)}), []);
  const turnTo = (/** !Array<string> */ next) => {
    cursors.set(next);
    loaded.reload();
  };
  const page = /** @type {?Page} */ (loaded.value?.page || null);
  const title = html`<h2 class="data">${show(name)}</h2>`;
  if (!page) return html`<section>${title}<${Problem} text=${loaded.error} />${loaded.value?.page === false && html`<p>This key does not exist.</p>`}</section>`;

  const isString = page.type === 'string';
  const target = {database, key: name, type: page.type, revision: page.revision, mayWrite, reload: loaded.reload};
  const facts = [isString ? size(page.length) : counted(page.length, 'element'), `revision ${page.revision}`,
    page.expires ? `expires in ${duration(Math.max(0, page.expires - Date.now()))}` : 'no TTL'];
  return html`
    <section aria-label="Contents">
      ${title}
      <div class="row spread">
        <span class="quiet"><span class="tag">${page.type}</span> ${facts.filter(Boolean).join(' · ')}</span>
        <span class="row">
          <button class="small" onClick=${loaded.reload}>Reload</button>
          ${mayWrite && !isString && html`<button class="small" onClick=${() => editElement(target, null)}>Add</button>`}
          ${mayWrite && html`<button class="small" onClick=${() => editTtl(target, page.expires)}>Set TTL</button>`}
          ${mayWrite && html`<button class="small danger" onClick=${() => deleteKey(target, onChange)}>Delete</button>`}
        </span>
      </div>
      <${Problem} text=${loaded.error} />
      ${isString ? html`<${StringValue} page=${page} offset=${Number(loaded.value.cursor)} target=${target} />` : html`<${Elements} page=${page} target=${target} />`}
      ${(page.next || cursors.value.length > 1) && html`
        <form class="row pages" onSubmit=${event => turnTo([...cursors.value, submitted(event)['position']])}>
          <button type="button" class="small" disabled=${cursors.value.length === 1} onClick=${() => turnTo(cursors.value.slice(0, -1))}>Back</button>
          <button type="button" class="small" disabled=${!page.next} onClick=${() => page.next !== cursor && turnTo([...cursors.value, page.next ?? ''])}>Next</button>
          ${page.type !== 'hash' && page.type !== 'set' && html`
            <label>from ${isString ? 'byte' : page.type === 'stream' ? 'ID' : 'position'}${' '}
              <input name="position" size="14" required pattern=${page.type === 'stream' ? '[0-9]+(-[0-9]+)?' : '[0-9]{1,10}'} defaultValue=${cursor} /></label>
            <button class="small">Go</button>`}
        </form>`}
    </section>`;
}
