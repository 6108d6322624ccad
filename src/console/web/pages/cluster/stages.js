// Remembers in the browser that a balancing plan has moves that have not started. The server keeps no plan.
import { format, session } from '../../lib/kit.js';

/**
 * @typedef {object} Unfinished
 * @property {number} stage The last stage that started, counted from 1.
 * @property {number} remaining The moves that have not started.
 * @property {string} throttle The value of the form field.
 */
/** @typedef {{ partitions: unknown[], later_moves: number, obstacles: string[] }} Plan */

/**
 * Returns null if every move of the plan has started. A rejected move remains, like the moves of later stages.
 * @param {Unfinished | null} previous @param {Plan} plan @param {number} started @param {string} throttle
 * @returns {Unfinished | null}
 */
export function afterStart(previous, plan, started, throttle) {
  const remaining = plan.later_moves + plan.partitions.length - started;
  return remaining > 0 ? { stage: (previous?.stage ?? 0) + 1, remaining, throttle } : null;
}

/**
 * An empty stage is not enough: an obstacle can disappear when the replicas of the previous stage have been deleted.
 * @param {Plan} plan @returns {boolean}
 */
export const isBalanced = (plan) => !plan.partitions.length && !plan.later_moves && !plan.obstacles.length;

/** @param {Unfinished} unfinished @returns {string} */
export const describeUnfinished = ({ stage, remaining }) =>
  `Balancing is incomplete: the plan has ${format.count(remaining, 'more move')} after stage ${stage}.`;

const storageKey = () => `jackdaw.balance.${session.cluster_id}`;

/** Used if the browser denies storage. @type {Unfinished | null | undefined} */
let unsaved;

/** @returns {Unfinished | null} */
export function readUnfinished() {
  try {
    return unsaved === undefined ? JSON.parse(localStorage.getItem(storageKey()) ?? 'null') : unsaved;
  } catch {
    return null;
  }
}

/** @param {Unfinished | null} unfinished */
export function saveUnfinished(unfinished) {
  try {
    if (unfinished) localStorage.setItem(storageKey(), JSON.stringify(unfinished));
    else localStorage.removeItem(storageKey());
    unsaved = undefined;
  } catch {
    unsaved = unfinished;
  }
}
