// Why an operation is allowed or denied.
import {
  actionButton, api, ApiError, badge, card, codeBlock, emptyState, field, form, grid, href, load, muted, navigate,
  notice, onCluster, row, session, table, when,
} from '../../lib/kit.js';
import { addAcls, deleteAcl, operationField, permission, resource, typeField } from './acls.js';

/** @import { Values } from '../../lib/kit.js' */

/** @param {{ acl: Values | null, allowed: boolean, reason: string, resource_name: string | null }} decision */
function reasonOf({ acl, allowed, reason, resource_name: name }) {
  if (acl) {
    return row(permission(acl), muted('for'), acl.principal, muted('on'), resource(acl),
      acl.host !== '*' && [muted('from'), acl.host]);
  }
  if (!allowed) return name ? 'No ACL allows it.' : 'The client also requires this, and no ACL allows it.';
  return {
    no_authorizer: 'Authorization is not enabled.',
    super_user: 'The principal is a super user.',
    resource_without_acls: 'The resource has no ACLs, and allow.everyone.if.no.acl.found is true.',
  }[reason];
}

/** @param {string} principal @param {any[]} rows */
function decisionTable(principal, rows) {
  return table({
    label: 'Decisions',
    rows,
    columns: [
      {
        title: 'Operation',
        cell: (d) => row(d.allowed ? badge('Allowed', 'ok') : badge('Denied', 'danger'), d.operation, resource(d)),
      },
      { title: 'Reason or deciding ACL', cell: reasonOf },
      {
        title: 'Fix',
        type: 'actions',
        cell: (d) => (d.missing ? actionButton('Add ACL', () => addAcls({ ...d, principal }),
          { needs: onCluster('ALTER') })
          : !d.allowed && actionButton('Delete ACL', () => deleteAcl(d.acl), { needs: onCluster('ALTER') })),
      },
    ],
  });
}

/** @param {Values} params */
function explanation(params) {
  return load((signal) => api.get('acls/explain', params, signal).catch((error) => {
    if (!(error instanceof ApiError && error.status === 403)) throw error;
  }), (result) => (result ? [
    result.depends_on_host && !params.host
      && notice('warning', 'This principal has ACLs for specific hosts. Enter the client IP address to include them.'),
    decisionTable(params.principal, result.decisions),
  ] : emptyState({
    icon: 'lock',
    title: 'Ask an administrator',
    text: 'Checking access requires DESCRIBE and DESCRIBE_CONFIGS on the cluster. '
      + 'This link shows an administrator which ACLs are missing:',
    action: codeBlock(location.href),
  })), { poll: 0 });
}

/** @param {import('../../lib/kit.js').Page} page */
export function explain({ query }) {
  const params = Object.fromEntries(['principal', 'operation', 'resource_type', 'resource_name', 'group',
    'transactional_id', 'member_of', 'host'].map((name) => [name, query.get(name) ?? '']));
  params.principal ||= session.principal;
  params.operation = params.operation.toUpperCase();
  params.resource_type = params.resource_type.toUpperCase();
  /** @param {string} name @param {string} label */
  const text = (name, label, required = false) => field({
    name, label, required, value: params[name], placeholder: required ? '' : 'Optional',
  });
  /** @type {(operation: string) => (values: Values) => boolean} */
  const onTopic = (operation) => (values) => values.resource_type === 'TOPIC' && values.operation === operation;
  return [
    card({ title: 'Why is this denied?', description: 'Find the ACL that decides a request, or the missing ones.' },
      form({ submit: 'Check access', onSubmit: (values) => navigate(href(['security', 'explain'], values)) }, grid(
        text('principal', 'Principal', true),
        typeField(params),
        when((values) => values.resource_type !== 'CLUSTER', text('resource_name', 'Resource name', true)),
        operationField(params, ['', 'Each operation']),
        when(onTopic('READ'), text('group', 'Consumer group')),
        when(onTopic('WRITE'), text('transactional_id', 'Transactional ID')),
        text('member_of', 'Member of (comma-separated)'),
        text('host', 'Client IP address')))),
    (params.resource_name || params.resource_type === 'CLUSTER') && explanation(params),
  ];
}
