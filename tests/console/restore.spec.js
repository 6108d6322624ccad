import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { driver, expect, serveWorkTree, test } from './harness.js';
import { startCluster } from './support/cluster.js';

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

async function restoresDeletions(page, cluster) {
  const ui = driver(page, cluster);
  const dialog = page.getByRole('dialog');
  const read = (topic) => cluster.cli(`consume ${topic} --from-beginning --until end`);
  const checkpoint = (end) => expect(async () => {
    const plan = await cluster.api('POST', 'topics/orders/restore/preview', { at_ms: Date.now(), new_name: 'unused' });
    expect(plan.partitions[0].end).toBe(end);
  }).toPass({ intervals: [100] });
  await cluster.cli('topic create orders -p 1 -c jackdaw.deletion.protection=true');
  await cluster.cli('produce orders', 'a\nb\n');
  await checkpoint(2);
  await ui.open('#/topics/orders');
  await expect(page.getByText('Protected', { exact: true })).toBeVisible();

  await cluster.cli('topic alter orders --set jackdaw.deletion.protection=false');
  await press(page, 'Actions');
  await press(page, 'Delete topic');
  await expect(dialog).toContainText('can be restored for 1 d');
  await dialog.getByRole('textbox').fill('orders');
  await press(dialog, 'Delete topic');

  await press(page, 'Restore topic');
  await press(dialog, 'Restore orders');
  await press(dialog, 'Preview');
  await expect(dialog).toContainText('new records reuse their offsets');
  await ui.screenshot('topics-restore');
  await press(dialog, 'Restore');
  await expect(page.getByText('Restored topic orders')).toBeVisible();
  expect(await read('orders')).toBe('a\nb\n');

  await cluster.cli('topic alter orders --set jackdaw.deletion.protection=false');
  await checkpoint(2);
  const mistake = Math.ceil(Date.now() / 1000) * 1000;
  await expect.poll(Date.now).toBeGreaterThan(mistake);
  await cluster.cli('produce orders', 'c\n');
  await checkpoint(3);
  await cluster.api('POST', 'topics/orders/delete-records', { partitions: [{ partition: 0, before: 3 }] });
  await press(page, 'Actions');
  await press(page, 'Restore as a new topic');
  await dialog.getByLabel('Local time').fill(new Date(mistake).toISOString().slice(0, 19).replace(/:00$/, ''));
  await press(dialog, 'Preview');
  await press(dialog, 'Restore');
  await expect(page.getByText('Restored topic orders-restored')).toBeVisible();
  expect(await read('orders-restored')).toBe('a\nb\nc\n');
}

test.use({ timezoneId: 'UTC' });

test('restores a deleted topic, and deleted records', { tag: '@full' }, async ({ page, context }) => {
  const store = mkdtempSync(`${tmpdir()}/jackdaw-store-`);
  const settings = [`jackdaw.remote.storage.url=file://${store}`, 'jackdaw.remote.storage.snapshot.interval.ms=200',
    'jackdaw.remote.storage.undo.ms=86400000', 'jackdaw.log.remote.backup=all',
    'remote.log.manager.task.interval.ms=100'];
  const cluster = await startCluster({ args: ['--nodes', '1', ...settings.flatMap((setting) => ['--set', setting])] });
  try {
    if (process.env.JACKDAW_WORK_TREE) await serveWorkTree(context, cluster.urls[1]);
    await restoresDeletions(page, cluster);
  } finally {
    await page.goto('about:blank');
    await cluster.close();
    rmSync(store, { recursive: true });
  }
});
