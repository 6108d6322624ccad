import { expect, markup, test } from './harness.js';

const rowsOf = (page) => page.locator('.records tbody tr');
const click = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

test('pages, searches and cancels a search', async ({ page, ui }) => {
  const rows = rowsOf(page);
  await ui.open('#/topics/shop.orders/records');
  await expect(rows).toHaveCount(50);
  await ui.screenshot('records');
  await click(page, 'Load more');
  await expect(rows).toHaveCount(100);

  await page.getByLabel('Search by').selectOption('field');
  await page.getByLabel('Field path').fill('items.sku');
  await page.getByLabel('Equals').fill('sku-7');
  // Shortens the first step and leaves the second without a response.
  await page.route('**/records/search', (route) => {
    const body = route.request().postDataJSON();
    return body.cursor || route.continue({ postData: { ...body, limit: 5 } });
  });
  await click(page, 'Search');
  await expect(page.getByRole('progressbar')).toBeVisible();
  await ui.screenshot('records-search');
  await click(page, 'Cancel');
  await page.unroute('**/records/search');
  await click(page, 'Continue search');
  await expect(rows).toHaveCount(15);
  await expect(page).toHaveURL(/name=items.sku/);
});

test('produces and tails; markup stays text and numbers stay exact', async ({ page, ui, cluster }) => {
  const rows = rowsOf(page);
  const dialog = page.getByRole('dialog');
  await cluster.cli('topic create records.live');
  await ui.open('#/topics/records.live/records');
  await click(page, 'Live tail');
  await click(page, 'Produce');
  await click(dialog, 'Add header');
  for (const label of ['Key', 'Header key', 'Header value']) {
    await dialog.getByLabel(label, { exact: true }).fill(markup);
  }
  await dialog.getByLabel('Value', { exact: true }).fill(`{"id":9007199254740993,"tags":["${markup}",null],"more":{}}`);
  await ui.screenshot('records-produce');
  await click(dialog, 'Produce');
  await expect(rows).toContainText([markup]);

  await click(page, 'Pause');
  await cluster.api('POST', 'topics/records.live/records', { key: '', value: null });
  await click(page, 'Resume');
  await expect(rows.first().locator('.badge')).toHaveText(['empty', 'null']);
  await ui.screenshot('records-live');

  await rows.last().getByRole('link').click();
  await expect(dialog).toContainText('"id": 9007199254740993,');
  await expect(dialog.getByText(markup)).toHaveCount(4);
  await expect(page.locator('img[src=x]')).toHaveCount(0);
  await ui.expectAccessible();
  await ui.screenshot('records-details');
  await dialog.getByLabel('Value format').selectOption('hex');
  await expect(dialog).toContainText('7b 22 69 64');
});

test('resends the original of a dead-letter record that has no copy', async ({ page, ui, cluster }) => {
  await cluster.cli('topic create records.jobs records.dlq');
  await cluster.cli('produce records.jobs -v poison');
  const headers = Object.entries({ topic: 'records.jobs', partition: 0, offset: 0, message: markup });
  await cluster.api('POST', 'topics/records.dlq/records',
    { value: null, headers: headers.map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: String(value) })) });
  await ui.open('#/topics/records.dlq/records?partition=0&offset=0');
  await click(page, 'Resend');
  await expect(page.getByLabel('Target topic')).toHaveValue('records.jobs');
  await ui.screenshot('records-resend');
  await click(page.getByRole('dialog', { name: 'Resend record' }), 'Resend');
  await click(page, 'View');
  await expect(page.getByRole('dialog', { name: 'Partition 0, offset 1' })).toContainText('poison');

  await cluster.cli('produce records.jobs -v {}');
  await ui.open('#/topics/records.jobs/records');
  await page.getByLabel('Search by').selectOption('malformed');
  await expect(rowsOf(page)).toHaveText([/poison/, /poison/]);
  await page.goBack();
  await expect(rowsOf(page)).toHaveCount(3);
});
