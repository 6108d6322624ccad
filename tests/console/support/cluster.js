// Real nodes with the console enabled, started by tests/system/support/console.py.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const root = fileURLToPath(new URL('../../../', import.meta.url));

export async function startCluster({ secured = false, args = [] } = {}) {
  const server = spawn('python3', [`${root}tests/system/support/console.py`, 'serve', ...(secured ? ['--secured'] : []),
    ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(server, 'exit');
  const lines = createInterface(server.stdout)[Symbol.asyncIterator]();
  const clients = [];
  const down = new Set();

  async function receive() {
    const { value, done } = await lines.next();
    if (done) throw new Error('console.py exited unexpectedly');
    return JSON.parse(value);
  }

  function command(line) {
    server.stdin.write(`${line}\n`);
    return receive();
  }

  const info = await receive();
  const [program, ...connection] = info.cli;
  const registry = new URL(info.registry);
  if (secured) Object.assign(registry, { username: 'admin', password: info.users.admin });
  connection.push('--registry', registry.href);
  const argv = (words) => [...connection, ...(Array.isArray(words) ? words : words.split(' '))];
  const authorization = secured && { Authorization: `Basic ${btoa(`admin:${info.users.admin}`)}` };
  return {
    ...info,
    secured,
    down,
    /** Runs `jackdaw` as the super user and returns its output. */
    async cli(words, input, stream = 'stdout') {
      // Node.js connects a child's input to a socket, which cannot be opened as /dev/stdin. `cat` makes it a pipe.
      const run = promisify(execFile)('sh', ['-c', 'cat | "$0" "$@"', program, ...argv(words)]);
      run.child.stdin.end(input);
      return (await run)[stream];
    },
    /** Starts `jackdaw` in the background. It is killed with the cluster. */
    spawn(words) {
      const child = spawn(program, argv(words), { stdio: ['pipe', 'ignore', 'ignore'] });
      clients.push(child);
      return child;
    },
    /** Calls the API as the super user, and throws on an error. */
    async api(method, path, body) {
      const response = await fetch(`${info.urls[1]}/api/v1/${path}`, {
        method, body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', ...authorization },
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
      return text && JSON.parse(text);
    },
    async kill(node) {
      down.add(node);
      await command(`kill ${node}`);
    },
    async start(node) {
      await command(`start ${node}`);
      down.delete(node);
    },
    /** Only for a cluster that the test closes afterwards. */
    pause: (node) => command(`pause ${node}`),
    advertise: (node, port) => command(`advertise ${node} ${port}`),
    async close() {
      for (const child of clients) child.kill('SIGKILL');
      server.stdin.end();
      await exited;
    },
  };
}
