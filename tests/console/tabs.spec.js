import { expect, test } from './harness.js';

test('a sign-out locks the other tabs', async ({ page, context, ui, cluster }) => {
  test.skip(!cluster.secured);
  await ui.open('#/topics/shop.orders/records');
  await expect(page.locator('tbody tr').first()).toBeVisible();
  const other = await context.newPage();
  await other.goto(cluster.urls[1]);
  await other.getByRole('button', { name: 'Sign out' }).click();
  await expect(page).toHaveTitle('Sign in · Jackdaw');
  await expect(page.locator('tbody tr')).toHaveCount(0);
});

test('a tab reloads instead of acting as a user who signed in later', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  await ui.open('#/topics', { user: 'alice' });
  // The cookie changes without a message to this tab.
  await page.request.post(`${cluster.urls[1]}/api/v1/session`,
    { data: { username: 'admin', password: cluster.users.admin } });
  const status = page.waitForResponse((response) => response.request().method() === 'DELETE');
  await page.evaluate(async () => {
    (await import('./lib/kit.js')).api.delete('topics/shop.orders').catch(() => {});
  });
  expect((await status).status()).toBe(409);
  await expect(page.getByRole('banner')).toContainText('admin');
  expect(await cluster.cli('topic list')).toContain('shop.orders');
});
