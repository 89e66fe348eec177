/** @fileoverview The page of one node's load: charts, commands, the slow log, busy keys and clients. */
import {call, Cluster, Session} from './api.js';
import {encode, field, fromText, toText} from './bytes.js';
import {Chart} from './chart.js';
import {marked, markedBeginning} from './data.js';
import {clock, count, duration, size} from './format.js';
import {html, messageOf, Problem, Table, useLoaded, useState} from './view.js';

/** @typedef {!Object<string, !Array<number>>} the columns of `/v1/load` */
let Figures;

/**
 * @typedef {{connections: !Object<string, number>, commands: !Array<{name: string, calls: number, us: number, failed: number}>,
 *     slow: !Array<{time: number, us: number, client: string, user: string}>,
 *     clients: !Array<{address: string, name: string, user: string, library: string, command: string, idle_ms: number}>}}
 */
let Activity;

/** @typedef {{keys: ?Array<{database: number, uses: number}>, isCounting: boolean, error: string}} */
let Count;

const HOUR_MILLIS = 3600e3;

/** @param {string} node @param {?Figures} before @return {!Promise<!Figures>} those of the last hour */
async function moreFigures(node, before) {
  const news = /** @type {!Figures} */ (await call('GET', '/v1/load', {query: {'node': node, 'after': before?.['time'].at(-1)}}));
  if (!before) return news;
  const newest = news['time'].at(-1) ?? 0;
  const first = Math.max(0, before['time'].findIndex(time => time > newest - HOUR_MILLIS));
  return Object.fromEntries(Object.keys(news).map(name => [name, before[name].slice(first).concat(news[name])]));
}

/** @param {{node: string}} props @return {*} */
function Charts({node}) {
  const figures = useLoaded(before => moreFigures(node, before), [node], 2000);
  const columns = /** @type {?Figures} */ (figures.value);
  if (!columns) return html`<${Problem} text=${figures.error} />`;
  const millis = columns['time'];
  const series = (/** string */ label, /** string */ colour, /** string */ name) => ({label, colour, values: columns[name]});
  // A step without requests has no latency.
  const latency = (/** string */ label, /** string */ colour, /** string */ name) => ({label, colour, values: columns[name].map(us => us / 1000 || null)});
  const free = columns['disk_free_bytes'].at(-1);
  return html`
    <${Problem} text=${figures.error} />
    <div class="columns">
      <${Chart} title="Throughput (requests/s)" millis=${millis} format=${count}
        series=${[series('reads', 'accent', 'reads'), series('writes', 'good', 'writes'), series('errors', 'bad', 'errors')]} />
      <${Chart} title="Latency" millis=${millis} format=${duration} series=${[latency('median', 'accent', 'p50_us'), latency('p99', 'warn', 'p99_us')]} />
      ${columns['memory_bytes'].some(bytes => bytes > 0) && html`
        <${Chart} title="Memory" millis=${millis} format=${size} series=${[series('resident', 'accent', 'memory_bytes')]} />`}
      <${Chart} title=${free ? `Disk, with ${size(free)} free` : 'Disk'} millis=${millis} format=${size} series=${[series('log and data', 'accent', 'disk_bytes')]} />
    </div>`;
}

/** Counting slows a node a little, so it happens only on request. @param {{node: string}} props @return {*} */
function BusiestKeys({node}) {
  const state = useState(/** @type {!Count} */ ({keys: null, isCounting: false, error: ''}));
  const {keys, isCounting, error} = state.value;

  async function measure() {
    if (isCounting) return;
    state.set({keys, isCounting: true, error: ''});
    try {
      state.set({keys: (await call('GET', '/v1/keys/busiest', {query: {'node': node}}))['keys'], isCounting: false, error: ''});
    } catch (failed) {
      state.set({keys, isCounting: false, error: messageOf(failed)});
    }
  }

  return html`
    <section>
      <div class="row spread"><h2>Hot keys</h2>
        <button class="small" aria-busy=${isCounting} onClick=${measure}>${isCounting ? 'Sampling…' : 'Sample for 3 s'}</button></div>
      <${Problem} text=${error} />
      <${Table} columns=${['$key', '#database', '#accesses']} empty=${keys ? 'No key was used.' : 'Not sampled yet.'} rows=${(keys ?? []).map(each => [
        html`<a href="#/keys?database=${each.database}&key=${encode(field(each, 'key'))}">${marked(field(each, 'key'))}</a>`, each.database, count(each.uses)])} />
    </section>`;
}

/** @param {{node: string}} props @return {*} */
function Clients({node}) {
  const loaded = useLoaded(() => call('GET', '/v1/activity', {query: {'node': node}}), [node], 5000);
  const activity = /** @type {?Activity} */ (loaded.value);
  if (!activity) return null;
  const commands = activity.commands.filter(each => each.calls > 0).sort((one, other) => other.calls - one.calls);
  return html`
    <${Problem} text=${loaded.error} />
    <div class="columns">
      <section><h2>Top Redis commands</h2>
        <${Table} columns=${['command', '#calls', '#average', '#failed']} empty="None since the start."
          rows=${commands.map(each => [each.name, count(each.calls), duration(each.us / each.calls / 1000), count(each.failed)])} /></section>
      <${BusiestKeys} key=${node} node=${node} />
      <section><h2>Slow log</h2>
        <${Table} columns=${['#time', '#duration', 'user', '$command']} empty="No Redis command was slow."
          rows=${activity.slow.map(each => [clock(each.time), duration(each.us / 1000), each.user, markedBeginning(field(each, 'command'), 200)])} /></section>
      <section><h2>Clients</h2>
        <p>${Object.keys(activity.connections).map(port => `${count(activity.connections[port])} ${port.replace('_', ' ')}`).join(' · ')}</p>
        <${Table} columns=${['address', '$name', 'user', 'last command', '#idle']} empty="No Redis client is connected."
          rows=${activity.clients.map(each => [each.address, marked(fromText(each.name || each.library)), each.user, each.command, duration(each.idle_ms)])} /></section>
    </div>`;
}

/** @param {{cluster: !Cluster, session: !Session, node: string}} props @return {*} */
export function LoadPage({cluster, session, node}) {
  return html`
    <div class="row" role="group" aria-label="Node">
      <span>The last hour of</span>
      ${cluster.members.map(member => member.name).sort().map(name => html`
        <button aria-pressed=${name === toText(node)} onClick=${() => location.assign('#/load?node=' + encode(fromText(name)))}>${name}</button>`)}
    </div>
    <${Charts} node=${node} />
    ${session.admin && html`<${Clients} node=${node} />`}`;
}
