import { expect, markup, test } from './harness.js';

function controls(page) {
  const dialog = page.getByRole('dialog');
  return {
    dialog,
    click: (name) => page.getByRole('button', { name, exact: true }).click(),
    input: (label) => dialog.getByLabel(label, { exact: true }).locator('visible=true'),
  };
}

test('creates a user, grants access and fixes a denial', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  const { dialog, click, input } = controls(page);
  await ui.open('#/security');
  await click('Create user');
  await input('Name').fill('sec-carol');
  await input('New password').fill('carol-secret');
  await input('Confirm password').fill('carol-secret');
  await click('Create');
  await ui.screenshot('security-users');
  await page.getByRole('row', { name: 'sec-carol' }).getByRole('link').click();
  await click('Add ACLs');
  await input('Topic').fill('sec-orders');
  await input('Group').fill(markup);
  await click('Preview');
  await expect(dialog.getByRole('row')).toHaveCount(4);
  await ui.expectAccessible();
  await ui.screenshot('security-add');
  await click('Add');
  await click(`Delete READ on ${markup} for User:sec-carol`);
  await click('Delete');
  await expect(page.getByRole('row')).toHaveCount(3);
  await ui.screenshot('security-acls');

  const link = '#/security/explain?principal=User:sec-carol&resource_type=topic&resource_name=sec-orders';
  await ui.open(`${link}&operation=read&group=sec-billing`);
  await expect(page.getByRole('row', { name: 'Denied' })).toContainText('sec-billing');
  await ui.screenshot('security-explain');
  for (const name of ['Add ACL', 'Preview', 'Add']) await click(name);
  await expect(page.getByRole('row', { name: 'Allowed' })).toHaveCount(2);
  await ui.open(link, { user: 'sec-carol', password: 'carol-secret' });
  await expect(page.getByText('Ask an administrator')).toBeVisible();
});

test('warns administrators before they lock themselves out @full', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  const { dialog, click, input } = controls(page);
  await cluster.api('POST', 'users', { user: 'sec-dave', password: 'dave-secret' });
  await cluster.api('POST', 'acls', {
    principal: 'sec-dave', operations: ['ALTER'],
    resources: [{ resource_type: 'CLUSTER', resource_name: 'kafka-cluster' }],
  });
  await ui.open('#/security/acls', { user: 'sec-dave', password: 'dave-secret' });
  await click('Delete ALTER on kafka-cluster for User:sec-dave');
  await expect(dialog).toContainText('You will lock yourself out');
  await ui.screenshot('security-lockout');
  await click('Cancel');
  await click('Add ACLs');
  await input('Principal').fill('*');
  await input('Preset').selectOption('Custom');
  await input('Resource type').selectOption('CLUSTER');
  await input('Operation').selectOption('ALL');
  await input('Permission').selectOption('DENY');
  await click('Preview');
  await expect(dialog).toContainText('You will lock yourself out');
  await ui.open('#/security/users', { user: 'sec-dave' });
  await click('Delete sec-dave');
  await expect(dialog).toContainText('You will lock yourself out');
  await click('Cancel');
  await click('Change the password of sec-dave');
  await input('New password').fill('new-secret');
  await input('Confirm password').fill('new-secret');
  await click('Change password');
  await expect(page.getByRole('button', { name: 'Sign in' })).toBeVisible();
});

test('manages quotas, and explains how to enable ACLs', async ({ page, ui, cluster }) => {
  test.skip(cluster.secured);
  const { click, input } = controls(page);
  await ui.open('#/security/quotas?q=sec-');
  await click('Set quota');
  await input('New limit (MiB/s)').fill('1.5');
  await input('User scope').selectOption('default');
  await input('Client ID scope').selectOption('name');
  await input('Client ID').fill('sec-import');
  await ui.screenshot('security-quota');
  await click('Save');
  await click('Edit quota');
  await expect(input('New limit (MiB/s)')).toHaveValue('1.5');
  await input('New limit (MiB/s)').fill('2');
  await click('Save');
  await expect(page.getByRole('row', { name: 'sec-import' })).toContainText('2 MiB/s');
  expect((await cluster.api('GET', 'quotas?q=sec-')).items).toMatchObject([{ user_default: true, value: 2 << 20 }]);
  await ui.screenshot('security-quotas');
  await click('Remove quota');
  await click('Remove');
  await expect(page.getByText('No matches')).toBeVisible();

  await ui.open('#/security/acls');
  await expect(page.getByText('Authorization is not enabled')).toBeVisible();
  await ui.screenshot('security-disabled');
});
