/** @fileoverview Shows the changes of a prefix as they happen. It resumes after a broken connection. */
import {ApiError, send} from './api.js';
import {field} from './bytes.js';
import {marked, markedBeginning} from './data.js';
import {size} from './format.js';
import {html, messageOf, Problem, sleep, Table, useEffect, useState} from './view.js';

/** @typedef {{event: string, id: (string|undefined), revision: number, cause: (string|undefined), value_bytes: (number|undefined)}} */
let Change;

const SHOWN_MAX = 100;
/** Drawing each change would make the page slow under load. */
const DRAW_MILLIS = 200;

/** @param {!Response} response @param {function(!Change)} take @return {!Promise<void>} */
async function readLines(response, take) {
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  for (let rest = '', part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + decoder.decode(part.value, {stream: true})).split('\n');
    rest = lines.pop();
    lines.filter(Boolean).forEach(line => take(/** @type {!Change} */ (JSON.parse(line))));
  }
}

/** @param {{prefix: string, linkTo: function(string): string}} props @return {*} */
export function Changes({prefix, linkTo}) {
  const shown = useState(/** @type {!Array<!Change>} */ ([]));
  const problem = useState('');
  const isReady = useState(false);
  useEffect(() => {
    const abort = new AbortController();
    const /** !Array<!Change> */ changes = [];
    let /** (string|undefined) */ after;
    const timer = setInterval(() => shown.update(before => before[0] === changes[0] ? before : [...changes]), DRAW_MILLIS);
    const skip = () => {
      after = undefined;
      problem.set('Some changes are missing here: the history no longer has them.');
    };

    /** @param {!Change} change */
    function take(change) {
      after = change.id ?? after;
      isReady.set(true);
      if (change.event === 'resync') skip();
      if (change.cause && changes.unshift(change) > SHOWN_MAX) changes.pop();
    }

    (async () => {
      for (; !abort.signal.aborted; await sleep(500)) {
        try {
          await readLines(await send('GET', '/v1/watch', {query: {'prefix': prefix, 'after': after}, signal: abort.signal}), take);
        } catch (failed) {
          const status = failed instanceof ApiError ? failed.status : 0;
          if (status === 410) skip();
          else if (status >= 400 && status < 500) return problem.set(messageOf(failed));
        }
        isReady.set(false);
      }
    })();
    return () => {
      abort.abort();
      clearInterval(timer);
    };
  }, []);
  return html`
    <section aria-label="Changes">
      <div class="row spread"><h2>Changes of ${prefix ? html`<span class="data">${marked(prefix)}</span>` : 'all keys'}</h2>
        <span class="tag ${isReady.value ? 'good' : 'warn'}">${isReady.value ? 'live' : 'not connected'}</span></div>
      <${Problem} text=${problem.value} />
      <${Table} columns=${['#revision', 'event', '$key', '$value']} empty="Nothing has changed yet." rows=${shown.value.map(change => [
        change.revision, change.cause, html`<a href=${linkTo(field(change, 'key'))}>${markedBeginning(field(change, 'key'), 200)}</a>`,
        change.value_bytes ? size(change.value_bytes) : markedBeginning(field({...change, 'value': change['value']?.slice(0, 101)}, 'value'), 100)])} />
    </section>`;
}
