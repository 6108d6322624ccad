import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect, markup, test as base } from './harness.js';
import { root } from './support/cluster.js';

const test = base.extend({
  /** Starts support/client.py. */
  async application({ cluster }, use) {
    const children = [];
    const credentials = Object.entries(cluster.librdkafka).map((pair) => pair.join('='));
    await use((mode, topic, ...settings) => {
      const child = spawn('python3', [`${root}tests/console/support/client.py`, mode, cluster.bootstrap, topic,
        ...credentials, ...settings], { stdio: ['pipe', 'pipe', 'inherit'] });
      children.push(child);
      const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
      return { readLine: async () => (await lines.next()).value, stop: () => child.stdin.end() };
    });
    for (const child of children) child.kill();
  },
});

const click = (scope, name) => scope.getByRole('button', { name, exact: true }).first().click();
const follow = (page, name) => page.getByRole('main').getByRole('link', { name, exact: true }).first().click();

test('finds, skips and resends the record that blocks a consumer', async ({ page, ui, cluster, application }) => {
  const poison = '{"invoice": 3, "total": 12,50}';
  await cluster.cli('topic create invoices -p 1');
  await cluster.cli('produce invoices', `{"invoice": 1}\n{"invoice": 2}\n${poison}\n{"invoice": 4}\n`);
  const start = (mode) => application(mode, 'invoices', 'group.id=invoicing', `client.id=${markup}`);
  const failing = start('strict');
  await ui.open('#/');
  await expect.poll(failing.readLine, { intervals: [0] }).toBe('2 failed');
  await ui.refresh();
  await follow(page, 'invoicing');
  const dialog = page.getByRole('dialog');

  await click(page, 'View record');
  await expect(dialog).toContainText(poison);
  await page.goBack();
  await follow(page, 'Members');
  await expect(page.getByRole('table', { name: 'Members' })).toContainText(markup);
  await ui.screenshot('group-members');
  await follow(page, 'Rebalances');
  await expect(page.getByRole('table', { name: 'Rebalances' })).toContainText(`${markup} at 127.0.0.1 joined`);
  await ui.screenshot('group-rebalances');
  await ui.open('#/groups/invoicing?stuck_after_seconds=1');
  await expect.poll(() => ui.refresh().then(() => page.getByRole('main').textContent()))
    .toContain('Partition 0 of invoices is stuck at offset 2');
  await ui.screenshot('group-stuck');

  await click(page, 'Skip record');
  await expect(dialog).toContainText(`Stop 1 consumer first${markup} at 127.0.0.1`);
  await expect(dialog).toContainText(poison);
  await ui.screenshot('group-skip');
  await ui.expectAccessible();
  failing.stop();
  await expect(dialog).toContainText('The group is empty');
  await click(dialog, 'Skip record');
  await expect(page.getByText('Skipped offset 2 in partition 0 of invoices')).toBeVisible();
  await ui.screenshot('group-skipped');

  const fixed = start('tolerant');
  await click(page, 'Open skipped record');
  await click(dialog, 'Resend');
  await click(page.getByRole('dialog', { name: 'Resend record' }), 'Resend');
  expect([await fixed.readLine(), await fixed.readLine()]).toEqual(['3 {"invoice": 4}', `4 ${poison}`]);
});

