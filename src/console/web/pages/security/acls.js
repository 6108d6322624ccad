// The ACL list and its dialogs.
import {
  actionButton, api, badge, codeBlock, confirmDialog, emptyState, field, format, formDialog, grid, href, keyValues,
  link, load, muted, notice, onCluster, pagedTable, row, table, toast, when,
} from '../../lib/kit.js';

/** @import { Column, Values } from '../../lib/kit.js' */

/** @type {Record<string, string[]>} */
const operations = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['DESCRIBE', 'ALTER', 'CREATE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'CLUSTER_ACTION', 'IDEMPOTENT_WRITE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

/** @param {string} type */
export const typeLabel = (type) => format.label(type).replace(' id', ' ID');
const types = Object.keys(operations).map((type) => [type, typeLabel(type)]);

/** @param {Values} values */
export const typeField = ({ resource_type: value }) => field({
  name: 'resource_type', label: 'Resource type', options: types, value,
});

/** Offers the operations of the selected resource type. @param {Values} values @param {string[]} extra An option. */
export function operationField({ operation: value }, extra) {
  return Object.entries(operations).map(([type, names]) => when((values) => values.resource_type === type,
    field({ name: 'operation', label: 'Operation', options: [...names, extra], value })));
}

/** @param {Values} acl */
export function resource({ resource_type: type, resource_name: name, pattern_type: pattern }) {
  if (type === 'CLUSTER') return 'Cluster';
  const section = { TOPIC: 'topics', GROUP: 'groups' }[type];
  const label = muted(typeLabel(type));
  if (pattern === 'PREFIXED') return row(label, name, badge('Prefix'));
  if (!name || name === '*') return row(label, badge(name ? 'All' : 'Any'));
  return row(label, section ? link(href([section, name]), name) : name);
}

/** @param {Values} acl */
export const permission = (acl) => row(
  badge(format.label(acl.permission), acl.permission === 'ALLOW' ? 'ok' : 'danger'), acl.operation);

/** @type {Column<Values>[]} */
const columns = [
  { title: 'Principal', sort: 'principal', cell: (acl) => acl.principal },
  { title: 'Operation', sort: 'operation', cell: permission },
  { title: 'Resource', sort: 'resource_name', cell: resource },
  { title: 'Host', sort: 'host', optional: true, cell: ({ host }) => (host === '*' ? muted('Any') : host) },
];

/** @param {{ warnings: string[] }} plan */
const warningsOf = ({ warnings }) => warnings.length > 0 && notice('warning', warnings.join('\n'));

/** @param {Values} values */
function grantOf(values) {
  const resources = ['resource', 'topic', 'group', 'transactional_id'].filter((key) => values[`${key}_name`])
    .map((key) => ({
      resource_type: key === 'resource' ? values.resource_type : key.toUpperCase(),
      resource_name: values[`${key}_name`],
      pattern_type: values[`${key}_pattern`],
    }));
  return {
    principal: values.principal.trim(),
    operations: [values.role || values.operation],
    resources: resources.length ? resources : [{ resource_type: 'CLUSTER', resource_name: 'kafka-cluster' }],
    host: values.host || '*',
    permission: values.permission,
  };
}

/** @param {Values} given Initial values. */
export function addAcls(given) {
  /** @param {string} key @param {string} label */
  const pattern = (key, label, required = true) => grid(
    field({ name: `${key}_name`, label, required, value: given[`${key}_name`], placeholder: 'A name, or * for all' }),
    field({ name: `${key}_pattern`, label: 'Pattern', options: [['LITERAL', 'Literal'], ['PREFIXED', 'Prefixed']] }));
  formDialog({
    title: 'Add ACLs',
    submit: 'Add',
    size: 'wide',
    async preview(values) {
      const plan = await api.query('acls/preview', {}, grantOf(values));
      return [warningsOf(plan), table({ label: 'New ACLs', columns, rows: plan.acls })];
    },
    async onSubmit(values) {
      const added = await api.post('acls', {}, grantOf(values));
      toast(`Added ${format.count(added.acls.length, 'ACL')}`);
    },
  },
  grid(
    field({ name: 'principal', label: 'Principal', required: true, value: given.principal, placeholder: 'User:name' }),
    field({
      name: 'role', label: 'Preset', value: given.operation ? '' : 'CONSUME',
      options: [['CONSUME', 'Consumer'], ['PRODUCE', 'Producer'], ['', 'Custom']],
    })),
  when(({ role }) => role, pattern('topic', 'Topic')),
  when(({ role }) => role === 'CONSUME', pattern('group', 'Group')),
  when(({ role }) => role === 'PRODUCE', pattern('transactional_id', 'Transactional ID (optional)', false)),
  when(({ role }) => !role, grid(typeField(given), operationField(given, ['ALL'])),
    when((values) => values.resource_type !== 'CLUSTER', pattern('resource', 'Resource name'))),
  grid(field({ name: 'host', label: 'Host (optional)', placeholder: 'IP address or CIDR range' }),
    field({ name: 'permission', label: 'Permission', options: [['ALLOW', 'Allow'], ['DENY', 'Deny']] })));
}

/** @param {Values} acl */
export async function deleteAcl(acl) {
  const plan = await api.query('acls/deletion-preview', {}, acl);
  confirmDialog({
    title: 'Delete ACL',
    submit: 'Delete',
    async onSubmit() {
      // Unlike `params`, this keeps an empty host.
      await api.delete(`acls?${new URLSearchParams(acl)}`);
      toast('Deleted the ACL');
    },
  }, keyValues(columns.map(({ title, cell }) => [title, cell(acl)])), warningsOf(plan),
  'The change applies to connected clients immediately.');
}

const noAuthorizer = () => emptyState({
  icon: 'security',
  title: 'Authorization is not enabled',
  text: 'Every client can perform every operation. To use ACLs, set up authentication, list the nodes and '
    + 'administrators in super.users, and restart each node with these settings. '
    + 'Remove the second one when all clients have ACLs.',
  action: codeBlock('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n'
    + 'allow.everyone.if.no.acl.found=true'),
});

/** @param {URLSearchParams} query */
function aclTable(query) {
  return pagedTable({
    label: 'ACLs', path: 'acls', search: 'Search ACLs', sort: 'principal', key: (acl) => JSON.stringify(acl),
    filters: [{ name: 'principal', label: 'Exact principal', placeholder: 'Exact principal' },
      { name: 'resource_type', label: 'Resource type', options: [['', 'All resource types'], ...types] }],
    actions: actionButton('Add ACLs', () => addAcls({ principal: query.get('principal') ?? '' }),
      { kind: 'primary', icon: 'plus', needs: onCluster('ALTER') }),
    empty: { icon: 'security', title: 'No ACLs', text: 'Add ACLs to give users access to topics and groups.' },
    columns: [...columns, {
      title: 'Actions',
      type: 'actions',
      cell: (acl) => actionButton(`Delete ${acl.operation} on ${acl.resource_name} for ${acl.principal}`,
        () => deleteAcl(acl), { kind: 'quiet', icon: 'trash', iconOnly: true, needs: onCluster('ALTER') }),
    }],
  });
}

/** @param {import('../../lib/kit.js').Page} page */
export function acls({ query }) {
  /** @type {HTMLElement | undefined} */
  let list;
  return load((signal) => api.get('acls', { limit: 1, resource_type: 'CLUSTER' }, signal),
    (probe) => (probe.authorizer_enabled ? (list ??= aclTable(query)) : noAuthorizer()), { poll: 0 });
}
