// Private Kafka-compatible clusters for tests. A thin wrapper around `jackdaw dev`, documented in index.d.ts.
'use strict';
const { execFile, spawn } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { bundledCli, explainSpawnError } = require('./programs.js');

/** @import { Socket } from 'node:net' */
/** @import { Cluster, ClusterOptions } from './index.js' */

/** @returns {string} */
function findCli() {
  const selected = process.env.JACKDAW_BIN;
  if (!selected) return bundledCli();
  const isDirectory = fs.statSync(selected, { throwIfNoEntry: false })?.isDirectory();
  const program = path.resolve(selected, isDirectory ? 'jackdaw' : '');
  if (fs.existsSync(program)) return program;
  throw new Error(`Invalid JACKDAW_BIN "${selected}": expected the jackdaw program or its directory`);
}

/**
 * @param {ClusterOptions} options
 * @returns {string[]}
 */
function flagsFor({ nodes = 1, topics = {}, overrides = {}, listeners = [], dir }) {
  const topicSpecs = typeof topics === 'string' || Array.isArray(topics)
    ? [topics].flat() : Object.entries(topics).map(([name, count]) => `${name}:${count}`);
  return [
    '--port', '0', '--control-stdin', '--nodes', `${nodes}`,
    ...topicSpecs.flatMap((topic) => ['--topic', topic]),
    ...[listeners].flat().flatMap((listener) => ['--listener', listener]),
    ...Object.entries(overrides).flatMap(([key, value]) => ['--override', `${key}=${value}`]),
    ...(dir === undefined ? [] : ['--dir', path.resolve(dir)]),
  ];
}

/**
 * Starts the supervisor, and waits until the cluster is ready.
 * @param {string} program
 * @param {string[]} flags
 * @returns {Promise<{ statusLine: string, close: () => Promise<void> }>}
 */
async function supervise(program, flags) {
  // `detached` keeps Ctrl-C from stopping the cluster before the test's own cleanup has run.
  const child = spawn(program, ['-o', 'json', 'dev', ...flags], { detached: true });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text) => { errors += text; });
  child.on('error', (error) => { errors += explainSpawnError(program, error); });
  const exited = new Promise((resolve) => child.on('close', (status, signal) => resolve(status ?? signal)));

  const statusLine = await new Promise((resolve, reject) => {
    readline.createInterface(child.stdout).once('line', resolve);
    exited.then(() => reject(new Error(`The cluster failed to start:\n${errors.trim()}`)));
  });

  // A cluster that a test forgets to close must not keep the test runner alive.
  const handles = [child, .../** @type {Socket[]} */ ([child.stdin, child.stdout, child.stderr])];
  for (const handle of handles) handle.unref();

  async function close() {
    for (const handle of handles) handle.ref();
    child.stdin.destroy();
    const status = await exited;
    if (status !== 0) throw new Error(`The cluster failed with exit status ${status}:\n${errors.trim()}`);
  }
  return { statusLine, close };
}

/**
 * @param {ClusterOptions} [options]
 * @returns {Promise<Cluster>}
 */
async function startCluster(options = {}) {
  const program = findCli();
  const { statusLine, close } = await supervise(program, flagsFor(options));
  let status = JSON.parse(statusLine);

  /** @type {(...words: string[]) => Promise<string>} */
  const run = (...words) => new Promise((resolve, reject) => {
    execFile(program, ['-o', 'json', 'dev', ...words, '--dir', status.dir], (error, stdout, stderr) => {
      if (error) reject(new Error(`jackdaw dev ${words.join(' ')} failed:\n${stderr.trim() || error.message}`));
      else resolve(stdout);
    });
  });
  /** @type {(action: string) => (nodeId: number) => Promise<void>} */
  const nodeCommand = (action) => async (nodeId) => {
    await run(action, `${nodeId}`);
    status = JSON.parse(await run('status'));
  };

  /** @type {{ listener: string, bootstrap_servers: string }[]} */
  const listeners = status.listeners ?? [];

  return {
    bootstrapServers: status.bootstrap_servers,
    brokers: status.bootstrap_servers.split(','),
    listeners: Object.fromEntries(listeners.map((each) => [each.listener, each.bootstrap_servers])),
    get schemaRegistryUrl() { return status.schema_registry_url; },
    get consoleUrl() { return status.console_url; },
    dir: status.dir,
    nodes: async () => JSON.parse(await run('status')).nodes,
    stop: nodeCommand('stop'),
    kill: nodeCommand('kill'),
    start: nodeCommand('start'),
    pause: nodeCommand('pause'),
    resume: nodeCommand('resume'),
    close,
    [Symbol.asyncDispose]: close,
  };
}

module.exports = { startCluster };
