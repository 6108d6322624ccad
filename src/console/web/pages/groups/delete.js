// The dialogs that delete a group or its offsets.
import { api, confirmDialog, field, href, navigate, toast } from '../../lib/kit.js';
import { membersToStop } from './members.js';
import { topicsOf } from './reset.js';
import { saveResets } from './undo.js';

const consequence = 'Consumers then start from their offset reset policy, and can skip or replay records.';

/** @param {string} group */
export function deleteGroup(group) {
  confirmDialog({
    title: 'Delete group', submit: 'Delete group', name: group,
    async onSubmit() {
      await api.delete('groups/{group}', { group });
      saveResets(group, []);
      toast(`Deleted group ${group}`);
      navigate(href(['groups']));
    },
  }, membersToStop(group), `This permanently deletes the group and its offsets. ${consequence}`);
}

/** @param {string} group */
export async function deleteOffsets(group) {
  confirmDialog({
    title: 'Delete offsets', submit: 'Delete offsets', name: group,
    async onSubmit({ topic }) {
      await api.delete('groups/{group}/offsets', { group, topic });
      toast(`Deleted the offsets in ${topic}`);
    },
  }, `This permanently deletes the group's offsets in one topic. ${consequence}`, field({
    name: 'topic', label: 'Topic', required: true, suggestions: await topicsOf(group),
    hint: 'No member may be subscribed to it.',
  }));
}
