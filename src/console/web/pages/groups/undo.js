// Executes offset resets, and keeps the recent ones in the browser so that they can be undone after a reload.
import {
  actionButton, api, ApiError, button, disclosure, format, formDialog, h, muted, navigate, notice, onGroup, parseJson,
  refresh, row, session, stack, stringifyJson, table, timeAgo, toast,
} from '../../lib/kit.js';
import { membersToStop } from './members.js';
import { partitionColumns, recordHref } from './partitions.js';

/** @typedef {import('./partitions.js').RecordAddress & { first: number | bigint }} Skip */
/** @typedef {{ topic: string, partition: number, current: number | bigint | null, new: Change['current'] }} Change */
/** @typedef {{ topic: string, partition: number, error: string }} Failure */
/** @typedef {{ at: number, changed: Change[], failed?: Failure[], skipped?: Skip }} Reset
 *   `failed` is absent until the response arrives. */

const keptMax = 5;
const rowsMax = 1000;
/** What the browser's storage rejected. @type {Map<string, Reset[]>} */
const unsaved = new Map();

/** @param {string} group */
const keyOf = (group) => stringifyJson(['resets', session.cluster_id, session.principal, group]);

/** Newest first. @param {string} group @returns {Reset[]} */
function savedResets(group) {
  try {
    return unsaved.get(keyOf(group)) ?? parseJson(localStorage.getItem(keyOf(group)) ?? '[]');
  } catch {
    return [];
  }
}

/** @param {string} group @param {Reset[]} resets */
export function saveResets(group, resets) {
  const key = keyOf(group);
  try {
    if (resets.length) localStorage.setItem(key, stringifyJson(resets));
    else localStorage.removeItem(key);
    unsaved.delete(key);
  } catch {
    if (!unsaved.has(key)) toast('Browser storage is unavailable. Undo is lost if you reload.', { tone: 'warning' });
    unsaved.set(key, resets);
  }
}

/** Adds or replaces a reset, or removes one without changes. @param {string} group @param {Reset} reset */
function remember(group, reset) {
  const all = [reset, ...savedResets(group).filter(({ at }) => at !== reset.at)].filter((each) => each.changed.length);
  saveResets(group, all.sort((a, b) => b.at - a.at).slice(0, reset.failed ? keptMax : undefined));
}

/** @param {string} group @param {Change[]} changes @returns {Promise<{ changed: Change[], failed: Failure[] }>} */
const commit = (group, changes) => api.post('groups/{group}/offsets/reset', { group }, { changes });

/** @param {string} group @param {Change[]} changes @param {Skip} [skipped] */
export async function applyReset(group, changes, skipped) {
  const reset = { at: Date.now(), changed: changes, skipped };
  // Saved first, because the offsets can move even if the response is lost.
  remember(group, reset);
  try {
    const { changed, failed } = await commit(group, changes);
    remember(group, { ...reset, changed, failed });
  } catch (error) {
    if (error instanceof ApiError && error.status >= 400 && error.status < 500) {
      remember(group, { ...reset, changed: [] });
    }
    throw error;
  }
}

/** @param {Change} change */
function effect({ current, new: to }) {
  if (to === null) return 'Removes the offset';
  if (current === null) return 'Sets the first offset';
  const distance = Number(BigInt(to) - BigInt(current));
  return `${distance > 0 ? 'Skips' : 'Replays'} ${format.count(Math.abs(distance), 'record')}`;
}

/** @param {string} label @param {(Change | Failure)[]} rows @param {import('../../lib/kit.js').Column<any>[]} more */
function partitionTable(label, rows, more) {
  return [table({ label, rows: rows.slice(0, rowsMax), columns: [...partitionColumns, ...more] }),
    rows.length > rowsMax && muted(`and ${format.count(rows.length - rowsMax, 'more partition')}`)];
}

/** @param {Change[]} changes */
export const changeTable = (changes) => partitionTable('Offset changes', changes, [
  { title: 'From', type: 'number', cell: (change) => change.current ?? muted('None') },
  { title: 'To', type: 'number', cell: (change) => change.new ?? muted('None') },
  { title: 'Effect', optional: true, cell: effect },
]);

/** @param {string} group @param {Reset} reset */
function undo(group, reset) {
  const changes = reset.changed.map((change) => ({ ...change, current: change.new, new: change.current }));
  formDialog({
    title: 'Undo offset reset', submit: 'Restore offsets', size: 'wide',
    async onSubmit() {
      const { changed, failed } = await commit(group, changes);
      const left = new Set(failed.map((each) => `${each.topic} ${each.partition}`));
      remember(group, { ...reset, changed: reset.changed.filter((c) => left.has(`${c.topic} ${c.partition}`)) });
      const restored = `Restored ${format.count(changed.length, 'offset')}`;
      if (left.size) toast(`${restored}; ${left.size} failed with ${failed[0].error}`, { tone: 'danger' });
      else toast(restored);
    },
  }, membersToStop(group), changeTable(changes));
}

/** @param {Reset} reset */
function headline({ changed, failed, skipped }) {
  const partitions = format.count(changed.length, 'partition');
  if (!failed) return `The reset of ${partitions} is unconfirmed: check the offsets`;
  if (skipped) {
    const { topic, partition, first, offset } = skipped;
    const range = first < offset ? `offsets ${first} to ${offset}` : `offset ${offset}`;
    return `Skipped ${range} in partition ${partition} of ${topic}`;
  }
  return `Reset ${partitions}${failed.length ? `, but ${format.number(failed.length)} did not move` : ''}`;
}

/** @param {string} group */
export function recentResets(group) {
  const [newest, ...earlier] = savedResets(group).map((reset) => {
    const { at, changed, failed, skipped } = reset;
    const dismiss = () => {
      remember(group, { ...reset, changed: [] });
      refresh();
    };
    return notice(failed?.length === 0 ? 'ok' : 'warning', stack(
      row(h('strong', null, headline(reset)), muted(timeAgo(at))),
      skipped ? h('p', null, 'Restart the consumers. When they can process the record, open it and resend it.',
        skipped.first < skipped.offset && ' Also resend the earlier records that they did not process.')
        : disclosure('Partitions', changeTable(changed), failed && failed.length > 0
          && partitionTable('Failed partitions', failed, [{ title: 'Not moved', cell: ({ error }) => error }])),
      row(skipped && button('Open skipped record', () => navigate(recordHref(skipped))),
        actionButton('Undo', () => undo(group, reset), { needs: onGroup('READ', group) }),
        button('Dismiss', dismiss, { kind: 'quiet' }))));
  });
  return [newest, earlier.length > 0 && disclosure(format.count(earlier.length, 'earlier reset'), earlier)];
}
