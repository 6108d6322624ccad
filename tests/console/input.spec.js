// Input that looks right, but would select other records or have no effect.
import { Buffer } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { expect, test } from './harness.js';

const click = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialogOf = (page) => page.getByRole('dialog').last();
const input = (scope, label) => scope.getByLabel(label, { exact: true }).locator('visible=true');
const recordSchema = (name) => JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type: 'int' }] });

async function openOrders({ page, ui, cluster }, topic, field, value) {
  await cluster.cli(`topic create ${topic}`);
  for (const status of ['PAID', 'OPEN']) {
    await cluster.api('POST', `topics/${topic}/records`, { value: JSON.stringify({ status }) });
  }
  await ui.open(`#/topics/${topic}/records`);
  await click(page, 'Add condition');
  const condition = page.getByRole('group', { name: 'Condition' });
  await input(condition, 'Field').fill(field);
  await condition.getByLabel('Operator').selectOption('not_equals');
  await input(condition, 'Value').fill(value);
  return input(condition, 'Value');
}

test('reads the value of a condition as the CLI does', async ({ page, ui, cluster }) => {
  const value = await openOrders({ page, ui, cluster }, 'quoted', 'status', '');
  for (const text of ["'PAID'", '"PAID"', 'PAID ']) {
    await value.fill('“PAID”');
    await click(page, 'Search');
    await expect(page.getByRole('alert')).toContainText('straight quotes');
    await value.fill(text);
    await click(page, 'Search');
    await expect(page.locator('tbody tr')).toHaveText([/OPEN/]);
  }
});

test('exports with a condition that was typed but not searched', async ({ page, ui, cluster }) => {
  await openOrders({ page, ui, cluster }, 'unsearched', 'status', 'PAID');
  await click(page, 'Export');
  const [file] = await Promise.all([page.waitForEvent('download'), click(dialogOf(page), 'Export')]);
  expect((await readFile(await file.path(), 'utf8')).match(/PAID|OPEN/g)).toEqual(['OPEN']);
});

test('rejects a resend whose negation has a misspelled field', async ({ page, ui, cluster }) => {
  await openOrders({ page, ui, cluster }, 'misspelled', 'stauts', 'PAID');
  await click(page, 'More');
  await click(page, 'Resend all records');
  await dialogOf(page).getByLabel('Target topic').fill('misspelled');
  await click(dialogOf(page), 'Preview');
  await expect(dialogOf(page).getByRole('alert')).toContainText('excludes no record');
});

test('rejects an import with the schema of another subject, unless allowed', async ({ page, ui, cluster }) => {
  const dialog = dialogOf(page);
  await cluster.cli('topic create refunds');
  await cluster.api('POST', 'subjects/refunds-value/versions', { schema: recordSchema('Refund') });
  const { id } = await cluster.api('POST', 'subjects/parcels-value/versions', { schema: recordSchema('Parcel') });
  await ui.open('#/topics/refunds/records');
  await click(page, 'More');
  await click(page, 'Import from a file');
  for (const row of [{ value: { id: 1 }, value_format: 'avro', value_schema_id: id },
    { value_base64: Buffer.from([0, 0, 0, id >> 8, id, 2]).toString('base64') }]) {
    await input(dialog, 'File')
      .setInputFiles({ name: 'rows.jsonl', mimeType: 'text/plain', buffer: Buffer.from(JSON.stringify(row)) });
    await Promise.all([page.waitForResponse('**/import/validate'), click(dialog, 'Preview')]);
    await expect(dialog.getByRole('alert')).toContainText("not a version of subject 'refunds-value'");
  }
  await dialog.getByText('More options').click();
  await dialog.getByLabel('Allow missing schema IDs').check();
  await click(dialog, 'Preview');
  await click(dialog, 'Import');
  await expect(dialog).toContainText('Imported 1 record.');
});

test('rejects names that would match nothing', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  for (const [view, open, fields, submit, corrected] of [
    ['security/quotas', 'Set quota', { User: 'User:alice', 'New limit (MiB/s)': '1' }, 'Save', 'alice'],
    ['security/acls', 'Add ACLs', { Principal: 'alice', Topic: 'orders ', Group: 'g' }, 'Preview', 'orders'],
    ['schemas', 'Register schema', { Subject: 'orders-value ', Schema: recordSchema('A') }, 'Register', 'orders-value'],
  ]) {
    await ui.open(`#/${view}`);
    await page.getByRole('button', { name: open }).first().click();
    for (const [label, text] of Object.entries(fields)) await input(dialogOf(page), label).fill(text);
    await click(dialogOf(page), submit);
    await expect(dialogOf(page).getByRole('alert')).toContainText(`Use "${corrected}"`);
  }
  await expect(cluster.api('POST', 'users', { user: 'User:bob', password: 'secret' })).rejects.toThrow('Invalid user');
  await expect(cluster.cli('quota set --user User:alice producer_byte_rate=1000')).rejects.toThrow('Use "alice"');
  await expect(cluster.cli('acl add user:alice read --topic orders')).rejects.toThrow('Use "User:alice"');
});
