// Resends a selection or all matches of a search.
import {
  api, badge, checkedDenialOf, disclosure, field, format, formDialog, h, notice, onTopic, table, when,
} from '../../lib/kit.js';
import { JobStore, newJob, previousJobDialog, runJob, unfinishedNotice } from './job.js';
import { fraction, noProblems, PreviewProgress, problemTable, rangeProblem, withProblems } from './steps.js';
import { TestedConditions } from './tested.js';

/** @import { Values } from '../../lib/form.js' */
/** @import { SendStep } from './job.js' */
/** @typedef {{ topic: string, records: number, bytes: number, problem: string | null }} Destination */
/** @typedef {Awaited<ReturnType<typeof loadPreview>>} Preview */
/**
 * @typedef {object} Source
 * @property {string} topic
 * @property {Record<string, any>} search
 * @property {{ partition: number, offset: number | bigint }[]} selection Empty for the whole search.
 * @property {any[]} sample The loaded rows.
 */

const destinationsMax = 100;

/** The fields that every request repeats. @param {Source} source @param {Values} values */
const requestOf = ({ search, selection }, values) => ({
  ...(selection.length ? { records: selection.map(({ partition, offset }) => ({ partition, offset })) } : { search }),
  ...(values.target === 'topic' && { destination: values.topic.trim() }),
  remove_dead_letter_headers: Boolean(values.clean),
  allow_uncommitted: Boolean(values.uncommitted),
  skip_resent: Boolean(values.skip),
});

/** @type {Record<string, string>} */
const problems = {
  UNKNOWN_TOPIC_OR_PARTITION: 'The topic does not exist.',
  INVALID_TOPIC_EXCEPTION: 'This is not a valid topic name.',
  TOPIC_AUTHORIZATION_FAILED: 'The topic does not exist, or you are not authorized to describe it.',
};

/** @param {string} code */
const problemText = (code) => problems[code] ?? code;

/** The server's notices refer to the option of the CLI and the API. @param {string} text */
const withLabel = (text) => text.replace('pass --include-resent or set skip_resent to false',
  'clear "Skip records that were already resent"');

/** Adds up the pages of the preview. @param {string} topic @param {object} request @param {PreviewProgress} meter */
async function loadPreview(topic, request, meter) {
  /** @type {Map<string, Destination>} */
  const byName = new Map();
  let skipped = noProblems();
  /** @type {Set<string>} */
  const warnings = new Set();
  const tested = new TestedConditions();
  let token, snapshot, undecodedReason;
  do {
    /** @type {any} */
    const page = await meter.query('topics/{topic}/resend/preview', topic, { ...request, token });
    token = page.next_token;
    snapshot ??= page.snapshot;
    skipped = withProblems(skipped, page.skipped.map(rangeProblem));
    for (const warning of [...page.warnings ?? [], ...page.notices ?? []]) warnings.add(withLabel(warning));
    if (page.unstable_offsets > 0) {
      const hidden = format.count(Number(page.unstable_offsets), 'offset');
      warnings.add(`Open transactions hide ${hidden}, which the resend does not include.`);
    }
    tested.add(page);
    undecodedReason ||= page.undecoded_reason;
    for (const { topic: name, records, bytes, problem } of page.destinations) {
      const sum = byName.get(name) ?? { records: 0, bytes: 0 };
      byName.set(name, {
        topic: name, records: sum.records + records, bytes: sum.bytes + bytes, problem: problem && problemText(problem),
      });
    }
    if (byName.size > destinationsMax) {
      throw new Error(`The records have more than ${destinationsMax} original topics. Narrow the search.`);
    }
    meter.show(1 - fraction(page.remaining_offsets, page.total_offsets), 'Counting records…');
  } while (token);
  const destinations = [...byName.values()].sort((a, b) => b.records - a.records);
  if (tested.vacuousNegation && destinations.length > 0) {
    throw new Error(`The condition "${tested.vacuousNegation}" excludes no record, because none has a comparable `
      + 'field. Correct the field, or use "is missing or null".');
  }
  await Promise.all(destinations.map(async (destination) => {
    destination.problem ||= await checkedDenialOf(onTopic('WRITE', destination.topic));
  }));
  if (undecodedReason) {
    warnings.add(`Some keys or values were searched as raw bytes, so matches can be missing. ${undecodedReason}`);
  }
  return { request, snapshot, destinations, skipped, warnings: [...warnings, ...tested.warnings] };
}