test('previews a reset, undoes it after a reload and deletes the group', async ({ page, ui, cluster }) => {
  const group = `../${markup}?#%ü`;
  const commit = (offset) =>
    cluster.cli(['group', 'reset', group, '-t', 'shop.orders:0', '--to-offset', offset, '--execute']);
  const offsets = async () =>
    JSON.parse(await cluster.cli(['-o', 'json', 'group', 'offsets', group])).map(({ current }) => current);
  await commit('5');
  await ui.open('#/groups?topic=shop.orders');
  await ui.screenshot('groups');
  await follow(page, group);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(group);
  await click(page, 'Reset offsets');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reset to').selectOption('offset');
  await dialog.getByLabel('Offset', { exact: true }).fill('20');
  await dialog.getByLabel('Topic').fill('shop.orders');
  await dialog.getByLabel('Partitions').fill('0-1, 3');
  await click(dialog, 'Preview');
  await expect(dialog).toContainText('Skips 15 records');
  await ui.screenshot('group-reset');
  await ui.expectAccessible();

  await commit('6');
  await click(dialog, 'Reset offsets');
  await expect(dialog.getByRole('alert')).toContainText('has moved from 5 to 6');
  await click(dialog, 'Preview');
  await click(dialog, 'Reset offsets');
  await expect(page.getByText('Reset 3 partitions')).toBeVisible();
  expect(await offsets()).toEqual([20, 20, 20]);

  await page.reload();
  await click(page, 'Undo');
  await click(dialog, 'Restore offsets');
  await expect(page.getByText('Restored 3 offsets')).toBeVisible();
  expect(await offsets()).toEqual([6]);

  await click(page, 'Actions');
  await click(page, 'Delete group');
  await dialog.getByRole('textbox').fill(group);
  await click(dialog, 'Delete group');
  await expect(page).toHaveURL(/#\/groups$/);
  await expect(offsets()).rejects.toThrow('does not exist');
});

test('proposes no record to skip without evidence', async ({ page, ui, cluster }) => {
  await cluster.cli('topic create notes -p 1');
  await cluster.cli('produce notes', 'first\nsecond\nthird\n');
  await cluster.cli('group reset readers -t notes --to-offset 1 --execute');
  await ui.open('#/groups/readers');
  await click(page, 'Skip record');
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('No record stands out as malformed');
  await expect(dialog.getByLabel('Offset in')).toHaveValue('');
  await dialog.getByLabel('Offset in').fill('1');
  await expect(dialog).toContainText('resume at offset 2');
  await cluster.cli('group delete readers');
});

test('aborts a transaction, and skips within a batch', async ({ page, ui, cluster, application }) => {
  await cluster.cli('topic create transfers -p 1');
  await application('transaction', 'transfers', 'transactional.id=transfer-service').readLine();
  await ui.open('#/cluster/transactions');
  await expect(page.getByRole('table', { name: 'Blocked partitions' })).toContainText('transfer-service');
  await ui.screenshot('transactions');
  await click(page.getByRole('row', { name: 'transfer-service' }), 'Abort');
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox').fill('transfer-service');
  await click(dialog, 'Abort transaction');
  await expect(dialog).toBeHidden();

  await cluster.cli('produce transfers', '{}\n{}\n{}\n{"id":\n{}\n');
  await cluster.cli('group reset .. -t transfers --to-earliest --execute');
  await ui.open('#/groups/..');
  await click(page, 'Skip record');
  await expect(dialog.getByLabel('Offset in')).toHaveValue('0');
  await expect(dialog).toContainText('Their next record is at offset 2.');
  await dialog.getByLabel('Offset in').fill('2');
  await expect(dialog).toContainText('resume at offset 3');
  await click(dialog, 'Skip record');
  await expect(page.getByRole('cell', { name: '3', exact: true })).toBeVisible();

  await click(page, 'Skip record');
  await expect(dialog).toContainText('Offset 5 is the first malformed record');
  await expect(dialog).toContainText('up to 2 earlier records');
  await ui.screenshot('group-skip-batch');
  // As a consumer that commits when it stops.
  await cluster.cli('group reset .. --to-offset 4 --execute');
  await ui.refresh();
  await expect(dialog).toContainText('up to 1 earlier record,');
  await click(dialog, 'Skip record');
  await expect(page.getByText('Skipped offsets 4 to 5')).toBeVisible();
  expect(JSON.parse(await cluster.cli('-o json group offsets ..'))[0].current).toBe(6);
  await cluster.cli('group delete ..');
});
