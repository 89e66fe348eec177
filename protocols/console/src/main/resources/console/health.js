/** @fileoverview Says whether all is well, how many nodes may still fail, and what to do if not. */
import {Cluster, Member} from './api.js';
import {counted} from './format.js';
import {html} from './view.js';

/** @const {!Object<string, !Array<string>>} the name of each trouble, and its remedy */
export const TROUBLES = {
  'disk_full': ['disk full', 'Free space on its disk, or delete keys.'],
  'slow_disk': ['slow disk', 'Look for other processes that use its disk.'],
  'far_behind': ['high replication lag', 'It catches up automatically. If the lag persists, check its network and disk.'],
  'slow_processor': ['short of CPU or memory', 'If its GC pauses are long, raise its memory limit. Otherwise, give it more CPU.'],
};

/** @param {!Member} member @return {string} empty unless it has corruption that is not repaired yet */
export function corruptionOf({integrity}) {
  if (!integrity) return '';
  if (integrity.data === 'repairing') return 'repairing its data';
  return integrity.data === 'corrupt' ? 'corrupt data' : integrity.corrupt_file ? 'corrupt file' : '';
}

/** @param {!Member} member @return {string} the class of its colour */
export function toneOf(member) {
  return !member.up || corruptionOf(member) ? 'bad' : member.troubles.length > 0 || member.catch_up ? 'warn' : 'good';
}

/** @param {!Array<!Member>} members @return {string} */
function areDown(members) {
  return `${members.map(member => member.name).join(' and ')} ${members.length === 1 ? 'is' : 'are'} down`;
}

/** @param {!Cluster} cluster @return {!Array<string>} a tone, the finding, and the advice */
function judge(cluster) {
  const down = cluster.members.filter(member => !member.up);
  const troubled = cluster.members.find(member => member.up && member.troubles.length > 0);
  const corrupt = cluster.members.find(member => member.up && corruptionOf(member) !== '');
  const voters = cluster.members.filter(member => member.voter);
  const full = voters.filter(member => member.up && member.troubles.includes('disk_full'));
  const behind = cluster.members.find(member => member.up && member.catch_up);
  const more = down.some(member => member.voter) ? 'more ' : '';
  const margin = cluster.failures_tolerated > 0 ? `${counted(cluster.failures_tolerated, more + 'node')} can fail without an outage.`
    : `Writes stop if ${more ? 'one more' : 'any'} voter fails.`;
  if (!cluster.leader) {
    return ['bad', 'There is no leader, so nothing can be written.', 'An election takes a second or two. If this lasts, start the nodes ' +
      'that are down, or check the network. If the quorum is permanently lost, see “bell recover”.'];
  }
  if (corrupt) {
    return ['bad', `${corrupt.name} has found corruption.`,
      'It repairs itself if it can. If this lasts, take a backup before you restart it. Check its disk and memory.'];
  }
  const leader = full.find(member => member.id === cluster.leader);
  if (leader) return ['bad', `The disk of the leader ${leader.name} is full, so it refuses writes.`, TROUBLES['disk_full'][1]];
  if (full.length > 0 && 2 * voters.filter(member => member.can_store).length <= voters.length)
    return ['bad', 'Too few voters have disk space, so writes fail.', `Free space on ${full.map(member => member.name).join(' and ')}.`];
  if (down.length > 0)
    return ['warn', areDown(down) + '.', `${margin} Start ${down.length === 1 ? 'it' : 'them'} again, or join a new node and remove the old one.`];
  if (troubled) {
    const [name, remedy] = TROUBLES[troubled.troubles[0]] ?? [troubled.troubles[0], ''];
    return ['warn', `${troubled.name} is degraded: ${name}.`, `${margin} ${remedy}`];
  }
  if (behind) return ['warn', `${behind.name} is catching up.`, margin];
  if (cluster.import)
    return ['warn', 'The cluster is read-only.', `${margin} An import or a restore is in progress; see “bell import status”.`];
  if (cluster.failures_tolerated === 0) {
    const advice = cluster.members.length < 3 ? 'Invite nodes until there are three.' : 'See “bell voters”.';
    return ['warn', 'All nodes are up, but the cluster tolerates no failure.', 'Three voters survive the loss of one. ' + advice];
  }
  return cluster.warnings.length > 0 ? ['warn', 'All nodes are up, with warnings.', margin] : ['good', 'The cluster is healthy.', margin];
}

/**
 * Returns the cluster with nodes that are known to be down, which it reports only after seconds of silence.
 * @param {!Cluster} cluster
 * @param {!Array<string>} names
 * @return {!Cluster}
 */
export function withDown(cluster, names) {
  if (names.length === 0) return cluster;
  const members = cluster.members.map(member =>
    member.up && names.includes(member.name) ? {...member, up: false, can_store: false, heard_ms: null, catch_up: null} : member);
  const voters = members.filter(member => member.voter);
  const spare = voters.filter(member => member.can_store).length - Math.floor(voters.length / 2) - 1;
  const leads = members.some(member => member.id === cluster.leader && member.up);
  return /** @type {!Cluster} */ ({...cluster, members, leader: leads ? cluster.leader : null,
    failures_tolerated: Math.max(0, Math.min(spare, cluster.failures_tolerated))});
}

/** @param {{cluster: !Cluster}} props @return {*} */
export function Verdict({cluster}) {
  const [tone, finding, advice] = judge(cluster);
  return html`
    <div class="verdict ${tone}">
      <p role="status"><strong>${finding}</strong> ${advice}</p>
      ${cluster.warnings.length > 0 && html`<ul>${cluster.warnings.map(warning => html`<li>${warning}</li>`)}</ul>`}
    </div>`;
}
