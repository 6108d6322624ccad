// The console reports what it does not know, instead of a healthy or empty state.
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { pipeline } from 'node:stream';
import { driver, expect, serveWorkTree, test as base } from './harness.js';
import { startCluster } from './support/cluster.js';

const full = { tag: '@full' };
const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const status = (page) => page.locator('.page-header .badge');
const set = (...settings) => settings.flatMap((setting) => ['--set', setting]);

const test = base.extend({
  /** Each test damages its cluster, so none starts the shared one. */
  ui: [({}, use) => use(null), { auto: true }], // eslint-disable-line no-empty-pattern
  folder: async ({}, use) => { // eslint-disable-line no-empty-pattern
    const path = mkdtempSync(`${tmpdir()}/jackdaw-test-`);
    await use(path);
    rmSync(path, { recursive: true });
  },
  /** A port that closes each connection until `target` is set, and then forwards it there. */
  mapping: async ({}, use) => { // eslint-disable-line no-empty-pattern
    const mapping = { port: 0, target: 0 };
    const server = createServer((client) => (mapping.target
      ? pipeline(client, connect(mapping.target, '127.0.0.1'), client, () => {}) : client.destroy()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    mapping.port = Object(server.address()).port;
    await use(mapping);
    server.close();
  },
  // It depends on `folder`, so that the nodes stop before their files are deleted.
  start: async ({ page, context, folder }, use) => {
    let cluster;
    await use(async (options) => {
      cluster = await startCluster(options);
      if (process.env.JACKDAW_WORK_TREE) await serveWorkTree(context, cluster.urls[1]);
      return { cluster, ui: driver(page, cluster), folder };
    });
    await page.goto('about:blank');
    await cluster?.close();
  },
});

const oneNode = ['--nodes', '1'];
const withBackups = (folder, ...settings) => [...oneNode, ...set(`jackdaw.remote.storage.url=file://${folder}/store`,
  'jackdaw.remote.storage.snapshot.interval.ms=200', 'jackdaw.remote.storage.undo.ms=86400000', ...settings)];

async function createBackedUpTopic(cluster) {
  await cluster.cli('topic create orders -p 1');
  await cluster.cli('produce orders', 'a\nb\n');
  await expect(async () => {
    const plan = await cluster.api('POST', 'topics/orders/restore/preview', { at_ms: Date.now(), new_name: 'unused' });
    expect(plan.partitions[0].end).toBe(2);
  }).toPass({ intervals: [100] });
}

for (const [fault, cause] of [['kill', 'is unreachable'], ['pause', 'is not responding']]) {
  test(`health is unknown after a ${fault} of the serving node`, fault === 'kill' ? {} : full, async (
    { page, start }) => {
    const { cluster, ui } = await start({ args: oneNode });
    await ui.open('#/');
    await expect(page.getByRole('link', { name: /^Brokers 1 of 1/ })).toBeVisible();
    await cluster[fault](1);
    await ui.refresh();
    await expect(page.getByText('Health is unknown').locator('..')).toContainText(`Node 1 ${cause}`);
    await expect(status(page)).toHaveText('Unknown');
    await expect(page.getByRole('main')).not.toContainText(/1 of 1|No problems found|no records yet/);
  });
}

test('a slow request does not blame the serving node', full, async ({ page, start }) => {
  const { ui } = await start({ args: oneNode });
  await ui.open('#/');
  await expect(status(page)).toHaveText('Healthy');
  await page.route('**/api/v1/overview*', () => {});
  await expect(page.getByText('Health is unknown').locator('..'))
    .toContainText('Node 1 responds, but the request is slow', { timeout: 30_000 });
});

test('a wrong advertised port is a finding', full, async ({ page, start, mapping }) => {
  const { cluster, ui } = await start({ args: oneNode });
  await cluster.cli('topic create orders');
  await cluster.advertise(1, mapping.port);
  // Neither a bootstrap connection nor the console's own requests confirm the address.
  expect(await cluster.cli('--timeout 1s cluster explain')).toContain('Broker 1 could not be checked');
  await cluster.api('GET', 'topics/orders/partitions');
  await ui.open('#/');
  await expect(page.getByText(`Broker 1 advertises 127.0.0.1:${mapping.port}, but its listener CLIENTS`)).toBeVisible();
  await expect(status(page)).toHaveText('Unknown');
  const { unchecked } = await cluster.api('GET', 'overview');
  expect(unchecked).toEqual(['No client has reached broker 1 through the advertised port yet.']);
});

for (const command of ['cluster explain', 'produce orders -v hello']) {
  test(`a mapped port is healthy after ${command}`, full, async ({ page, start, mapping }) => {
    const { cluster, ui } = await start({ args: oneNode });
    await cluster.cli('topic create orders');
    mapping.target = Number(cluster.bootstrap.split(':')[1]);
    await cluster.advertise(1, mapping.port);
    await ui.open('#/');
    await expect(status(page)).toHaveText('Unknown');
    await cluster.cli(command);
    await expect(status(page)).toHaveText('Healthy');
  });
}

test('hidden topics and groups make the check partial', full, async ({ page, start }) => {
  const { cluster, ui } = await start({ secured: true, args: oneNode });
  await cluster.cli('topic create orders');
  await cluster.cli('produce orders -v hello');
  await cluster.cli('group reset billing -t orders --to-offset 0 --execute');
  await cluster.cli('acl add alice describe --cluster');
  await ui.open('#/', { user: 'alice' });
  await expect(page.getByRole('img', { name: /^Throughput/ }).or(page.getByLabel('Time range')).first()).toBeVisible();
  await expect(status(page)).not.toHaveText('Healthy');
  await expect(page.getByRole('main')).not.toContainText(/no records yet|No problems found/);
  const overview = await (await page.request.get(`${cluster.urls[1]}/api/v1/overview`)).json();
  expect(overview.unchecked).toContain('Topics and groups on which you lack DESCRIBE were not checked.');
});

test('offsets and transactions are unavailable without a quorum', full, async ({ page, start }) => {
  const { cluster, ui } = await start();
  await cluster.cli('topic create orders -p 1 -r 1');
  await cluster.cli('reassign run orders:0 --replicas 2');
  await cluster.cli('group reset billing -t orders --to-offset 0 --execute');
  await cluster.kill(2);
  await cluster.kill(3);
  await ui.open('#/cluster/transactions');
  await expect(page.getByText('Unavailable', { exact: true })).toHaveCount(2, { timeout: 40_000 });
  await expect(page.getByRole('main')).not.toContainText(/No open transactions|No blocked partitions/);

  await ui.open('#/groups/billing');
  await expect(page.getByText('Unavailable', { exact: true })).toBeVisible();
  await expect(page.getByRole('main')).not.toContainText('No offsets');
});

test('a deletion reports that backups fail', full, async ({ page, start, folder }) => {
  const { cluster, ui } = await start({ args: withBackups(folder, 'remote.log.manager.task.interval.ms=100') });
  await createBackedUpTopic(cluster);
  renameSync(`${folder}/store`, `${folder}/unmounted`);
  await cluster.cli('produce orders', 'c\n');
  await expect.poll(() => cluster.cli('-o json cluster explain')).toContain('uploads_failing');
  await ui.open('#/topics/orders');
  await press(page, 'Actions');
  await press(page, 'Delete topic');
  await expect(page.getByRole('dialog')).toContainText('This can be permanent: uploads are failing on broker 1');
  await expect(page.getByRole('dialog')).not.toContainText('can be restored');
});

test('a restore waits after a restart', full, async ({ page, start, folder }) => {
  const { cluster, ui } = await start({ args: withBackups(folder, 'remote.log.manager.task.interval.ms=5000') });
  const dialog = page.getByRole('dialog');
  await createBackedUpTopic(cluster);
  await cluster.kill(1);
  await cluster.start(1);
  const inCli = cluster.cli(`topic restore orders --at ${Date.now()} --as by-cli --execute`);
  await ui.open('#/topics/orders');
  await press(page, 'Actions');
  await press(page, 'Restore as a new topic');
  await dialog.getByLabel('Local time').fill('2100-01-01T00:00');
  await press(dialog, 'Preview');
  await press(dialog, 'Restore');
  await expect(dialog).toContainText('Waiting to start the restore');
  await expect(page.getByText('Restored topic orders-restored')).toBeVisible({ timeout: 60_000 });
  await inCli;
  for (const topic of ['orders-restored', 'by-cli']) {
    expect(await cluster.cli(`consume ${topic} --from-beginning --until end`)).toBe('a\nb\n');
  }
});

test('a throttle that outlives its reassignment is a finding', full, async ({ page, start }) => {
  const { cluster, ui } = await start({ args: ['--nodes', '2'] });
  await cluster.cli('topic create orders -p 1 -r 1');
  await cluster.cli('produce orders', `${'x'.repeat(100_000)}\n`.repeat(60));
  await ui.open('#/topics/orders');
  await press(page, 'Actions');
  await press(page, 'Change replication factor');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Replication factor').fill('2');
  await dialog.getByLabel('Throttle per broker').fill('1');
  await press(dialog, 'Preview');
  await expect(dialog).toContainText('at up to 1 MiB/s per broker');
  for (const risk of await dialog.getByLabel('I accept these risks').all()) await risk.check();
  await press(dialog, 'Start reassignment');
  await expect(dialog).toBeHidden();
  await page.reload();
  await ui.open('#/');
  const finding = page.getByText(/^Replication is throttled to .* but no reassignment is in progress/);
  await expect(finding).toBeVisible({ timeout: 40_000 });
  expect(await cluster.cli('cluster explain', '', 'stderr')).toContain('Replication is throttled');
  await page.getByRole('link', { name: 'View reassignments' }).click();
  await press(page, 'Remove throttle');
  await press(page.getByRole('dialog'), 'Remove');
  await expect(page.getByText('Removed the replication throttle')).toBeVisible();
  await ui.open('#/');
  await expect(finding).toBeHidden();
});

test('"View disks" shows the state of a slow disk', full, async ({ page, start, folder }) => {
  const { cluster, ui } = await start({ args: [...oneNode, '--hang-flag', `${folder}/hang`] });
  await ui.open('#/');
  writeFileSync(`${folder}/hang`, '');
  cluster.spawn('topic create orders');
  await page.locator('.notice', { hasText: 'Disk is slow' }).getByRole('link', { name: 'View disks' })
    .click({ timeout: 60_000 });
  await expect(page.getByRole('table', { name: 'Disks' }).locator('.badge')).toHaveText(['Slow']);
});
