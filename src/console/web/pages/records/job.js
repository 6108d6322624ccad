// Runs an import or a resend, and keeps its state in the browser's storage so that it can resume without duplicates.
import {
  actionButton, button, confirmDialog, dialog, errorNotice, format, h, href, isAbort, link, notice, onTopic, parseJson,
  patch, progress, row, session, stack, stringifyJson,
} from '../../lib/kit.js';
import { buttonRow, noProblems, problemTable, retryNotice, wait, withProblems, withRetries } from './steps.js';

/** @import { Problems } from './steps.js' */
/**
 * @typedef {object} Job
 * @property {string} id
 * @property {number} steps Completed steps. A job is first saved after its first step, which writes no records.
 * @property {any} state What the next request needs, including the token.
 * @property {string[]} destinations
 * @property {number} written
 * @property {number} total
 * @property {boolean} isComplete
 * @property {Problems} rejected
 * @property {Problems} skipped
 * @property {string[]} [notices]
 */
/**
 * @typedef {Pick<Job, 'state' | 'written' | 'isComplete' | 'notices'>
 *   & { uncertain: string | null, rejected: Problems['rows'], skipped?: Problems['rows'], waitMs?: number }} Step
 */
/** @typedef {(state: any, acceptsDuplicates: boolean) => Promise<Step>} SendStep */

const lockWaitMs = 2000;

/** @param {any} state @param {string[]} destinations @param {number} total @returns {Job} */
export const newJob = (state, destinations, total) => ({
  id: `${Date.now()}-${Math.random()}`, steps: 0, state, destinations, written: 0, total, isComplete: false,
  rejected: noProblems(), skipped: noProblems(),
});

/** @param {Job} job */
const hasProblems = ({ rejected, skipped }) => rejected.count + skipped.count > 0;

/** @param {Job} job */
const countsOf = ({ written, total }) => `${format.number(written)} of ${format.count(total, 'record')}`;

/** Holds at most one job per cluster, principal, topic and kind. */
export class JobStore {
  /** @param {'import' | 'resend'} kind @param {string} topic */
  constructor(kind, topic) {
    this.kind = kind;
    this.topic = topic;
    this.title = `${format.label(kind)} records`;
    this.key = `jackdaw.${kind}.${JSON.stringify([session.cluster_id, session.principal, topic])}`;
  }

  /** @returns {Job | null} */
  read() {
    try {
      return parseJson(localStorage.getItem(this.key) ?? 'null');
    } catch {
      return null;
    }
  }

  /** @param {Job} job */
  save(job) {
    // A complete job stays until the user has seen which records were not written.
    if (job.isComplete && !hasProblems(job)) return this.remove(job);
    try {
      localStorage.setItem(this.key, stringifyJson(job));
    } catch {
      throw new Error('Cannot save the progress, because the storage of this browser is full or blocked. '
        + 'Allow site data or free some space, then resume.');
    }
  }

  /** @param {Job} job */
  remove({ id }) {
    if (this.read()?.id === id) localStorage.removeItem(this.key);
  }

  /** Plain-HTTP origins have no Web Locks API, so each step also calls this check. @param {Job} job */
  checkCurrent({ id, steps }) {
    const saved = this.read();
    if (saved ? saved.id === id && saved.steps === steps : steps === 0) return;
    throw new Error(`Another tab has started, continued or discarded the ${this.kind} for this topic.`);
  }

  /** @param {() => unknown} work */
  async locked(work) {
    if (!navigator.locks) return work();
    try {
      return await navigator.locks.request(this.key, { signal: AbortSignal.timeout(lockWaitMs) }, work);
    } catch (error) {
      if (!(error instanceof DOMException) || error.name !== 'TimeoutError') throw error;
      throw new Error(`The ${this.kind} is still running, possibly in another tab. Pause it there, or wait.`,
        { cause: error });
    }
  }

  /** @param {Job} job */
  needs = ({ destinations }) => [...(this.kind === 'resend' ? [onTopic('READ', this.topic)] : []),
    ...destinations.map((topic) => onTopic('WRITE', topic))];
}

class JobDialog {
  body = stack();
  controller = new AbortController();
  isRunning = false;
  retryCause = '';
  uncertain = '';
  /** @type {unknown} */
  error;

  /** @param {JobStore} store @param {Job} job @param {SendStep} send @param {() => void} onDone */
  constructor(store, job, send, onDone) {
    this.store = store;
    this.job = job;
    this.send = send;
    this.onDone = onDone;
    this.element = dialog({
      title: store.title,
      onClose: () => {
        if (!this.job.isComplete || !hasProblems(this.job)) return;
        store.remove(this.job);
        onDone();
      },
    }, this.body);
    this.element.addEventListener('close', () => this.controller.abort());
  }

  async run(acceptsDuplicates = false) {
    if (this.isRunning) return;
    if (this.job.isComplete) return this.update();
    this.controller = new AbortController();
    this.isRunning = true;
    this.error = null;
    this.uncertain = '';
    this.update();
    try {
      await this.store.locked(() => this.runSteps(acceptsDuplicates));
    } catch (error) {
      if (!isAbort(error)) this.error = error;
    }
    this.isRunning = false;
    this.retryCause = '';
    this.update();
    this.onDone();
  }

