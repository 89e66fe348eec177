/** @fileoverview The page of the keys: a tree of one database, beside one key or the changes of a prefix. */
import {call, Session} from './api.js';
import {beginning, encode, field, fromText, show, toText} from './bytes.js';
import {Changes} from './changes.js';
import {Contents} from './contents.js';
import {submitted} from './dialog.js';
import {createKey} from './edits.js';
import {html, Problem, useLoaded, useState} from './view.js';

/** @typedef {{database: number, prefix: string, match: string, key: string}} what the address of the page chooses; `match` is a pattern, or empty */
let Place;

/** @typedef {{keys: !Array<{type: string}>, prefixes: !Array<!Object>, next: (string|undefined)}} */
let Page;

const DATABASES = 16;
/** A search stops after this many pages without a match, so that a forgotten tab does not scan a large database. */
const EMPTY_PAGES_MAX = 50;

/** @param {number} database @param {string} typed a Redis pattern, or a prefix if it has no wildcard @return {!Place} */
function placeOf(database, typed) {
  if (!/[*?[]/.test(typed)) return {database, prefix: typed, match: '', key: ''};
  const literal = typed.match(/^(?:\\[^]|[^*?[\\])*/)[0];
  return {database, prefix: literal.replace(/\\([^])/g, '$1'), match: typed, key: ''};
}

/** @param {!Place} place @param {string} prefix @param {(string|undefined)} cursor @return {!Promise<!Page>} */
async function loadPage({database, match}, prefix, cursor) {
  const query = {'database': database, 'prefix': prefix, 'limit': 100, ...(match ? {'match': match} : {'separators': ':/'})};
  for (let pages = 1; ; pages++) {
    const page = /** @type {!Page} */ (await call('GET', '/v1/keys', {query: {...query, 'cursor': cursor}}));
    if (!match || !page.next || page.keys.length > 0 || pages === EMPTY_PAGES_MAX) return page;
    cursor = page.next;
  }
}

/** @param {!Place} place @param {string} key the one to choose there; empty for none @return {string} */
function addressOf({database, prefix, match}, key) {
  return `#/keys?database=${database}&prefix=${encode(prefix)}` + (match ? '&match=' + encode(match) : '') + (key ? '&key=' + encode(key) : '');
}

/** @param {{place: !Place, prefix: string, label: string, round: number}} props @return {*} */
function Folder({place, prefix, label, round}) {
  const isOpen = useState(place.key.startsWith(prefix));
  return html`
    <li>
      <button class="folder" aria-expanded=${isOpen.value} onClick=${() => isOpen.set(!isOpen.value)}><span class="data">${show(label)}</span></button>
      ${isOpen.value && html`<ul class="tree"><${Entries} place=${place} prefix=${prefix} cut=${prefix.length} round=${round} /></ul>`}
    </li>`;
}

/**
 * One page of a folder, and the way to the next one.
 * @param {{place: !Place, prefix: string, cut: number, round: number, cursor: (string|undefined)}} props
 *     `cut` bytes of each name are left out, and another `round` loads the page again
 * @return {*}
 */
function Entries({place, prefix, cut, round, cursor}) {
  const loaded = useLoaded(() => loadPage(place, prefix, cursor), [place.database, prefix, cursor, round]);
  const showsMore = useState(false);
  const page = /** @type {?Page} */ (loaded.value);
  if (!page) return html`<li class=${loaded.error ? '' : 'quiet'}><${Problem} text=${loaded.error} />${!loaded.error && 'Loading…'}</li>`;
  return html`
    ${page.prefixes.map(each => field(each, 'prefix')).map(name => html`
      <${Folder} key=${name} place=${place} prefix=${name} label=${name.slice(cut)} round=${round} />`)}
    ${page.keys.map(each => {
      const key = field(each, 'key');
      return html`<li><a href=${addressOf(place, key)} aria-current=${key === place.key}>
        <span class="data">${beginning(key.slice(cut) || key, 300)}</span><span class="tag">${each.type}</span></a></li>`;
    })}
    ${page.keys.length + page.prefixes.length === 0 && !showsMore.value && html`
      <li class="quiet">${page.next ? 'No match so far.' : cursor ? 'No more keys.' : 'No keys found.'}</li>`}
    ${page.next && (showsMore.value ? html`<${Entries} place=${place} prefix=${prefix} cut=${cut} round=${round} cursor=${page.next} />`
      : html`<li><button class="small" onClick=${() => showsMore.set(true)}>More</button></li>`)}`;
}

/** @param {{session: !Session, query: !Object<string, string>}} props @return {*} */
export function KeysPage({session, query}) {
  const /** !Place */ place = {database: Number(query['database'] ?? 0), prefix: query['prefix'] ?? '', match: query['match'] ?? '',
    key: query['key'] ?? ''};
  const round = useState(0);
  const isWatching = useState(false);
  const reload = () => round.update(count => count + 1);
  const readable = session.read.map(each => field(each, 'prefix'));
  const mayList = readable.some(prefix => place.prefix.startsWith(prefix));
  const mayWrite = session.write.some(each => place.key.startsWith(field(each, 'prefix')));
  const watches = isWatching.value && mayList && place.database === 0;

  /** @param {!Event} event */
  function search(event) {
    location.assign(addressOf(placeOf(place.database, fromText(submitted(event)['search'])), ''));
    reload();
  }

  return html`
    <div class="split">
      <section>
        <form class="row" role="search" onSubmit=${search}>
          <select aria-label="Database" value=${place.database}
              onChange=${event => location.assign(addressOf({database: Number(event.target.value), prefix: place.prefix, match: place.match, key: ''}, ''))}>
            ${Array.from({length: DATABASES}, (_, number) => html`<option value=${number}>db ${number}</option>`)}
          </select>
          <input class="grow" key=${place.match || place.prefix} name="search" aria-label="Prefix or pattern" placeholder="Prefix, or session:*"
            defaultValue=${toText(place.match || place.prefix)} spellcheck=${false} autocapitalize="off" />
          <button>Search</button>
        </form>
        <p class="row">
          ${session.write.length > 0 && html`<button class="small" onClick=${() => createKey(place.database, place.prefix, key => {
            location.assign(addressOf(place, key));
            reload();
          })}>New key</button>`}
          <button class="small" aria-pressed=${watches} disabled=${!mayList || place.database !== 0}
            title="Shows the changes of this prefix in database 0" onClick=${() => isWatching.set(!watches)}>Watch</button>
        </p>
        <ul class="tree branches" key=${addressOf(place, '')} aria-label="Keys">${mayList
          ? html`<${Entries} place=${place} prefix=${place.prefix} cut=${0} round=${round.value} />`
          : readable.filter(prefix => prefix.startsWith(place.prefix)).map(prefix => html`
            <${Folder} place=${place} prefix=${prefix} label=${prefix} round=${round.value} />`)}</ul>
        ${!mayList && html`<p class="quiet">Only the keys that you have permission to read are shown.</p>`}
      </section>
      <div class="columns chosen">
        ${place.key && html`<${Contents} key=${addressOf(place, place.key)} database=${place.database} name=${place.key} mayWrite=${mayWrite} onChange=${reload} />`}
        ${watches && html`<${Changes} key=${place.prefix} prefix=${place.prefix} linkTo=${key => addressOf(place, key)} />`}
        ${!place.key && !watches && html`<section class="quiet">Select a key.</section>`}
      </div>
    </div>`;
}
