// Imports a JSON Lines or CSV file: validates all of it, and then writes it.
import { api, ApiError, disclosure, field, format, formDialog, h, notice, table } from '../../lib/kit.js';
import { preview } from './content.js';
import { JobStore, newJob, previousJobDialog, runJob, unfinishedNotice } from './job.js';
import { protoOf } from './proto.js';
import { fraction, PreviewProgress } from './steps.js';

/** @import { Job, SendStep } from './job.js' */
/** @typedef {{ token: string, position: number, size: number }} Cursor The next request of a pass over the file. */

const firstChunkBytes = 640 * 1024;
const previewRecords = 5;
const warningsMax = 20;

// The name in the API, the label and the hint.
const commonOptions = [
  ['keep_timestamps', 'Keep the timestamps', 'By default, records get the time of the import.'],
  ['keep_partitions', 'Keep the partitions',
    'By default, the key determines the partition as in the Java producer. librdkafka hashes keys differently.'],
];
const rareOptions = [
  ['destination_schemas', 'Use the latest schemas of this topic', 'For a file from another cluster or topic.'],
  ['allow_missing_schema_ids', 'Allow missing schema IDs',
    'Also allows the schemas of other subjects. Consumers can fail on such records.'],
  ['allow_misplaced_tombstones', 'Allow misplaced tombstones', 'A tombstone in another partition deletes nothing.'],
  ['ignore_field_columns', 'Ignore field columns', 'Ignores edits in CSV columns such as value.amount.'],
  ['bare_values', 'Each line is a bare JSON value', 'The records get null keys.'],
];
const encodings = [['auto', 'Auto'], ['utf-8', 'UTF-8'], ['windows-1252', 'Windows-1252'], ['utf-16le', 'UTF-16 LE'],
  ['utf-16be', 'UTF-16 BE']];

/** The server's messages refer to an option by its name in the API. @param {string} text */
const withLabels = (text) => [...commonOptions, ...rareOptions].reduce(
  (result, [name, label]) => result.replace(new RegExp(`\\((see )?${name}\\)`), `(see "${label}")`), text);

/** @param {unknown} error @returns {never} */
function throwWithLabels(error) {
  if (error instanceof ApiError) error.message = withLabels(error.message);
  throw error;
}

/** @param {string[]} option */
const checkbox = ([name, label, hint]) => field({ name, label, hint, type: 'checkbox' });

/** @param {string} hint */
const fileField = (hint) => field({ name: 'file', label: 'File', type: 'file', required: true, hint });

/** @param {Record<string, unknown>} values */
const fileOf = (values) => /** @type {File} */ (values.file);

/** @param {any} step @returns {Cursor} */
const cursorOf = (step) => ({ token: step.next_token, position: step.position, size: step.wanted_bytes });

/** The fields of a request that carry the file. @param {File} file @param {Cursor} cursor */
async function chunkOf(file, { token, position, size }) {
  const bytes = new Uint8Array(await file.slice(position, position + size).arrayBuffer().catch(() => {
    throw new Error(`Cannot read ${file.name}. It may have been changed or moved. Choose the file again.`);
  }));
  let binary = '';
  for (let at = 0; at < bytes.length; at += 8192) binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return { token, data: btoa(binary), last: position + size >= file.size };
}

/** @param {string} topic @param {File} file @param {object} options @param {PreviewProgress} meter */
async function validate(topic, file, options, meter) {
  /** @type {Set<string>} */
  const warnings = new Set();
  /** @type {any[]} */
  const rows = [];
  let cursor = { token: '', position: 0, size: firstChunkBytes };
  for (;;) {
    const step = await meter.query('topics/{topic}/import/validate', topic,
      { ...options, ...await chunkOf(file, cursor), preview_records: previewRecords - rows.length });
    cursor = cursorOf(step);
    rows.push(...step.preview);
    for (const warning of step.warnings) if (warnings.size < warningsMax) warnings.add(warning);
    if (step.complete) return { cursor, rows, warnings: [...warnings], records: step.records };
    meter.show(fraction(cursor.position, file.size), `Validated ${format.count(step.records, 'record')}`);
  }
}

