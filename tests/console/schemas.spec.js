import { expect, markup, test } from './harness.js';

const invoice = (more = '') => `{"type":"record","name":"Invoice","doc":"${markup}","fields":[
  {"name":"id","type":"long","default":9007199254740993}${more}]}`;

test('registers, checks, compares and deletes schemas', async ({ page, ui, cluster }) => {
  const dialog = page.getByRole('dialog');
  const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click();
  const schema = dialog.getByLabel('Schema', { exact: true });
  await ui.open('#/schemas');
  await ui.screenshot('schemas');
  await click('Register schema');
  await dialog.getByLabel('Subject', { exact: true }).fill('billing/invoice');
  await schema.fill(invoice());
  await click('Register');
  await expect(page.locator('pre')).toContainText('9007199254740993');
  await expect(page.locator('pre')).toContainText(markup);

  await click('New version');
  await schema.fill(invoice(',{"name":"tax","type":"int"}'));
  await click('Check compatibility');
  await expect(dialog).toContainText(/Incompatible with version 1.*tax/s);
  await ui.expectAccessible();
  await ui.screenshot('schemas-check');
  await schema.fill(invoice(',{"name":"tax","type":"int","default":0}'));
  await click('Register');
  await page.getByLabel('Compare with').selectOption('1');
  await expect(page.locator('pre')).toContainText('+    {"name": "tax"');
  await expect(page).toHaveURL(/version=2&from=1/);
  await ui.screenshot('schemas-diff');

  await click('Actions');
  await click('Change compatibility level');
  await dialog.getByLabel('Level', { exact: true }).selectOption('FULL');
  await click('Save');
  await expect(page.locator('dl')).toContainText('FULL');
  await click('Actions');
  await click('Delete version 2');
  await click('Delete', dialog);
  await expect(page.getByLabel('Version', { exact: true })).toHaveValue('1');
  expect(await cluster.api('GET', 'subjects/billing%2Finvoice'))
    .toMatchObject({ versions: [1], deleted_versions: [2] });

  await ui.open('#/schemas/shop.payments-value');
  await expect(page.getByRole('link', { name: 'shop.payments', exact: true })).toBeVisible();
  await ui.screenshot('schemas-subject');
});
