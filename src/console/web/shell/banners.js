// Reports stale and partial data once for the whole page.
import { hooks } from '../lib/api.js';
import { format, h, notice, patch } from '../lib/kit.js';

/** @type {Map<string, import('../lib/api.js').Omission[]>} */
const omissions = new Map();
/** @type {Map<Element, { since: number, message: string }>} */
const failures = new Map();
const maxReasons = 3;

export const banners = h('div', { class: 'stack banners', role: 'status' });

/** @param {import('../lib/api.js').Omission} omission */
function describe({ node, reason }) {
  const isComplete = node == null || node < 0 || new RegExp(`(broker|node) ${node}\\b`, 'i').test(reason);
  return (isComplete ? format.sentence(reason) : `Node ${node}: ${reason}`).replace(/\.?$/, '.');
}

function render() {
  for (const view of failures.keys()) if (!view.isConnected) failures.delete(view);
  const [failure] = failures.values();
  if (failure) {
    return notice('danger', h('strong', null, `Showing stale data from ${format.time(failure.since)}. `),
      failure.message);
  }
  const byNode = new Map([...omissions.values()].flat().map((each) => [each.node ?? each.reason, describe(each)]));
  const reasons = [...new Set(byNode.values())];
  return reasons.length > 0 && notice('warning', h('strong', null, 'Partial results. '),
    reasons.slice(0, maxReasons).join(' '), reasons.length > maxReasons && ` (${reasons.length - maxReasons} more)`);
}

export function clearBanners() {
  omissions.clear();
  failures.clear();
  patch(banners, render);
}

hooks.omitted = (path, omitted) => {
  omissions.set(path, omitted);
  patch(banners, render);
};

hooks.stale = (view, failure) => {
  if (failure) failures.set(view, failure);
  else failures.delete(view);
  patch(banners, render);
};
