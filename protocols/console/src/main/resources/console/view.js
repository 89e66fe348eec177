/** @fileoverview Preact's templates and hooks, with types. A template never makes markup of a value. */

export const html = htm.bind(preact.h);
export const useEffect = preactHooks.useEffect;

/**
 * A part of a component's state.
 * @template T
 * @record
 */
export class State {
  constructor() {
    /** @type {T} */
    this.value;
    /** @type {function(T)} */
    this.set;
    /** @type {function(function(T): T)} */
    this.update;
  }
}

/**
 * @template T
 * @param {T} first
 * @return {!State<T>}
 */
export function useState(first) {
  const [value, set] = preactHooks.useState(first);
  return {value, set, update: set};
}

/** @param {number} millis @return {!Promise<void>} */
export function sleep(millis) {
  return new Promise(resolve => setTimeout(resolve, millis));
}

/** @param {*} error @return {string} */
export function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Loads something, and again when the inputs change. After an error the value stays.
 * @template T
 * @param {function(?T): !Promise<T>} load gets the value so far
 * @param {!Array<*>} inputs
 * @param {number=} everyMillis repeats it so long after each answer, while the page is visible
 * @param {!Array<*>=} triggers a change of these loads it again, while the value stays
 * @return {{value: ?T, error: string, failure: *, reload: function()}} `error` is the message of `failure`
 */
export function useLoaded(load, inputs, everyMillis, triggers = []) {
  const identity = JSON.stringify(inputs);
  const state = useState(/** @type {{identity: string, value: ?T, failure: *}} */ ({identity, value: null, failure: null}));
  const round = useState(0);
  const pause = everyMillis ?? 0;
  useEffect(() => {
    let isOver = false;
    let value = state.value.identity === identity ? state.value.value : null;
    (async () => {
      do {
        let /** * */ failure = null;
        try {
          if (!document.hidden || value === null) value = await load(value);
        } catch (failed) {
          failure = failed;
        }
        if (!isOver) state.set({identity, value, failure});
        await sleep(pause);
      } while (pause > 0 && !isOver);
    })();
    return () => {
      isOver = true;
    };
  }, [identity, round.value, pause, JSON.stringify(triggers)]);
  const {value, failure} = state.value.identity === identity ? state.value : {value: null, failure: null};
  return {value, error: failure ? messageOf(failure) : '', failure, reload: () => round.update(count => count + 1)};
}

/** @param {{text: string}} props @return {*} */
export function Problem({text}) {
  return text && html`<p class="problem" role="alert">${text}</p>`;
}

/**
 * A table that scrolls. A column whose title begins with `#` has numbers, and one with `$` users' text.
 * @param {{columns: !Array<string>, rows: !Array<!Array<*>>, empty: string}} props
 * @return {*}
 */
export function Table({columns, rows, empty}) {
  if (rows.length === 0) return html`<p class="quiet">${empty}</p>`;
  const classes = columns.map(title => title.startsWith('#') ? 'number' : title.startsWith('$') ? 'data' : '');
  return html`
    <div class="scroll" tabindex="0"><table>
      <thead><tr>${columns.map(title => html`
        <th scope="col" class=${title.startsWith('#') ? 'number' : ''}>${title.replace(/^[#$]/, '')}</th>`)}</tr></thead>
      <tbody>${rows.map(row => html`<tr>${row.map((cell, i) => html`<td class=${classes[i]}>${cell}</td>`)}</tr>`)}</tbody>
    </table></div>`;
}