  /** A pause waits for the request in flight, so that its token is saved. @param {boolean} acceptsDuplicates */
  async runSteps(acceptsDuplicates) {
    const { store, controller: { signal } } = this;
    const saved = store.read();
    // The user accepted duplicates for one step only, which another tab may have passed since.
    const acceptedStep = acceptsDuplicates ? this.job.steps : -1;
    if (saved?.id === this.job.id) this.job = saved;
    while (!this.job.isComplete) {
      const { job } = this;
      const { uncertain, rejected, skipped = [], waitMs = 0, ...changes } = await withRetries(() => {
        store.checkCurrent(job);
        return this.send(job.state, job.steps === acceptedStep);
      }, signal, (cause) => {
        this.retryCause = cause;
        this.update();
      });
      store.checkCurrent(job);
      this.uncertain = uncertain ?? '';
      if (uncertain) return;
      const next = {
        ...job, ...changes, steps: job.steps + 1,
        notices: [...new Set([...job.notices ?? [], ...changes.notices ?? []])],
        rejected: withProblems(job.rejected, rejected), skipped: withProblems(job.skipped, skipped),
      };
      store.save(next);
      this.job = next;
      this.retryCause = '';
      if (next.isComplete) return;
      this.update();
      await wait(waitMs, signal);
    }
  }

  pause = () => {
    this.controller.abort();
    this.update();
  };

  update() {
    const { job, error, uncertain } = this;
    patch(this.body, () => [this.status(), retryNotice(this.retryCause),
      Boolean(error) && h('div', { role: 'alert' }, errorNotice(error)),
      uncertain && h('div', { role: 'alert' }, notice('warning',
        h('strong', null, 'Continuing could create duplicates'), h('p', null, uncertain),
        h('p', null, 'Check the destination before you continue.'))),
      job.notices?.map((text) => notice('warning', text)),
      this.buttons(), problemTable('Rejected', job.rejected), problemTable('Skipped', job.skipped)]);
  }

  status() {
    const { job, store: { kind }, isRunning } = this;
    const verb = kind === 'resend' ? 'Resent' : 'Imported';
    if (job.isComplete) {
      const isPartial = hasProblems(job) || job.written < job.total;
      return h('div', { role: 'status' }, isPartial
        ? notice('warning', `${verb} ${countsOf(job)}. Some records were not written.`)
        : notice('ok', `${verb} ${format.count(job.written, 'record')}.`, kind === 'resend' && job.destinations
          .slice(0, 3).map((topic) => h('p', null, link(href(['topics', topic, 'records']), `View ${topic}`)))));
    }
    const value = Math.min(1, job.written / (job.total || 1));
    return [progress({ label: `${format.label(kind)} progress`, value, text: countsOf(job) }),
      h('p', { role: 'status' }, isRunning
        ? `Writing records. Closing this dialog pauses the ${kind}.`
        : `Paused. ${job.steps ? 'You can also resume later from the Records tab.' : 'No records were written.'}`)];
  }

  buttons() {
    const close = () => this.element.close();
    if (this.job.isComplete) return buttonRow(button('Done', close, { kind: 'primary' }));
    if (this.isRunning) return buttonRow(button(this.controller.signal.aborted ? 'Pausing…' : 'Pause', this.pause));
    const needs = this.store.needs(this.job);
    // The first button takes the place and the focus of Pause, so it must never accept duplicates.
    return buttonRow(this.uncertain
      ? [button('Stop here', close),
        actionButton('Continue and accept duplicates', () => void this.run(true), { kind: 'danger', needs })]
      : actionButton('Resume', () => void this.run(), { kind: 'primary', needs }));
  }
}

/** Starts or resumes a job in a dialog.
 * @param {JobStore} store @param {Job} job @param {SendStep} send @param {() => void} onDone */
export function runJob(store, job, send, onDone) {
  new JobDialog(store, job, send, onDone).run();
}

/**
 * Returns null if the store has no job.
 * @param {JobStore} store @param {(job: Job) => string} describe @param {(job: Job) => void} resume
 * @param {() => void} onDone
 */
export function unfinishedNotice(store, describe, resume, onDone) {
  const { kind } = store;
  const job = store.read();
  if (!job) return null;
  if (job.isComplete) {
    return notice('warning', stack(h('p', null, `The ${describe(job)} did not write all records.`),
      row(button('Show result', () => resume(job)))));
  }
  const discard = () => confirmDialog({
    title: `Discard the ${kind}`, submit: 'Discard', changes: false,
    async onSubmit() {
      await store.locked(() => store.remove(job));
      onDone();
    },
  }, `The records that were already written stay. A new ${kind} would write them again.`);
  return notice('warning', stack(h('p', null, `The ${describe(job)} is unfinished: ${countsOf(job)} written.`),
    row(actionButton(`Resume ${kind}`, () => resume(job), { needs: store.needs(job) }),
      button('Discard', discard, { kind: 'quiet', name: `Discard ${kind}` }))));
}

/**
 * A new job would replace the saved token, so the user must deal with the previous job first.
 * @param {JobStore} store @param {(topic: string, onDone: () => void) => Element | null} noticeOf
 * @param {() => void} onDone
 */
export function previousJobDialog(store, noticeOf, onDone) {
  /** @type {HTMLDialogElement} */
  const element = dialog({ title: store.title }, noticeOf(store.topic, () => {
    element.close();
    onDone();
  }), h('p', null, `Finish or discard this ${store.kind} before you start another one.`));
}
