// SCRAM users.
import {
  actionButton, api, badge, confirmDialog, field, formDialog, grid, href, link, notice, onCluster, pagedTable, row,
  session, toast,
} from '../../lib/kit.js';

/** @typedef {{ user: string, credentials: { mechanism: string, iterations: number }[] }} User */

/** @param {string} user */
const isSelf = (user) => session.principal === `User:${user}`;

function passwordFields() {
  const common = { type: 'password', required: true, attributes: { autocomplete: 'new-password' } };
  return grid(field({ name: 'password', label: 'New password', ...common }),
    field({ name: 'repeated', label: 'Confirm password', ...common }));
}

/** @param {import('../../lib/kit.js').Values} values */
function passwordOf({ password, repeated }) {
  if (password !== repeated) throw new Error('The passwords do not match.');
  return password;
}

function createUser() {
  formDialog({
    title: 'Create user',
    submit: 'Create',
    async onSubmit(values) {
      const user = values.user.trim();
      await api.post('users', {}, { user, mechanism: values.mechanism, password: passwordOf(values) });
      toast(`Created user ${user}`);
    },
  }, field({ name: 'user', label: 'Name', required: true }), passwordFields(), field({
    name: 'mechanism', label: 'Mechanism', options: ['SCRAM-SHA-512', 'SCRAM-SHA-256'],
    hint: 'Must be in the sasl.enabled.mechanisms of the listener that clients use.',
  }));
}

/** @param {string} user */
function changePassword(user) {
  formDialog({
    title: `Change the password of ${user}`,
    submit: 'Change password',
    async onSubmit(values) {
      await api.put('users/{user}/password', { user }, { password: passwordOf(values) });
      toast(`Changed the password of ${user}`);
    },
  }, passwordFields(), notice('info', 'Clients and brokers that use the old password cannot authenticate again.',
    isSelf(user) && ' You will have to sign in again.'));
}

/** @param {string} user */
function deleteUser(user) {
  confirmDialog({
    title: `Delete user ${user}`,
    submit: 'Delete',
    name: user,
    async onSubmit() {
      await api.delete('users/{user}', { user });
      toast(`Deleted user ${user}`);
    },
  }, isSelf(user) && notice('danger', 'You will lock yourself out: you are signed in as this user.'),
  'The user’s connections close, and its sessions and delegation tokens are revoked. ACLs and quotas remain.');
}

/** @type {import('../../lib/kit.js').Column<User>[]} */
const columns = [
  { title: 'User', sort: 'user', cell: ({ user }) => row(user, isSelf(user) && badge('You', 'info')) },
  {
    title: 'Mechanisms',
    optional: true,
    cell: ({ credentials }) => row(credentials.map((c) => badge(c.mechanism, 'neutral', `${c.iterations} iterations`))),
  },
  { title: 'Access', cell: ({ user }) => link(href(['security', 'acls'], { principal: `User:${user}` }), 'View ACLs') },
  {
    title: 'Actions',
    type: 'actions',
    cell: ({ user }) => row(
      actionButton(`Change the password of ${user}`, () => changePassword(user),
        { kind: 'quiet', icon: 'edit', iconOnly: true, needs: onCluster('ALTER') }),
      actionButton(`Delete ${user}`, () => deleteUser(user),
        { kind: 'quiet', icon: 'trash', iconOnly: true, needs: onCluster('ALTER') })),
  },
];

export function users() {
  return pagedTable({
    label: 'Users', path: 'users', search: 'Search users', sort: 'user', key: ({ user }) => user, columns,
    actions: actionButton('Create user', createUser, { kind: 'primary', icon: 'plus', needs: onCluster('ALTER') }),
    summary: () => !session.authentication_required && notice('info',
      'This cluster does not authenticate clients. Users take effect once a listener uses SASL.'),
    empty: { icon: 'user', title: 'No SCRAM users', text: 'Users of mTLS, OAuth and JAAS files are not listed here.' },
  });
}
