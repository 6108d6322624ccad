import { readFile } from 'node:fs/promises';
import { expect, markup, test } from './harness.js';

const click = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const numbered = (count) => Array.from({ length: count }, (_, index) => `job-${index}`);
const csvFile = (text) => ({ name: 'rows.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
const dialogOf = (page) => page.getByRole('dialog').last();

async function valuesOf(cluster, topic) {
  const values = [];
  for (let step; !step || step.has_more; values.push(...step.items.map(({ value }) => value))) {
    step = await cluster.api('POST', `topics/${topic}/records/search`,
      { order: 'oldest', limit: 500, cursor: step?.next_cursor });
  }
  return values.sort();
}

async function produceDeadLetters(cluster, queue, topic, values) {
  for (const [offset, value] of values.entries()) {
    const headers = Object.entries({ topic, partition: '0', offset: String(offset) })
      .map(([name, text]) => ({ key: `__connect.errors.${name}`, value: text }));
    await cluster.api('POST', `topics/${queue}/records`, { value, headers });
  }
}

async function openFromMenu(page, name) {
  await click(page, 'More');
  await click(page, name);
}

async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent('download'), click(dialogOf(page), name)]);
  return { name: file.suggestedFilename(), buffer: await readFile(await file.path()), mimeType: 'text/plain' };
}

/** Lets the server apply each request, but drops the responses after the first `delivered`. */
async function loseResponses(page, url, delivered) {
  const seen = { lost: 0 };
  await page.route(url, async (route) => {
    const response = await route.fetch();
    if (!response.ok() || delivered-- > 0) return route.fulfill({ response });
    await route.abort();
    seen.lost++;
  });
  return seen;
}

test('resends 200 dead letters once, despite lost responses and a reload', async ({ page, ui, cluster }) => {
  const dialog = dialogOf(page);
  await cluster.cli('topic create bulk.jobs bulk.dlq');
  await produceDeadLetters(cluster, 'bulk.dlq', 'bulk.jobs', numbered(200));
  await ui.open('#/topics/bulk.dlq/records');
  await click(page, 'Resend all');
  await dialog.getByLabel('Rate limit').fill('50');
  await click(dialog, 'Preview');
  await expect(dialog.getByRole('row', { name: /bulk.jobs 200/ })).toBeVisible();
  await ui.expectAccessible();
  await ui.screenshot('records-resend-preview');
  const seen = await loseResponses(page, '**/bulk.dlq/resend', 2);
  await click(dialog, 'Resend');
  await expect.poll(() => seen.lost).toBeGreaterThan(1);
  await expect(dialog).toContainText('Retrying');
  await ui.screenshot('records-resend-progress');
  await page.reload();
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await expect(page.getByText('The resend to bulk.jobs is unfinished')).toBeVisible();
  await ui.screenshot('records-resend-unfinished');
  await click(page, 'Resume resend');
  await expect(dialog).toContainText('Resent 200 records.', { timeout: 30_000 });
  await click(dialog, 'Done');
  await expect(page.getByText('is unfinished')).toHaveCount(0);
  expect(await valuesOf(cluster, 'bulk.jobs')).toEqual(numbered(200).sort());
});

test('an uncertain resend waits for an explicit choice', async ({ page, ui, cluster }) => {
  const dialog = dialogOf(page);
  await cluster.cli('topic create unsure.jobs unsure.dlq');
  await produceDeadLetters(cluster, 'unsure.dlq', 'unsure.jobs', numbered(2));
  await ui.open('#/topics/unsure.dlq/records');
  const accepted = [];
  await page.route('**/unsure.dlq/resend', (route) => {
    const { token, accept_duplicates: accepts } = route.request().postDataJSON();
    if (accepts) accepted.push(token);
    if (!token || accepted.length) return route.continue();
    return route.fulfill({ json: { next_token: token, uncertain: markup, skipped: [], rejected: [] } });
  });
  await openFromMenu(page, 'Resend all records');
  await click(dialog, 'Preview');
  await click(dialog, 'Resend');
  await expect(dialog).toContainText(markup);
  expect(await valuesOf(cluster, 'unsure.jobs')).toEqual([]);
  await click(dialog, 'Continue and accept duplicates');
  await expect(dialog).toContainText('Resent 2 records.');
  expect(new Set(accepted).size).toBe(1);
});

test('exports a topic, and resumes its import after a reload', async ({ page, ui, cluster }) => {
  const dialog = dialogOf(page);
  const values = ['=1+1', markup, 'a,"b"\nc'];
  await cluster.cli('topic create files.source files.copy');
  for (const value of values) await cluster.api('POST', 'topics/files.source/records', { key: 'k', value });
  await ui.open('#/topics/files.source/records');
  await click(page, 'Export');
  await dialog.getByLabel('File format').selectOption('csv');
  const file = await download(page, 'Export');
  expect(file.name).toBe('files.source.csv');
  await expect(dialog).toContainText('Exported 3 records');
  await ui.screenshot('records-export');

  await ui.open('#/topics/files.copy/records');
  await openFromMenu(page, 'Import from a file');
  await dialog.getByLabel('File', { exact: true }).setInputFiles(file);
  await click(dialog, 'Preview');
  await expect(dialog.locator('tbody tr')).toContainText(['=1+1', markup, 'a,"b"']);
  await ui.expectAccessible();
  await ui.screenshot('records-import');
  const seen = await loseResponses(page, '**/files.copy/import', 1);
  await click(dialog, 'Import');
  await expect.poll(() => seen.lost).toBeGreaterThan(0);
  await page.reload();
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await click(page, 'Resume import');
  await dialog.getByLabel('File', { exact: true }).setInputFiles(csvFile('value\nother\n'));
  await click(dialog, 'Resume');
  await expect(dialog).toContainText('This file differs');
  await dialog.getByLabel('File', { exact: true }).setInputFiles(file);
  await click(dialog, 'Resume');
  await expect(dialog).toContainText('Imported 3 records.');
  expect(await valuesOf(cluster, 'files.copy')).toEqual([...values].sort());
});

test('an invalid import file reports the line and writes nothing', async ({ page, ui, cluster }) => {
  const dialog = dialogOf(page);
  await cluster.cli('topic create files.invalid');
  await ui.open('#/topics/files.invalid/records');
  await openFromMenu(page, 'Import from a file');
  await dialog.getByLabel('File', { exact: true }).setInputFiles(csvFile('key,value\na,1\nb,"open\n'));
  await click(dialog, 'Preview');
  await expect(dialog.getByRole('alert')).toContainText(/line 3/i);
  expect(await valuesOf(cluster, 'files.invalid')).toEqual([]);
});

test('a cancelled export is marked as incomplete', async ({ page, ui }) => {
  const dialog = dialogOf(page);
  await ui.open('#/topics/shop.orders/records');
  // Announces a second chunk and leaves its request without a response.
  await page.route('**/shop.orders/export', async (route) => {
    if (route.request().postDataJSON().search.cursor) return;
    await route.fulfill({ json: { ...await (await route.fetch()).json(), has_more: true, next_cursor: 'next' } });
  });
  await click(page, 'Export');
  await click(dialog, 'Export');
  await expect(dialog).toContainText(/[1-9][\d,]* records/);
  await click(dialog, 'Cancel');
  await expect(dialog).toContainText('The export is incomplete');
  expect((await download(page, 'Download incomplete file')).name).toBe('shop.orders.incomplete.jsonl');
});
