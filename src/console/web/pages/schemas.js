// #/schemas and #/schemas/SUBJECT
import { actionButton, href, link, notFound, pagedTable, pageHeader } from '../lib/kit.js';
import { registerSchema, typeNames } from './schemas/dialogs.js';
import { subjectPage } from './schemas/subject.js';

/** @param {import('../lib/kit.js').Page} page */
export default function schemas({ path, query }) {
  if (path.length > 1) return notFound();
  if (path[0]) return subjectPage(path[0], query);
  return [
    pageHeader({
      title: 'Schemas',
      actions: actionButton('Register schema', () => registerSchema(), { kind: 'primary', icon: 'plus' }),
    }),
    pagedTable({
      label: 'Subjects', path: 'subjects', search: 'Search subjects', sort: 'subject', key: ({ subject }) => subject,
      filters: [{ name: 'deleted', label: 'State', options: [['', 'Active'], ['true', 'Soft-deleted']] }],
      empty: {
        icon: 'schemas',
        title: 'No schemas',
        text: 'Register a schema here, or set your serializer’s schema.registry.url to the built-in registry.',
      },
      columns: [
        { title: 'Subject', sort: 'subject', cell: ({ subject }) => link(href(['schemas', subject]), subject) },
        { title: 'Type', sort: 'type', cell: ({ type }) => typeNames[type] },
        { title: 'Latest version', type: 'number', sort: 'version', cell: ({ version }) => version },
        { title: 'Schema ID', type: 'number', sort: 'id', optional: true, cell: ({ id }) => id },
      ],
    }),
  ];
}
