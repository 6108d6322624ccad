// #/schemas/SUBJECT?version=N&from=M
import {
  actionButton, api, badge, button, card, codeBlock, errorNotice, field, h, href, keyValues, link, load, menu, muted,
  notice, onTopic, pageHeader, row, session, setQuery, toolbar,
} from '../../lib/kit.js';
import { changeLevel, deleteVersions, levels, registerSchema, typeNames } from './dialogs.js';

/** @import { Version } from './dialogs.js' */
/**
 * @typedef {object} Subject
 * @property {string} subject
 * @property {number[]} versions
 * @property {number[]} deleted_versions
 * @property {string} compatibility
 * @property {string | null} topic
 */

const breadcrumbs = [{ label: 'Schemas', href: '#/schemas' }];
const shownCharactersMax = 200_000;

/**
 * Highlights the matches of `pattern`. The text is never parsed, so numbers stay exact.
 * @param {string} text @param {RegExp} pattern @param {(match: string) => string} classOf
 */
function highlighted(text, pattern, classOf) {
  const content = text.slice(0, shownCharactersMax).split(pattern)
    .map((part, index) => (index % 2 ? h('span', { class: classOf(part) }, part) : part));
  return [text.length > shownCharactersMax && notice('info', 'The display is truncated. Copy returns the full text.'),
    codeBlock(text, { content })];
}

/** @param {string} text */
const schemaText = (text) => highlighted(text, /("(?:[^"\\\n]|\\.)*"?:?)/,
  (token) => (token.endsWith(':') ? 'toned info' : 'toned ok'));

/** @param {string | Error} diff */
function diffText(diff) {
  if (diff instanceof Error) return errorNotice(diff);
  if (!diff) return notice('info', 'These versions have the same schema text.');
  return highlighted(diff, /^([-+@].*)/m,
    (line) => (line[0] === '@' ? 'muted' : `tinted toned ${line[0] === '+' ? 'ok' : 'danger'}`));
}

/** @param {Subject} info @param {Version} shown */
function header({ subject, versions, deleted_versions: deleted, compatibility, topic }, shown) {
  // A subject has the ACLs of its topic. Kafka reports no permissions on a topic that does not exist.
  const needs = (/** @type {string} */ operation) => (topic === null ? [] : onTopic(operation, topic));
  const register = () => registerSchema(subject, shown);
  const { version } = shown;
  const permanent = deleted.includes(version);
  const isLast = !versions.length && deleted.length === 1;
  return pageHeader({
    title: subject,
    breadcrumbs,
    badges: [badge(typeNames[shown.type]), !versions.length && badge('Soft-deleted', 'warning')],
    actions: [
      menu('Actions',
        // The compatibility check needs no WRITE permission.
        session.authorizer_enabled && !session.read_only && button('Check a schema', register),
        actionButton('Change compatibility level', () => changeLevel(subject, compatibility),
          { needs: needs('ALTER_CONFIGS') }),
        actionButton(`Delete version ${version}${permanent ? ' permanently' : ''}`,
          () => deleteVersions({ subject, version, permanent }, href(isLast ? ['schemas'] : ['schemas', subject])),
          { kind: 'danger', needs: needs('DELETE') }),
        actionButton(`Delete subject${versions.length ? '' : ' permanently'}`,
          () => deleteVersions({ subject, permanent: !versions.length }, '#/schemas'),
          { kind: 'danger', needs: needs('DELETE') })),
      session.read_only ? button('Check a schema', register, { kind: 'primary' })
        : actionButton('New version', register, { kind: 'primary', needs: needs('WRITE') }),
    ],
  });
}

/** @param {Subject} info @param {Version} shown */
function facts({ subject, topic, compatibility }, { id, references }) {
  // A reference is relative to the context of its subject.
  const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
  return keyValues([
    topic !== null && ['Topic', link(href(['topics', topic]), topic)],
    ['Compatibility', compatibility && row(compatibility, muted(levels[compatibility]))],
    ['Schema ID', id],
    references.length > 0 && ['References', references.map(({ name, subject: to, version }) => row(name,
      link(href(['schemas', to.startsWith(':.') ? to : context + to], { version }), `${to}, version ${version}`)))],
  ]);
}

/** @param {Subject} info */
function versionOptions({ versions, deleted_versions: deleted }) {
  return [...versions.map((n) => [`${n}`, `Version ${n}${n === versions.at(-1) ? ' (latest)' : ''}`]),
    ...deleted.map((n) => [`${n}`, `Version ${n} (soft-deleted)`])].sort(([a], [b]) => Number(b) - Number(a));
}

/** @param {string} subject @param {URLSearchParams} query */
export function subjectPage(subject, query) {
  /** @param {AbortSignal} signal */
  async function read(signal) {
    const info = await api.get('subjects/{subject}', { subject }, signal);
    const version = query.get('version') ?? info.versions.at(-1) ?? info.deleted_versions.at(-1);
    const shown = await api.get('subjects/{subject}/versions/{version}', { subject, version }, signal);
    const from = query.get('from');
    const diff = from && await api.get('subjects/{subject}/diff', { subject, from, to: shown.version }, signal)
      .then((response) => response.diff, (error) => error);
    return { info, shown, from, diff };
  }

  /** @type {(name: string) => (value: string) => void} */
  const select = (name) => (value) => {
    setQuery({ [name]: value });
    view.reload();
  };
  const view = load(read, ({ info, shown, from, diff }) => {
    const options = versionOptions(info);
    return [
      header(info, shown),
      card({}, facts(info, shown)),
      toolbar(field({ name: 'version', label: 'Version', options, value: shown.version, onInput: select('version') }),
        options.length > 1 && field({
          name: 'from', label: 'Compare with', options: [['', 'None'], ...options], value: from,
          onInput: select('from'),
        })),
      from ? diffText(diff) : schemaText(shown.schema),
    ];
  }, { poll: 0, fallback: (state) => [pageHeader({ title: subject, breadcrumbs }), state] });
  return view;
}
