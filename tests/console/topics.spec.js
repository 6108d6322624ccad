import { expect, test } from './harness.js';

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

async function openAction(page, name) {
  await press(page, 'Actions');
  await press(page, name);
  return page.getByRole('dialog', { name });
}

test('creates, configures, empties and deletes a topic', async ({ page, ui, cluster }) => {
  await ui.open('#/topics');
  await press(page, 'Create topic');
  await page.getByLabel('Name', { exact: true }).fill('topics.life');
  await page.getByLabel('Retention time').fill('30d');
  await ui.screenshot('topics-create');
  await press(page, 'Create');
  await expect(page.getByRole('heading', { name: 'topics.life' })).toBeVisible();
  await cluster.cli('produce topics.life', 'a\nb\nc\n');

  await page.getByRole('link', { name: 'Settings' }).click();
  await press(page, 'Edit retention.ms');
  await page.getByLabel('Value', { exact: true }).fill('1d');
  await press(page, 'Preview');
  await expect(page.getByText('older than 1 d will be deleted')).toBeVisible();
  await ui.screenshot('topics-confirm');
  await page.getByLabel('I accept this risk').check();
  await press(page, 'Save');
  await expect(page.getByRole('row', { name: /^retention\.ms/ })).toContainText('86400000 (1 d)');
  await ui.screenshot('topics-settings');

  let dialog = await openAction(page, 'Delete records');
  await dialog.getByLabel('Records').selectOption('all');
  await press(dialog, 'Preview');
  await dialog.getByLabel('to confirm').fill('topics.life');
  await cluster.cli('produce topics.life', 'after the preview\n');
  await ui.expectAccessible();
  await ui.screenshot('topics-delete-records');
  await press(dialog, 'Delete records');
  await expect(dialog).toBeHidden();
  expect((await cluster.api('GET', 'topics/topics.life/partitions')).items).toMatchObject([{ first: 3, end: 4 }]);

  dialog = await openAction(page, 'Delete topic');
  await dialog.getByLabel('to confirm').fill('topics.life');
  await press(dialog, 'Delete topic');
  await expect(page.getByRole('link', { name: 'shop.orders', exact: true })).toBeVisible();
  await expect(page.getByRole('link', { name: 'topics.life' })).toBeHidden();
});

test('adds partitions, lowers the replication factor and cancels a reassignment', async ({ page, ui, cluster }) => {
  await cluster.api('POST', 'topics', { topic: 'topics.moves' });
  await cluster.cli('produce topics.moves', `${'x'.repeat(100_000)}\n`.repeat(60));
  await ui.open('#/topics/topics.moves?retention=0');
  await expect(page.getByRole('dialog')).toContainText('retention.ms is 7 d');
  await ui.screenshot('topics-retention');
  await press(page, 'Close');
  await press(await openAction(page, 'Add partitions'), 'Add partitions');
  await expect(page.getByRole('button', { name: 'Retention of partition 1' })).toBeVisible();

  const dialog = await openAction(page, 'Change replication factor');
  await dialog.getByLabel('Replication factor').fill('2');
  await press(dialog, 'Preview');
  await dialog.getByLabel('I accept these risks').check();
  await ui.screenshot('topics-factor');
  await press(dialog, 'Start reassignment');
  await expect(page.getByText('Replication factor 2')).toBeVisible();

  await cluster.cli('reassign run topics.moves:0 --replicas 3 --throttle 1k --no-wait');
  await ui.screenshot('topics-overview');
  await ui.open('#/cluster/reassignments');
  await expect(page.getByText('throttled to 1 KiB/s')).toBeVisible();
  await ui.screenshot('topics-reassignments');
  await press(page, 'Cancel topics.moves-0');
  await press(page, 'Revert replicas');
  await expect(page.getByText('No reassignments')).toBeVisible();
  await expect(page.getByText('throttled to')).toBeHidden();

  await ui.open('#/topics/topics.moves');
  await openAction(page, 'Change replication factor');
  await dialog.getByLabel('Replication factor').fill('3');
  await press(dialog, 'Preview');
  await expect(dialog).toContainText('at up to 50 MiB/s per broker');
  await ui.screenshot('topics-factor-throttle');
  for (const risk of await dialog.getByLabel('I accept these risks').all()) await risk.check();
  const removal = page.waitForResponse((response) => response.request().method() === 'DELETE');
  await press(dialog, 'Start reassignment');
  expect((await removal).ok()).toBe(true);
  await expect.poll(async () => (await cluster.api('GET', 'reassignments/throttle')).brokers).toEqual([]);
  await cluster.api('DELETE', 'topics/topics.moves');
});

test('sets and resets a broker setting @full', async ({ page, ui }) => {
  await ui.open('#/cluster/brokers/2?q=message.max.bytes');
  const setting = page.getByRole('row', { name: /^message\.max\.bytes/ });
  await press(page, 'Edit message.max.bytes');
  await page.getByLabel('Value', { exact: true }).fill('2M');
  await press(page, 'Preview');
  await ui.expectAccessible();
  await press(page, 'Save');
  await expect(setting).toContainText('2 MiB');
  await press(page, 'Reset message.max.bytes');
  await press(page, 'Reset');
  await expect(setting).not.toContainText('2 MiB');
});
