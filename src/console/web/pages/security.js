// #/security/{users,acls,explain,quotas,audit}
import { href, notFound, pageHeader, tabs } from '../lib/kit.js';
import { acls } from './security/acls.js';
import { audit } from './security/audit.js';
import { explain } from './security/explain.js';
import { quotas } from './security/quotas.js';
import { users } from './security/users.js';

const views = [
  { name: 'users', label: 'Users', render: users },
  { name: 'acls', label: 'ACLs', render: acls },
  { name: 'explain', label: 'Check access', render: explain },
  { name: 'quotas', label: 'Quotas', render: quotas },
  { name: 'audit', label: 'Audit log', render: audit },
];

/** @param {import('../lib/kit.js').Page} page */
export default function security(page) {
  const view = views.find(({ name }) => name === (page.path[0] || 'users'));
  if (!view || page.path.length > 1) return notFound();
  return [
    pageHeader({ title: 'Security' }),
    tabs(views.map(({ name, label }) => ({ label, href: href(['security', name]), current: name === view.name }))),
    view.render(page),
  ];
}
