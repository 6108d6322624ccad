// Locates the programs in the platform package.
'use strict';
const fs = require('node:fs');
const path = require('node:path');

const platformPackage = `jackdaw-kafka-linux-${process.arch}`;
const unsupported = `\
Jackdaw's programs are not installed. They run only on Linux, on x64 and arm64.
On Linux, reinstall with optional dependencies (npm install --include=optional), or set JACKDAW_BIN.
For a local build, also install the file ${platformPackage}-VERSION.tgz.
On other systems, run a cluster in the Docker image:

    docker run --rm -p 127.0.0.1:9092-9096:9092-9096 -p 127.0.0.1:8081:8081 -p 127.0.0.1:9680:9680 \\
        jackdaw jackdaw dev --nodes 3

Then connect to localhost:9092. To build the image, see docs/install/containers.md in Jackdaw's repository.`;

/** @returns {string} the path of the bundled `jackdaw` */
function bundledCli() {
  if (process.platform !== 'linux') throw new Error(unsupported);
  try {
    return path.join(path.dirname(require.resolve(`${platformPackage}/package.json`)), 'bin/jackdaw');
  } catch (cause) {
    throw new Error(unsupported, { cause });
  }
}

/**
 * @param {string} program
 * @param {NodeJS.ErrnoException} error from spawning it
 * @returns {string}
 */
function explainSpawnError(program, error) {
  const mode = error.code === 'EACCES' ? fs.statSync(program, { throwIfNoEntry: false })?.mode ?? 0 : 0;
  if ((mode & 0o111) !== 0o111) return error.message;
  return `Cannot run ${program}: its file system is probably mounted with noexec. Install it on another file system`;
}

module.exports = { bundledCli, explainSpawnError };
