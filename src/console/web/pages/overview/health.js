// The cluster's status and findings.
import { badge, disclosure, finding, format, h, href, link, notice, row } from '../../lib/kit.js';

/**
 * @typedef {object} Finding
 * @property {keyof typeof tones} severity
 * @property {string} problem
 * @property {string} what
 * @property {string} why
 * @property {string} fix
 * @property {string} resource_type
 * @property {string[]} resources
 */

const tones = /** @type {const} */ ({
  healthy: 'ok', critical: 'danger', warning: 'warning', info: 'info', unknown: 'neutral',
});
const expandedFindings = 4;
const listedResources = 5;

/** @param {keyof typeof tones} status */
export const statusBadge = (status) => badge(format.label(status), tones[status]);

/** @param {Finding} problem */
function links({ resource_type: type, resources }) {
  const section = type === 'quorum' ? type : `${type}s`;
  /** @param {string} list */
  const each = (list) => resources.map((name) => link(href([list, name]), name));
  if (type === 'link') return [h('strong', null, 'Link:'), each(section)];
  const label = h('strong', null, resources.length < listedResources ? 'Affected:' : 'Examples:');
  if (type === 'topic' || type === 'group') return [label, each(section)];
  return [link(href(['cluster', section]), `View ${section}`), type === 'transaction' && each('topics')];
}

/** @param {Finding} problem */
const show = (problem) => finding(
  { ...problem, tone: tones[problem.severity], untrusted: problem.resource_type === 'link' }, row(links(problem)));

/** Such a consumer may be failing, although the status is not affected. @param {Finding} found */
const hasUnknownLag = ({ problem }) => problem === 'group_without_offsets';

/** Some findings are only informational because the configuration can be intentional. @param {Finding} found */
const needsAttention = (found) => found.severity !== 'info' || hasUnknownLag(found)
  || ['advertised_port_differs', 'replication_throttled'].includes(found.problem);

/** @param {any} overview */
function summary({ status, findings, unchecked }) {
  if (status === 'healthy') {
    return notice('ok', h('strong', null, 'No problems found'),
      ' in brokers, quorum, partitions, disks',
      findings.some(hasUnknownLag) ? ' and certificates.' : ', certificates and active consumers.',
      ' To test the advertised addresses, run ', h('code', null, 'jackdaw cluster explain'), ' on a client’s host.');
  }
  return status === 'unknown' && notice('neutral', h('strong', null, 'Health was only partly checked. '),
    ['No problems were found in the available data.', ...unchecked].join(' '));
}

/** Replaces the findings, which are outdated. @param {string} cause */
export const unknownHealth = (cause) => notice('neutral', h('strong', null, 'Health is unknown. '), cause,
  ' If this persists, open the console of another broker.');

/** @param {{ findings: Finding[] }} overview */
export function health(overview) {
  const expanded = overview.findings.filter(needsAttention).slice(0, expandedFindings);
  const others = overview.findings.filter((found) => !expanded.includes(found));
  return [summary(overview), expanded.map(show), others.length > 0 && disclosure(
    [others.slice(0, 2).map(({ what }) => what).join(' · '), others.length > 2 && ` · ${others.length - 2} more`],
    others.map(show))];
}