/** @param {{ rows: any[], warnings: string[], records: number }} result */
const summary = ({ rows, warnings, records }) => [
  notice('ok', `The file is valid and has ${format.count(records, 'record')}.`,
    records > rows.length && ` The first ${rows.length} are shown.`),
  warnings.length > 0 && notice('warning', warnings.map((warning) => h('p', null, withLabels(warning)))),
  table({
    label: 'Records to import', rows,
    columns: [
      { title: 'Line', type: 'number', cell: ({ line }) => line },
      { title: 'Partition', type: 'number', optional: true, cell: ({ record }) => record.partition },
      { title: 'Key', cell: ({ record }) => h('div', { class: 'record-key' }, preview(record.key, record.key_info)) },
      { title: 'Value', type: 'truncate', cell: ({ record }) => preview(record.value, record.value_info) },
    ],
  })];

/** @param {string} topic @param {File} file @returns {SendStep} */
const sender = (topic, file) => async (state, acceptsDuplicates) => {
  const step = await api.post('topics/{topic}/import', { topic },
    { ...state.options, ...await chunkOf(file, state.cursor), accept_duplicates: acceptsDuplicates });
  return {
    state: { ...state, cursor: cursorOf(step) }, written: step.records, isComplete: step.complete,
    uncertain: step.uncertain,
    rejected: step.rejected.map((/** @type {any} */ { line, reason }) => ({ place: `Line ${line}`, reason })),
  };
};

/** @param {JobStore} store @param {Job} job @param {() => void} onDone */
function resumeDialog(store, job, onDone) {
  const { name, bytes } = job.state;
  // A complete job only shows its result, so it needs no data.
  if (job.isComplete) return runJob(store, job, sender(store.topic, new File([], name)), onDone);
  formDialog({
    title: 'Resume import',
    submit: 'Resume',
    onSubmit(values) {
      const file = fileOf(values);
      // The server also compares the checksum of each block before it writes the block.
      if (file.size !== bytes) throw new Error(`This file differs from ${name}. Choose the same, unchanged file.`);
      runJob(store, job, sender(store.topic, file), onDone);
    },
  }, fileField(`Choose ${name} (${format.bytes(bytes)}) again. The import continues where it stopped.`));
}

/** @param {string} topic @param {() => void} onDone */
export function unfinishedImportNotice(topic, onDone) {
  const store = new JobStore('import', topic);
  return unfinishedNotice(store, ({ state }) => `import of ${state.name}`, (job) => resumeDialog(store, job, onDone),
    onDone);
}

/** @param {{ topic: string, onDone: () => void }} options */
export function importDialog({ topic, onDone }) {
  const store = new JobStore('import', topic);
  if (store.read()) return previousJobDialog(store, unfinishedImportNotice, onDone);
  const meter = new PreviewProgress();
  let start = () => {};
  meter.attach(formDialog({
    title: `Import records into ${topic}`,
    size: 'wide',
    submit: 'Import',
    async preview(values) {
      const file = fileOf(values);
      const options = {
        ...Object.fromEntries([...commonOptions, ...rareOptions].map(([name]) => [name, Boolean(values[name])])),
        encoding: values.encoding, proto_file: protoOf(topic)?.proto_file,
      };
      const result = await meter.during(() => validate(topic, file, options, meter)).catch(throwWithLabels);
      const state = { name: file.name, bytes: file.size, options, cursor: result.cursor };
      start = () => runJob(store, newJob(state, [topic], result.records), sender(topic, file), onDone);
      return summary(result);
    },
    onSubmit: () => start(),
  },
  fileField('JSON Lines or CSV. The preview validates the whole file and writes nothing.'),
  commonOptions.map(checkbox),
  disclosure('More options', rareOptions.map(checkbox),
    field({ name: 'encoding', label: 'Character encoding', options: encodings })),
  meter.element));
}
