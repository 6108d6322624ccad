// The settings of a topic or a broker.
import {
  actionButton, api, badge, field, format, formDialog, h, keyValues, mono, muted, notice, onCluster, onTopic,
  pagedTable, prose, toast,
} from '../../lib/kit.js';

/** @typedef {{ path: string, params: Record<string, string> }} Target */

/** @type {Record<string, (value: number) => string>} */
const units = { ms: format.duration, bytes: format.bytes };
/** @type {Record<string, string>} */
const unitHints = { ms: ' Units such as 12h and 7d are accepted.', bytes: ' Units such as 64M and 5G are accepted.' };

/** @param {any} setting @param {string | null} value */
function show({ sensitive, unit }, value, missing = 'Not set') {
  if (sensitive) return muted('Hidden');
  if (!value) return muted(value === null ? missing : 'Empty');
  const amount = Number(value);
  return [mono(value), amount > 0 && Number.isSafeInteger(amount) && units[unit]
    && [' ', h('span', { class: 'muted nowrap' }, `(${units[unit](amount)})`)]];
}

/** @param {Target} target @param {any} setting @param {string | null} value Null resets the setting. */
async function plan({ path, params }, setting, value) {
  const configs = { [setting.name]: value };
  const { changes: [planned], warnings } = await api.query(`${path}/preview`, params, { configs });
  const confirm = warnings.length > 0;
  return {
    apply: () => api.patch(path, params, { configs, confirm }).then(() => toast(`Updated ${setting.name}`)),
    preview: [
      keyValues([['Current value', show(setting, planned.value)],
        ['New value', show(setting, planned.new_value, 'The broker’s default')]]),
      warnings.map((/** @type {string} */ text) => notice('warning', text)),
      confirm && field({ name: 'confirm', label: 'I accept this risk', type: 'checkbox', required: true }),
    ],
  };
}

/** @param {Target} target @param {any} setting */
async function reset(target, setting) {
  const { apply, preview } = await plan(target, setting, null);
  formDialog({ title: `Reset ${setting.name}?`, submit: 'Reset', onSubmit: apply }, preview);
}

/** @param {Target} target @param {any} setting */
function edit(target, setting) {
  const { name, value, help, allowed, unit } = setting;
  const { broker } = target.params;
  /** @type {Awaited<ReturnType<typeof plan>>} */
  let planned;
  formDialog({
    title: `Edit ${name}`, submit: 'Save',
    async preview(values) {
      const params = values.broker ? { broker: values.broker } : target.params;
      planned = await plan({ ...target, params }, setting, values.value);
      return planned.preview;
    },
    onSubmit: () => planned.apply(),
  }, h('p', null, prose(help)),
  field({
    name: 'value', label: 'Value', value, options: /^(true|false)$/.test(value) ? ['true', 'false'] : undefined,
    hint: allowed && `${format.sentence(allowed)}.${unitHints[unit] ?? ''}`,
  }),
  broker && broker !== 'default' && field({
    name: 'broker', label: 'Apply to',
    options: [[broker, `Broker ${broker}`], ['default', 'All brokers without their own value']],
  }));
}

/** @param {'topic' | 'broker'} type @param {string} name */
export function settings(type, name) {
  const target = { path: `${type}s/{${type}}/configs`, params: { [type]: name } };
  const needs = type === 'topic' ? onTopic('ALTER_CONFIGS', name) : onCluster('ALTER_CONFIGS');
  return pagedTable({
    ...target, label: 'Settings', search: 'Search settings', poll: 30_000, key: (s) => s.name,
    empty: { title: 'No cluster-wide settings', text: 'Edit a setting of any broker, and apply it to all brokers.' },
    columns: [
      {
        title: 'Setting', sort: 'name',
        cell: (s) => [h('div', { class: 'pairs' }, mono(s.name), s.ignored && badge('No effect in Jackdaw')),
          h('small', { class: 'muted optional' }, prose(s.help))],
      },
      {
        title: 'Value',
        cell: (s) => [h('div', { class: 'pairs' }, show(s, s.value)), s.overridden && s.default_value !== null
          && h('small', { class: 'muted' }, 'Default: ', show(s, s.default_value))],
      },
      {
        title: 'Source', sort: 'source', type: 'nowrap', optional: true,
        cell: ({ source, overridden }) => (source === 'default' ? muted('Default')
          : badge(source === 'file' ? 'Broker file' : format.label(source), overridden ? 'info' : 'neutral')),
      },
      {
        title: 'Actions', type: 'actions',
        cell: (s) => !s.read_only && [
          s.overridden && actionButton(`Reset ${s.name}`, () => reset(target, s),
            { kind: 'quiet', icon: 'refresh', iconOnly: true, needs }),
          actionButton(`Edit ${s.name}`, () => edit(target, s), { kind: 'quiet', icon: 'edit', iconOnly: true, needs }),
        ],
      },
    ],
  });
}
