#!/usr/bin/env node
// The `jackdaw` command. It ignores JACKDAW_BIN, which may point to this very command.
'use strict';
const { spawn } = require('node:child_process');
const { constants } = require('node:os');
const { bundledCli, explainSpawnError } = require('./programs.js');

/** @param {unknown} error */
function fail(error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}

try {
  const env = { ...process.env, JACKDAW_WRAPPER_PID: String(process.pid) }; // see packaging/launcher.cpp
  const child = spawn(bundledCli(), process.argv.slice(2), { stdio: 'inherit', env });
  for (const signal of /** @type {const} */ (['SIGHUP', 'SIGINT', 'SIGTERM'])) {
    process.on(signal, () => child.kill(signal));
  }
  child.on('error', (error) => fail(explainSpawnError(bundledCli(), error)));
  child.on('exit', (status, signal) => process.exit(signal ? 128 + constants.signals[signal] : status ?? 1));
} catch (error) {
  fail(error);
}
