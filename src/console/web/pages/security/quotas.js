// Client quotas.
import {
  actionButton, api, badge, confirmDialog, field, format, formDialog, grid, h, keyValues, muted, onCluster, pagedTable,
  row, toast, when,
} from '../../lib/kit.js';

/** @import { Column, Values } from '../../lib/kit.js' */
/** @typedef {Record<string, any>} Quota */

const parts = [['user', 'User'], ['client_id', 'Client ID'], ['ip', 'IP address']];
const ipQuota = 'connection_creation_rate';
const mebibyte = 2 ** 20;
/** @type {Record<string, string>} */
const units = {
  producer_byte_rate: 'MiB/s',
  consumer_byte_rate: 'MiB/s',
  request_percentage: '% of a thread',
  controller_mutation_rate: 'partitions/s',
  [ipQuota]: 'connections/s',
};

/** @param {string} key */
const isByteRate = (key) => key.endsWith('byte_rate');

/** The fields that identify a quota in requests. @param {Quota} quota */
const identity = (quota) => Object.fromEntries(Object.entries(quota).filter(([key, set]) => set && key !== 'value'));

/** @type {Column<Quota>[]} */
const columns = [
  {
    title: 'Entity',
    cell: (quota) => row(parts.map(([key, label]) => (quota[key] || quota[`${key}_default`])
      && [muted(label), quota[key] ?? badge('Default', 'info')])),
  },
  {
    title: 'Quota',
    sort: 'quota',
    cell: ({ quota }) => String(quota).split(/(?<=_)/).map((word) => [word, h('wbr')]),
  },
  {
    title: 'Limit',
    hint: 'On each broker',
    type: 'number',
    sort: 'value',
    cell: ({ quota, value }) => (isByteRate(quota) ? format.byteRate(value) : `${value} ${units[quota] ?? ''}`),
  },
];

/** @param {Quota} quota */
const details = (quota) => keyValues(columns.map(({ title, cell }) => [title, cell(quota)]));

/** @param {string} key @param {number} [value] */
const limitField = (key, value) => field({
  name: 'limit', label: `New limit (${units[key]})`, type: 'number', required: true,
  value: value && Number(value) / (isByteRate(key) ? mebibyte : 1), attributes: { min: 0, step: 'any' },
});

/** @param {Quota} quota @param {Values} values */
async function save(quota, { limit }) {
  const value = isByteRate(quota.quota) ? Math.round(Number(limit) * mebibyte) : Number(limit);
  await api.put('quotas', {}, { ...identity(quota), value });
  toast(`Set ${quota.quota}`);
}

function setQuota() {
  const scopes = [['name', 'Specific'], ['default', 'Default'], ['none', 'Any']];
  formDialog({
    title: 'Set quota',
    submit: 'Save',
    onSubmit: (values) => save(Object.assign({ quota: values.quota }, ...parts.map(([key]) => (
      { [key]: values[key], [`${key}_default`]: values[`${key}_scope`] === 'default' }))), values),
  },
  grid(field({ name: 'quota', label: 'Quota', options: Object.keys(units) }),
    Object.keys(units).map((key) => when(({ quota }) => quota === key, limitField(key)))),
  parts.map(([key, label]) => when(({ quota }) => (quota === ipQuota) === (key === 'ip'), grid(
    field({
      name: `${key}_scope`, label: `${label} scope`, options: scopes.slice(0, key === 'ip' ? 2 : 3),
      value: key === 'client_id' ? 'none' : 'name',
    }),
    when((values) => values[`${key}_scope`] === 'name', field({ name: key, label, required: true }))))),
  muted('Limits apply per broker. “Default” limits each name separately, unless it has its own quota. '
    + 'With “Any”, all names share the limit.'));
}

/** @param {Quota} quota */
export function editQuota(quota, title = 'Edit quota') {
  formDialog({ title, submit: 'Save', onSubmit: (values) => save(quota, values) },
    details(quota), limitField(quota.quota, quota.value));
}

/** @param {Quota} quota */
function removeQuota(quota) {
  confirmDialog({
    title: 'Remove quota',
    submit: 'Remove',
    async onSubmit() {
      await api.delete('quotas', identity(quota));
      toast(`Removed ${quota.quota}`);
    },
  }, details(quota), 'A less specific quota will apply, if there is one.');
}

export function quotas() {
  return pagedTable({
    label: 'Quotas', path: 'quotas', search: 'Search quotas', key: (quota) => JSON.stringify(identity(quota)),
    actions: actionButton('Set quota', setQuota, { kind: 'primary', icon: 'plus', needs: onCluster('ALTER_CONFIGS') }),
    empty: { title: 'No quotas', text: 'Quotas limit the throughput of users, client IDs and IP addresses.' },
    columns: [...columns, {
      title: 'Actions',
      type: 'actions',
      cell: (quota) => row(
        actionButton('Edit quota', () => editQuota(quota),
          { kind: 'quiet', icon: 'edit', iconOnly: true, needs: onCluster('ALTER_CONFIGS') }),
        actionButton('Remove quota', () => removeQuota(quota),
          { kind: 'quiet', icon: 'trash', iconOnly: true, needs: onCluster('ALTER_CONFIGS') })),
    }],
  });
}
