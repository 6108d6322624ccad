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

const orderSchema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'string' },
  { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } }] });
const shopProto = `syntax = "proto3"; package shop;
  message Customer { string id = 1; } message Order { int64 cents = 1; string id = 2; }`;
const selectedText = (editor) => editor.evaluate((area) => area.value.slice(area.selectionStart, area.selectionEnd));
const exactly = (scope, label) => scope.getByLabel(label, { exact: true });

async function addCondition(page, field, operator, value) {
  await click(page, 'Add condition');
  const condition = page.getByRole('group', { name: 'Condition' }).last();
  await exactly(condition, 'Field').fill(field);
  await condition.getByLabel('Operator').selectOption(operator);
  await exactly(condition, 'Value').fill(value);
  return condition;
}

test("finds yesterday's large orders, and keeps the search and columns in the URL", async ({ page, ui, cluster }) => {
  const rows = rowsOf(page);
  const topic = 'records.orders';
  await cluster.cli(`topic create ${topic}`);
  await cluster.api('POST', `subjects/${topic}-value/versions`, { schema: orderSchema });
  const noon = (days) => new Date(new Date().setHours(12 + 24 * days, 0, 0, 0)).getTime();
  for (const [id, amount, days] of [['old', '500.00', -2], ['Small', '99.99', -1], ['large', '100.01', -1],
    ['new', '300.00', 0]]) {
    await cluster.api('POST', `topics/${topic}/records`, {
      value: JSON.stringify({ id, amount }), value_format: 'registry', json_style: 'readable', partition: 0,
      timestamp: days ? noon(days) : Date.now(),
    });
  }
  await ui.open(`#/topics/${topic}/records`);
  await expect(page.locator('datalist option[value="value.amount"]')).toHaveCount(1);
  await addCondition(page, 'amount', 'greater', '100.00');
  await page.getByLabel('Time range').selectOption('yesterday');
  await expect(rows).toHaveText([/large.*100\.01/]);
  await expect(page.getByRole('columnheader', { name: 'amount' })).toBeVisible();

  await click(page, 'Columns');
  await page.getByRole('dialog').getByLabel('value.amount').check();
  await click(page, 'Apply');
  await expect(page).toHaveURL(/columns=/);
  await page.reload();
  await expect(rows.getByRole('cell', { name: '100.01', exact: true })).toBeVisible();
  await expect(rows).toHaveCount(1);
  await ui.expectAccessible();
  await ui.screenshot('records-conditions');

  await (await addCondition(page, 'value.id', 'equals', 'SMALL')).getByLabel('Ignore case').check();
  await exactly(page, 'Match').selectOption('any');
  await expect(rows).toHaveText([/Small/, /large/]);
  await page.getByLabel('Time range').selectOption('');
  await expect(rows).toHaveCount(4);
});

test('produces from a template, selects the invalid field and marks plain JSON', async ({ page, ui, cluster }) => {
  const dialog = page.getByRole('dialog');
  const editor = exactly(dialog, 'Value');
  await cluster.cli('topic create records.template');
  await cluster.api('POST', 'subjects/records.template-value/versions', { schema: orderSchema });
  await ui.open('#/topics/records.template/records');
  await click(page, 'Produce');
  await expect(editor).toHaveValue(/"amount": /);
  await editor.fill('{"id": "a", "amount": "12.345"}');
  await click(dialog, 'Produce');
  await expect(editor).toBeFocused();
  expect(await selectedText(editor)).toBe('"amount": "12.345"');
  await expect(dialog.getByRole('alert')).toHaveText([/amount/]);
  await ui.expectAccessible();
  await ui.screenshot('records-invalid-field');
  await editor.fill('{"id": "a", "amount": "12.34"}');
  await click(dialog, 'Produce');
  await expect(rowsOf(page)).toHaveText([/"12\.34"/]);

  await cluster.api('POST', 'topics/records.template/records', { value: '{"id": "b"}', value_format: 'text' });
  await click(page, 'Refresh');
  await expect(rowsOf(page).locator('.badge.danger')).toHaveText(['malformed']);
});

test('edits one part of a record and keeps the bytes of the others', async ({ page, ui, cluster }) => {
  const dialog = page.getByRole('dialog', { name: 'Edit and resend record' });
  const path = 'topics/records.edit/records';
  await cluster.cli('topic create records.edit');
  await cluster.api('POST', path, {
    key: 'ff00', key_format: 'hex', value: 'x'.repeat(600_000), partition: 0,
    headers: [{ key: 'mixed', value: 'a\r\nb\nc' }, { key: 'trace', value: 'one\r\ntwo' }],
  });
  await ui.open('#/topics/records.edit/records?partition=0&offset=0');
  await click(page, 'Edit and resend');
  await expect(dialog).toContainText('too large to edit');
  await dialog.getByLabel('Header value').last().fill('one\nthree');
  await ui.expectAccessible();
  await ui.screenshot('records-edit');
  await click(dialog, 'Resend');
  await expect(dialog).toBeHidden();
  const record = await cluster.api('GET', `${path}/0/1`);
  expect([record.key, record.value_info.size_bytes, ...record.headers.map((header) => header.value)])
    .toEqual(['ff00', 600_000, 'a\r\nb\nc', 'one\r\nthree']);
});

test('reads a windowed count, and Protobuf with a .proto file', async ({ page, ui, cluster }) => {
  const dialog = page.getByRole('dialog');
  await cluster.cli('topic create records.counts records.proto');
  await cluster.api('POST', 'topics/records.counts/records',
    { key: '{"key":"eu","start":"2024-05-01T10:00:00Z"}', key_window: 'time', value: '42', value_format: 'int64' });
  await ui.open('#/topics/records.counts/records');
  await click(page, 'Decode them');
  await page.getByLabel('Window size').fill('60000');
  await click(page, 'Search');
  // The window is shown in local time.
  await expect(rowsOf(page)).toHaveText([/"eu"2024-0.* \d\d:\d[05]:00 to \d\d:\d[16]:0042/]);
  await ui.screenshot('records-windowed');

  await cluster.api('POST', 'topics/records.proto/records', { value: '12016f', value_format: 'hex' });
  await ui.open('#/topics/records.proto/records?value_format=protobuf');
  await click(page, 'Add .proto file');
  await dialog.getByLabel('Choose a file')
    .setInputFiles({ name: 'shop.proto', mimeType: 'text/plain', buffer: Buffer.from(shopProto) });
  await dialog.getByLabel('Value message').selectOption('shop.Order');
  await ui.screenshot('records-proto');
  await click(dialog, 'Use schema');
  await expect(dialog).toBeHidden();
  await page.reload();
  await expect(rowsOf(page)).toHaveText([/Order.*"id": ?"o"/]);
  await click(page, 'Produce');
  await expect(exactly(dialog, 'Value')).toHaveValue(/cents/);
  await dialog.getByLabel('Value message').selectOption('shop.Customer');
  await expect(exactly(dialog, 'Value')).not.toHaveValue(/cents/);
});

test('selects rows with the keyboard', async ({ page, ui }) => {
  const all = page.getByLabel('Select all loaded records');
  await ui.open('#/topics/shop.orders/records');
  await expect(rowsOf(page)).toHaveCount(50);
  await all.press('Space');
  await rowsOf(page).first().getByRole('checkbox').press('Space');
  await expect(page.getByText('49 selected')).toBeVisible();
  await expect(all).toHaveJSProperty('indeterminate', true);
  await ui.expectAccessible();
  await ui.screenshot('records-selection');
  await click(page, 'Clear selection');
  await expect(page.locator('.records :checked')).toHaveCount(0);
});
