// Tests of the installed npm package, from CommonJS. The example imports it as an ES module.
'use strict';
const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { startCluster } = require('jackdaw-kafka');

const timeout = 120_000;

function cli(cluster, command, input = '') {
  const words = ['-b', cluster.bootstrapServers, ...command.split(' ')];
  return execFileSync('node_modules/.bin/jackdaw', words, { input, encoding: 'utf8' });
}

function temporaryDirectory(t) {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'jackdaw-npm-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

test('options and node commands', async (t) => {
  const dir = temporaryDirectory(t);
  const cluster = await startCluster({ nodes: 3, topics: { events: 2 }, overrides: { 'num.partitions': 7 }, dir });
  assert.deepEqual(cluster.brokers, (await cluster.nodes()).map((node) => node.address));
  assert.match(cli(cluster, 'config describe broker 1'), /num\.partitions\s+7/);
  cli(cluster, 'produce events --partition 1', 'one\n');

  const states = { kill: 'stopped', start: 'running', pause: 'paused', resume: 'running', stop: 'stopped' };
  for (const [action, state] of Object.entries(states)) {
    await cluster[action](1);
    assert.deepEqual((await cluster.nodes()).map((node) => node.state), [state, 'running', 'running']);
  }
  assert.equal(cli(cluster, 'consume events --from beginning --until end'), 'one\n');
  assert.deepEqual(await (await fetch(`${cluster.schemaRegistryUrl}/subjects`)).json(), []); // now served by node 2
  await assert.rejects(cluster.kill(9), /kill 9 failed:\n.*9/);
  await cluster[Symbol.asyncDispose]();
  await cluster.close();
  assert.ok(fs.existsSync(path.join(dir, 'node-1.log')));
});

test('topic names and listeners', async () => {
  const cluster = await startCluster({ topics: ['events'], listeners: ['other://127.0.0.2'] });
  assert.match(cluster.listeners.OTHER, /^127\.0\.0\.2:/);
  assert.match(cli({ bootstrapServers: cluster.listeners.OTHER }, 'topic list'), /events/);
  await cluster.close();
});

test('a startup error names the cause', async () => {
  await assert.rejects(startCluster({ overrides: { 'num.partitions': 'many' } }), /failed to start.*num\.partitions/s);
});

test('close reports a crashed node', { timeout }, async (t) => {
  const cluster = await startCluster();
  process.kill((await cluster.nodes())[0].pid, 'SIGKILL');
  while (fs.existsSync(cluster.dir)) await sleep(50, null, { signal: t.signal });
  await assert.rejects(cluster.close(), /exit status 1/);
});

test('a forgotten cluster does not keep the process alive', { timeout }, async (t) => {
  const script = 'require("jackdaw-kafka").startCluster().then((cluster) => console.log(cluster.dir))';
  const dir = execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', timeout }).trim();
  assert.match(dir, /jackdaw-dev-/);
  while (fs.existsSync(dir)) await sleep(50, null, { signal: t.signal });
});

test('JACKDAW_BIN selects another program', async (t) => {
  const directory = temporaryDirectory(t);
  t.after(() => delete process.env.JACKDAW_BIN);
  fs.writeFileSync(path.join(directory, 'jackdaw'), '#!/bin/sh\necho another program >&2; exit 1\n', { mode: 0o755 });
  fs.writeFileSync(path.join(directory, 'text'), '');
  const errors = { '.': /another program/, jackdaw: /another program/, text: /EACCES/, missing: /Invalid JACKDAW_BIN/ };
  for (const [value, message] of Object.entries(errors)) {
    process.env.JACKDAW_BIN = path.join(directory, value);
    await assert.rejects(startCluster(), message);
  }
});
