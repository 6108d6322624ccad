// The dialogs that change a subject or check a schema.
import {
  api, button, confirmDialog, disclosure, errorNotice, field, fill, finding, formDialog, grid, h, href, navigate,
  notice, toast, valuesOf, when,
} from '../../lib/kit.js';

/**
 * @typedef {object} Version
 * @property {number} version
 * @property {number} id
 * @property {string} type
 * @property {string} schema
 * @property {{ name: string, subject: string, version: number }[]} references
 */

/** @type {Record<string, string>} */
export const typeNames = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

/** @type {Record<string, string>} */
export const levels = {
  BACKWARD: 'A new schema must read data written with the latest version.',
  BACKWARD_TRANSITIVE: 'A new schema must read data written with all versions.',
  FORWARD: 'The latest version must read data written with a new schema.',
  FORWARD_TRANSITIVE: 'All versions must read data written with a new schema.',
  FULL: 'A new schema and the latest version must read each other’s data.',
  FULL_TRANSITIVE: 'A new schema and all versions must read each other’s data.',
  NONE: 'Compatibility is not checked, so a new schema can break consumers.',
};

/** @param {import('../../lib/kit.js').Values} values */
function candidateOf({ schema, type, references }) {
  return {
    schema,
    type: type || null,
    references: references.split('\n').filter((line) => line.trim()).map((line) => {
      const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(line.trim()) ?? [];
      if (!name) throw new Error(`Invalid reference "${line}": expected NAME=SUBJECT:VERSION.`);
      return { name, subject, version: Number(version) };
    }),
  };
}

/** @param {import('../../lib/kit.js').Values} values */
async function checkSchema(values) {
  const { compatible, version, compatibility, reasons } =
    await api.query('subjects/{subject}/check', { subject: values.subject }, candidateOf(values));
  if (compatible) return notice('ok', 'The schema is valid and compatible.');
  const what = version ? `Incompatible with version ${version}` : 'Incompatible';
  return finding({ tone: 'danger', what, why: levels[compatibility] },
    reasons.map((/** @type {string} */ reason) => `• ${reason}\n`));
}

/** The check also works in read-only mode. @param {string} [subject] @param {Version} [base] */
export function registerSchema(subject, base) {
  const references = base?.references.map((r) => `${r.name}=${r.subject}:${r.version}`).join('\n');
  const verdict = h('div', { class: 'stack', 'aria-live': 'polite' });
  const editor = /** @type {HTMLFormElement} */ (formDialog({
    title: base ? 'New version' : 'Register schema',
    submit: 'Register',
    size: 'wide',
    buttons: button('Check compatibility', async () => {
      if (!editor.reportValidity()) return;
      fill(verdict, await checkSchema(valuesOf(editor)).catch(errorNotice));
      verdict.scrollIntoView({ block: 'nearest' });
    }),
    async onSubmit(values) {
      fill(verdict);
      const added = await api.post('subjects/{subject}/versions', { subject: values.subject }, candidateOf(values));
      navigate(href(['schemas', added.subject], { version: added.version }));
      toast(`Registered as version ${added.version} of ${added.subject}`);
    },
  },
  grid(field({
    name: 'subject', label: 'Subject', required: true, value: subject, placeholder: 'TOPIC-value or TOPIC-key',
    attributes: { readonly: Boolean(subject) },
  }),
  field({ name: 'type', label: 'Type', value: base?.type, options: [['', 'Detect'], ...Object.entries(typeNames)] })),
  field({
    name: 'schema', label: 'Schema', type: 'textarea', required: true, value: base?.schema, attributes: { rows: 14 },
  }),
  disclosure('References', field({
    name: 'references', label: 'One NAME=SUBJECT:VERSION per line', type: 'textarea', value: references,
    attributes: { rows: 3 },
  })), verdict).querySelector('form'));
  editor.addEventListener('input', () => fill(verdict));
}

/** @param {string} subject @param {string} value */
export function changeLevel(subject, value) {
  formDialog({
    title: 'Change compatibility level',
    submit: 'Save',
    async onSubmit({ level }) {
      await api.put('subjects/{subject}/compatibility', { subject }, { compatibility: level || null });
      toast(`Changed the compatibility level of ${subject}`);
    },
  }, field({ name: 'level', label: 'Level', value, options: [['', 'Default'], ...Object.keys(levels)] }),
  Object.entries(levels).map(([name, meaning]) => when(({ level }) => level === name,
    notice(name === 'NONE' ? 'warning' : 'info', meaning))));
}

/** @param {{ subject: string, version?: number, permanent: boolean }} params @param {string} next The next view. */
export function deleteVersions(params, next) {
  const { subject, version, permanent } = params;
  const what = version ? `version ${version} of ${subject}` : subject;
  confirmDialog({
    title: `Delete ${what}`,
    submit: permanent ? 'Delete permanently' : 'Delete',
    name: permanent || !version ? subject : undefined,
    async onSubmit() {
      await api.delete(version ? 'subjects/{subject}/versions/{version}' : 'subjects/{subject}', params);
      navigate(next, { replace: true });
      toast(`Deleted ${what}`);
    },
  }, permanent ? notice('danger', 'Records that use a deleted schema become unreadable. This cannot be undone.')
    : 'This is a soft delete: existing records remain readable, but producers that use a deleted schema can fail.');
}
