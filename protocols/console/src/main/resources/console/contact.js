/** @fileoverview Says on every page that the node which served it is lost, and where to go on. */
import {Cluster, hasCode, hasStatus} from './api.js';
import {html, messageOf} from './view.js';

/**
 * @param {{cluster: !Cluster, home: string, failure: *}} props
 *     `home` has served the page, and `failure` is that of the last request for the cluster
 * @return {*}
 */
export function LostContact({cluster, home, failure}) {
  const isHomeDown = cluster.members.some(member => member.name === home && !member.up);
  if (!failure && !isHomeDown) return null;
  const link = (/** string */ origin, /** string */ label) => html`<li><a href=${`${origin}/ui${location.hash}`}>${label}</a></li>`;
  const notice = (/** string */ tone, /** string */ finding, /** string */ advice, /** !Array<*> */ links) => html`
    <div class="contact ${tone}"><p role="alert"><strong>${finding}</strong> ${advice}</p>${links.length > 0 && html`<ul>${links}</ul>`}</div>`;
  if (hasCode(failure, 'tls_required'))
    return notice('bad', messageOf(failure), 'Open the console with HTTPS, and log in:', [link('https://' + location.host, 'https://' + location.host)]);

  const others = cluster.members.filter(member => member.name !== home && !member.addresses['http'].endsWith(':0'));
  // After a failure, a node that was down may be back.
  const links = others.filter(member => member.up || failure)
    .sort((one, other) => Number(other.up) - Number(one.up) || one.name.localeCompare(other.name, 'en', {numeric: true}))
    .map(member => link(`${location.protocol}//${member.addresses['http']}`, member.name + (member.up ? '' : ' (was down)')));
  const finding = !failure || hasStatus(failure, 0) ? `${home}, which served this page, is not responding.` : messageOf(failure);
  const state = failure ? 'What you see may be out of date.' : 'This tab uses another node, but cannot be reloaded.';
  return notice(failure ? 'bad' : 'warn', finding, state + (links.length > 0 ? ' Open the console of another node:' : ''), links);
}
