import { expect, test } from './harness.js';

const report = '**/api/v1/authorized-operations';

test('disables the actions that the user is not authorized to perform', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  const action = (name) => page.getByRole('button', { name, exact: true });
  const grant = (operation) => cluster.api('POST', 'acls', {
    principal: 'perm-erin', operations: [operation],
    resources: [{ resource_type: 'TOPIC', resource_name: 'perm-orders' }],
  });
  await cluster.cli('topic create perm-orders');
  await grant('ALTER');
  await cluster.api('POST', 'users', { user: 'perm-erin', password: 'erin-secret' });
  await ui.open('#/topics/perm-orders', { user: 'perm-erin', password: 'erin-secret' });
  await action('Actions').click();
  const reason = 'Not authorized: requires DELETE on topic perm-orders.';
  await expect(action('Delete topic')).toBeDisabled();
  await expect(action('Delete topic')).toHaveAccessibleDescription(reason);
  expect(await action('Delete topic').evaluate((item) => getComputedStyle(item, '::after').content)).toContain(reason);
  await expect(action('Elect preferred leaders')).toHaveAccessibleDescription(/ALTER on the cluster/);
  await expect(action('Add partitions')).toBeEnabled();
  await ui.expectAccessible();
  await ui.screenshot('permissions');
  await action('Delete topic').focus();
  await page.keyboard.press('Enter');
  await expect(page.getByText(reason)).toBeVisible();
  await expect(page.getByRole('dialog')).toHaveCount(0);

  await action('Actions').click();
  await grant('DELETE');
  await expect(async () => {
    await ui.refresh();
    await expect(action('Delete topic')).toBeEnabled({ timeout: 1000 });
  }).toPass();

  // Unknown permissions leave an action enabled.
  await expect(action('Elect preferred leaders')).toBeDisabled();
  await page.route(report, (route) => route.fulfill({ status: 404, json: { error: 'NOT_FOUND' } }));
  await ui.refresh();
  await expect(action('Elect preferred leaders')).toBeEnabled();
});

test('requests no permissions without an authorizer', async ({ page, ui, cluster }) => {
  test.skip(cluster.secured);
  const requests = [];
  page.on('request', (request) => request.url().includes('authorized-operations') && requests.push(request.url()));
  await ui.open('#/security/quotas');
  await page.getByRole('button', { name: 'Set quota' }).click();
  await expect(page.getByRole('dialog')).toBeVisible();
  expect(requests).toEqual([]);
});
