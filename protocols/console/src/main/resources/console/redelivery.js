/** @fileoverview Shows how many popped jobs have returned to their queues after a failure. */
import {call, Member, patienceMillis} from './api.js';
import {fromText} from './bytes.js';
import {count, counted} from './format.js';
import {html, Table, useLoaded} from './view.js';

/** @typedef {{prefixes: !Array<string>, kept_pops: number, confirmed_pops: number, returned_pops: number}} */
let Counters;

/** @param {string=} node @return {!Promise<?Counters>} null if the node is unreachable, or runs an older release */
function countersOf(node) {
  return call('GET', '/v1/activity', {query: {'node': node && fromText(node)}, timeoutMillis: patienceMillis()})
    .then(json => json['redelivery'] ?? null, () => null);
}

/** @param {{members: !Array<!Member>}} props @return {*} */
export function Redelivery({members}) {
  const names = members.map(member => member.name);
  const loaded = useLoaded(async before => {
    const own = await countersOf();
    return own ? {own, nodes: own.prefixes.length > 0 ? await Promise.all(names.map(name => countersOf(name))) : []} : before;
  }, names, 5000);
  if (!loaded.value) return null;
  const {own, nodes} = /** @type {{own: !Counters, nodes: !Array<?Counters>}} */ (loaded.value);
  return html`
    <section aria-label="Redelivery">
      <h2>Redelivered jobs</h2>
      ${own.prefixes.length === 0 ? html`<p>Redelivery is off. To enable it, run <code>bell config redeliver-prefixes PREFIX</code>.</p>` : html`
        <p>Enabled for <span class="data">${own.prefixes.join(' ')}</span> · ${counted(own.kept_pops, 'pop')} awaiting confirmation</p>
        <${Table} columns=${['node', '#confirmed', '#redelivered']} empty="" rows=${nodes.map((node, i) =>
          node ? [names[i], count(node.confirmed_pops), count(node.returned_pops)] : [names[i], 'unknown', 'unknown'])} />
        <p class="quiet">Pops since each node started. A redelivered job may have run twice.</p>`}
    </section>`;
}
