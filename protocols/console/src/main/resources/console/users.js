/** @fileoverview The page on which administrators manage users. */
import {ApiError, call, Cluster, Session} from './api.js';
import {field, fromText, show} from './bytes.js';
import {ask, Field} from './dialog.js';
import {html, Problem, Table, useLoaded} from './view.js';

/** @typedef {{name: string, enabled: boolean, acl: (string|undefined), rights: !Object}} */
let User;

/** @const {!Object<string, string>} the rights that have prefixes */
const RIGHTS = {'read': 'May read keys', 'write': 'May write keys', 'channel': 'May use channels'};
/** In a field, it stands for the empty prefix. */
const ALL = '*';

/** @param {!User} user @param {string} right @return {string} */
function prefixesOf({rights}, right) {
  if (rights['admin']) return 'all';
  return [...rights[right].map(fromText), ...(rights[right + '_b64'] ?? []).map(prefix => field({'p_b64': prefix}, 'p'))]
    .map(prefix => prefix ? show(prefix) : 'all').join('\n');
}

/** @param {!User} user @return {boolean} whether the form gives its rights back unchanged */
function fitsTheForm({acl, rights}) {
  return !acl && Object.keys(RIGHTS).every(right => !rights[right + '_b64']?.length && rights[right].every(prefix => prefix !== ALL && !/[\r\n]/.test(prefix)));
}

/** @return {string} 130 random bits. A password that the node generates would be lost with its reply */
function randomPassword() {
  const bytes = new Uint8Array(26);
  window.crypto.getRandomValues(bytes);
  return [...bytes].map(each => 'abcdefghijklmnopqrstuvwxyz234567'.charAt(each % 32)).join('');
}

/**
 * @param {string} name @param {!Object} body @param {boolean} isNew @param {(string|undefined)} password a new one
 * @return {!Promise<(string|undefined)>} the text that shows the password
 */
async function save(name, body, isNew, password) {
  if (!/^[\w.@-]+$/.test(name) || /^\.+$/.test(name)) throw new Error('A name has letters, digits and the characters _ . @ -');
  try {
    await call('PUT', '/v1/users/' + name, {body: {...body, 'password': password}, headers: {[isNew ? 'If-None-Match' : 'If-Match']: '*'}});
  } catch (failed) {
    const isRejected = failed instanceof ApiError && ![0, 408, 500, 502, 504].includes(failed.status);
    if (isRejected || !password) throw failed;
    return `The outcome is unknown. If the change takes effect, the password of ${name} is:\n\n${password}`;
  }
  return password && `The password of ${name} is shown only once:\n\n${password}`;
}

/** @param {?User} user null for a new one @param {function()} done */
function edit(user, done) {
  const checkbox = (/** string */ name, /** string */ label, /** * */ isOn) => ({name, label, kind: 'checkbox', value: isOn ? 'on' : ''});
  const /** !Array<!Field> */ fields = [
    ...(user ? [] : [{name: 'name', label: 'Name', kind: 'text'}]),
    ...Object.entries(RIGHTS).map(([name, label]) => ({name, label, kind: 'lines', value: user?.rights[name].map(prefix => prefix || ALL).join('\n')})),
    checkbox('metrics', 'May read metrics', user?.rights['metrics']), checkbox('admin', 'Administrator', user?.rights['admin']),
    checkbox('enabled', 'Can log in', user?.enabled ?? true),
  ];
  ask({title: user ? `Change ${user.name}` : 'Add a user', verb: 'Save', fields,
    text: `Enter one prefix per line, or ${ALL} for all.`,
    perform: async values => {
      if (user && JSON.stringify(await call('GET', '/v1/users/' + user.name)) !== JSON.stringify(user)) {
        done();
        throw new Error('This user has changed since the page showed it. Nothing was saved.');
      }
      const prefixes = Object.keys(RIGHTS).map(name => [name, values[name].split(/\r?\n/).filter(Boolean).map(line => line === ALL ? '' : line)]);
      const rights = {...Object.fromEntries(prefixes), 'metrics': 'metrics' in values, 'admin': 'admin' in values};
      return save(user?.name ?? values['name'], {rights, 'enabled': 'enabled' in values}, !user, user ? undefined : randomPassword()).finally(done);
    }});
}

/** @param {!User} user */
function renewPassword({name}) {
  ask({title: `Give ${name} a new password?`, text: 'Its clients are logged out, unless the old passwords stay valid.', verb: 'Generate password',
    fields: [{name: 'keep', label: 'Keep the old passwords valid', kind: 'checkbox'}],
    perform: values => save(name, {'keep_passwords': 'keep' in values}, false, randomPassword())});
}

/** @param {!User} user @param {function()} done */
function remove({name}, done) {
  ask({title: `Remove ${name}?`, text: 'Its clients are logged out. Its keys stay.', verb: 'Remove', isDangerous: true,
    perform: () => call('DELETE', '/v1/users/' + name).then(done)});
}

/** @param {{cluster: !Cluster, session: !Session}} props @return {*} */
export function UsersPage({cluster, session}) {
  const isOpen = cluster.security === 'off';
  const loaded = useLoaded(async () => isOpen ? [] : (await call('GET', '/v1/users'))['users'], [isOpen]);
  const users = /** @type {?Array<!User>} */ (loaded.value);
  if (isOpen) {
    return html`<section><h2>Users</h2>
      <p>Authentication is disabled: every client that reaches a port has all permissions. <code>bell secure</code> enables authentication and TLS.</p></section>`;
  }
  return html`
    <section>
      <div class="row spread"><h2>Users</h2>${session.admin && html`<button class="small" onClick=${() => edit(null, loaded.reload)}>Add a user</button>`}</div>
      <${Problem} text=${loaded.error} />
      ${users && html`<${Table} columns=${['name', '$reads', '$writes', '$channels', '']} empty="There are no users." rows=${users.map(user => [
        html`${user.name} ${[user.rights['admin'] && 'administrator', user.rights['metrics'] && 'metrics', user.acl && 'ACL rules', !user.enabled && 'disabled']
          .filter(Boolean).map(tag => html`<span class="tag">${tag}</span> `)}`,
        ...Object.keys(RIGHTS).map(right => prefixesOf(user, right)),
        html`<div class="row">
          <button disabled=${!fitsTheForm(user)} title=${fitsTheForm(user) ? '' : 'Use bell user or ACL SETUSER for these permissions'}
            onClick=${() => edit(user, loaded.reload)}>Change</button>
          <button onClick=${() => renewPassword(user)}>New password</button>
          <button class="danger" onClick=${() => remove(user, loaded.reload)}>Remove</button></div>`])} />`}
    </section>`;
}
