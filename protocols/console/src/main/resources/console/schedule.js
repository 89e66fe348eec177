/** @fileoverview Changes the backup schedule. The cluster accepts any location, so only an upload shows whether it works. */
import {call} from './api.js';
import {messageOf, sleep} from './view.js';

/**
 * Without a schedule, it has no other field.
 * @typedef {{schedule: ?Object<string, string>, active: boolean, in_progress: boolean, syncing: ?boolean, error: ?string,
 *     warnings: !Array<string>, last_backup: ?number, next_backup: ?number, log_until: ?number}}
 */
export let Status;

const PATH = '/v1/backups';
const POLL_MILLIS = 300;

/** @return {!Promise<!Status>} */
export function readStatus() {
  return call('GET', PATH);
}

/** @param {!Status} first @param {!AbortSignal} closed @return {!Promise<!Status>} fails when the dialog has closed */
async function awaitUploads(first, closed) {
  let status = first;
  // An uploader that retries a bucket stays busy, but has reported its error.
  while (status.in_progress || status.syncing && !status.error) {
    await sleep(POLL_MILLIS);
    if (closed.aborted) throw new Error('The dialog is closed.');
    status = await readStatus().catch(failed => {
      throw new Error(`The cluster has accepted the request, but its outcome is unknown. ${messageOf(failed)}`);
    });
  }
  return status;
}

/** Uploads the latest writes. @param {!AbortSignal} closed @return {!Promise<!Status>} */
async function sync(closed) {
  return awaitUploads(/** @type {!Status} */ (await call('POST', PATH + '/sync')), closed);
}

/** @param {!AbortSignal} closed @return {!Promise<void>} */
export async function takeBackup(closed) {
  const {error} = await awaitUploads(/** @type {!Status} */ (await call('POST', PATH)), closed);
  if (error) throw new Error(`The backup has failed on ${error}. The cluster keeps trying.`);
}

/**
 * Sets the schedule, and goes back to the earlier one, or to none, if its first uploads fail.
 * @param {?Object<string, string>} earlier the active schedule that the page shows
 * @param {!Object<string, string>} changes
 * @param {!AbortSignal} closed
 * @return {!Promise<void>}
 */
export async function setSchedule(earlier, changes, closed) {
  const before = await readStatus();
  if (JSON.stringify(before.active ? before.schedule : null) !== JSON.stringify(earlier))
    throw new Error('The schedule has changed since the page showed it. Nothing was saved. Cancel to see it.');
  if (earlier && !before.error && earlier['to'] !== changes['to']) await sync(closed);
  const accepted = /** @type {!Status} */ (await call('PUT', PATH, {body: {...earlier, ...changes}}));
  const first = await awaitUploads(accepted, closed);
  const {error, schedule} = first.error ? first : await sync(closed);
  if (JSON.stringify(schedule) !== JSON.stringify(accepted.schedule)) throw new Error('Another client has changed the schedule meanwhile. Cancel to see it.');
  if (!error) return;
  const outcome = await (earlier ? call('PUT', PATH, {body: earlier}) : call('DELETE', PATH)).then(
    () => earlier ? 'The earlier schedule is in effect again.' : 'No backups are scheduled.', () => 'This schedule may still be in effect.');
  throw new Error(`Backups fail on ${error}. ${outcome}`);
}

/**
 * Returns a function that removes the schedule after a last upload. After it has reported that this fails, the next call skips it.
 * @param {boolean} skipsUpload
 * @return {function(!AbortSignal): !Promise<void>}
 */
export function disabling(skipsUpload) {
  let skips = skipsUpload;
  return async closed => {
    const error = skips ? null : (await sync(closed)).error;
    skips = true;
    if (error) throw new Error(`The latest writes are not backed up, because uploads fail on ${error}. Click Disable backups again to go ahead.`);
    await call('DELETE', PATH);
  };
}