/** Throws if there are records, but none can be resent. @param {string} source @param {Preview} preview */
function summary(source, { destinations, skipped, warnings }) {
  const usable = destinations.filter(({ problem }) => !problem);
  if (destinations.length === 0 && skipped.count === 0) {
    return [notice('ok', 'No records are left to resend.'), warnings.map((warning) => notice('warning', warning))];
  }
  if (usable.length === 0) {
    const [first] = destinations;
    const reason = first ? `${first.topic}: ${first.problem}` : skipped.rows[0].reason;
    throw new Error(['No records can be resent.', reason, ...warnings].join(' '));
  }
  // Any producer can write dead-letter headers, so the user can exclude each topic.
  /** @param {Destination} destination */
  const name = ({ topic, problem }) => {
    if (problem) return [topic, ' ', badge('skipped', 'warning'), ' ', problem];
    return usable.length > 1 ? field({ name: `to:${topic}`, label: topic, type: 'checkbox', value: true }) : topic;
  };
  return [
    table({
      label: 'Destinations', rows: destinations,
      columns: [
        { title: 'Destination', cell: name },
        { title: 'Records', type: 'number', cell: ({ records }) => format.number(records) },
        { title: 'Size', type: 'number', cell: ({ bytes }) => format.bytes(bytes) },
      ],
    }),
    usable.some(({ topic }) => topic === source) && notice('warning', `The copies are appended to ${source} itself.`),
    warnings.map((warning) => notice('warning', warning)),
    skipped.count > 0 && notice('warning',
      disclosure('Some records will be skipped', problemTable('Skipped', skipped))),
  ];
}

/** @param {Preview} preview @param {Values} values */
function jobOf({ request, snapshot, destinations }, values) {
  const usable = destinations.filter(({ problem }) => !problem);
  const chosen = usable.filter(({ topic }) => usable.length === 1 || values[`to:${topic}`]);
  if (chosen.length === 0) throw new Error('Select at least one destination.');
  const topics = chosen.map(({ topic }) => topic);
  const body = { ...request, confirmed_topics: topics, records_per_second: Number(values.rate) };
  return newJob({ body, position: { snapshot } }, topics, chosen.reduce((sum, { records }) => sum + records, 0));
}

/** @param {string} topic @returns {SendStep} */
const sender = (topic) => async ({ body, position }, acceptsDuplicates) => {
  const step = await api.post('topics/{topic}/resend', { topic },
    { ...body, ...position, accept_duplicates: acceptsDuplicates });
  return {
    state: { body, position: { token: step.next_token } }, written: step.resent_records, isComplete: !step.next_token,
    uncertain: step.uncertain, waitMs: step.wait_ms, notices: step.notices?.map(withLabel),
    rejected: step.rejected.map(rangeProblem), skipped: step.skipped.map(rangeProblem),
  };
};

/** @param {string} topic @param {() => void} onDone */
export function unfinishedResendNotice(topic, onDone) {
  const store = new JobStore('resend', topic);
  return unfinishedNotice(store,
    ({ destinations: topics }) => `resend to ${topics.length > 3 ? `${topics.length} topics` : topics.join(', ')}`,
    (job) => runJob(store, job, sender(topic), onDone), onDone);
}

/** @param {Source} source */
function optionFields({ search, selection, sample }) {
  const selected = new Set(selection.map(({ partition, offset }) => `${partition}-${offset}`));
  const hasDeadLetters = sample.some(({ partition, offset, dead_letter: letter }) => (
    letter && (selected.size === 0 || selected.has(`${partition}-${offset}`))));
  return [
    field({
      name: 'target', label: 'Send to', value: hasDeadLetters ? 'original' : 'topic',
      options: [['original', 'The original topic of each dead-letter record'], ['topic', 'One topic']],
    }),
    when(({ target }) => target === 'topic', field({ name: 'topic', label: 'Target topic', required: true })),
    field({
      name: 'rate', label: 'Rate limit (records per second)', type: 'number', value: 100, required: true,
      attributes: { min: 1, max: 1_000_000 },
    }),
    when(({ target }) => hasDeadLetters || target === 'original',
      field({ name: 'clean', label: 'Remove the dead-letter headers', type: 'checkbox', value: true })),
    field({
      name: 'skip', label: 'Skip records that were already resent', type: 'checkbox', value: true,
      hint: 'Applies to earlier resends to the same topic.',
    }),
    search.isolation_level === 'read_uncommitted' && field({
      name: 'uncommitted', label: 'Include records of aborted and open transactions', type: 'checkbox',
      hint: 'Their copies are visible to all consumers.',
    })];
}

/** @param {Source & { onDone: () => void }} options */
export function resendManyDialog({ onDone, ...source }) {
  const { topic, selection } = source;
  const store = new JobStore('resend', topic);
  if (store.read()) return previousJobDialog(store, unfinishedResendNotice, onDone);
  const meter = new PreviewProgress();
  /** @type {Preview} */
  let previewed;
  const subject = selection.length ? format.count(selection.length, 'selected record') : 'all records of this search';
  meter.attach(formDialog({
    title: store.title,
    submit: 'Resend',
    async preview(values) {
      previewed = await meter.during(() => loadPreview(topic, requestOf(source, values), meter));
      return summary(topic, previewed);
    },
    onSubmit(values) {
      if (previewed.destinations.length > 0) runJob(store, jobOf(previewed, values), sender(topic), onDone);
    },
  },
  h('p', null, `Produces copies of ${subject} with new timestamps. Every group that consumes a destination receives `,
    `them. The records also stay in ${topic}.`),
  optionFields(source), meter.element));
}
