// Shared by the topic and cluster pages.
import { api, badge, confirmDialog, format, h, href, link, toast } from '../../lib/kit.js';

/** @param {number} id */
export const brokerLink = (id) => link(href(['cluster', 'brokers', id]), id);

/** @param {number[]} ids @param {number[]} offline */
export const brokerList = (ids, offline = []) => h('span', { class: 'nowrap' }, !ids.length && format.unknown,
  ids.map((id, index) => [index > 0 && ', ', offline.includes(id) ? badge(`${id} offline`, 'danger') : id]));

/**
 * @param {string} action @param {{ changed: number, failed: { message: string }[] }} result
 * @param {import('../../lib/kit.js').Child} [next]
 */
export function reportChanges(action, { changed, failed }, next) {
  toast([`${action} ${format.count(changed, 'partition')}. `,
    failed.length > 0 && `${failed.length} failed: ${failed[0].message} `, next],
  { tone: failed.length ? 'danger' : 'ok' });
}

/** @param {string} [topic] */
export function electLeaders(topic) {
  confirmDialog({
    title: 'Elect preferred leaders', submit: 'Elect leaders', danger: false,
    async onSubmit() {
      const result = await api.post('leader-elections', {}, { topic });
      if (result.changed || result.failed.length) reportChanges('Changed the leader of', result);
      else toast('All partitions already have their preferred leader');
    },
  }, `The first replica of each partition in ${topic ?? 'the cluster'} becomes its leader, if it is in sync.`);
}
