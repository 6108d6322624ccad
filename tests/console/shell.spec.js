import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { driver, expect, phone, test } from './harness.js';
import { startCluster } from './support/cluster.js';

const button = (page, name) => page.getByRole('button', { name, exact: true });
const section = (page, name) => page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name });

async function signIn(page, user, password) {
  const form = page.getByRole('dialog', { name: 'Sign in' });
  await form.getByLabel('Username').fill(user);
  await form.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
}

test('navigates with the keyboard and on a phone, and remembers the theme', async ({ page, ui }) => {
  await ui.open('#/no/such%page');
  await expect(page).toHaveTitle('Page not found · Jackdaw');
  await page.keyboard.press('Tab');
  await expect(page.getByRole('link', { name: 'Skip to content' })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('main')).toBeFocused();

  await section(page, 'Topics').press('Enter');
  await expect(page.getByRole('main')).toBeFocused();
  await expect(page).toHaveTitle('Topics · Jackdaw');
  await page.keyboard.type('/shop.pay');
  await expect(page.getByRole('row')).toHaveCount(2);
  await button(page, 'Create topic').press('Enter');
  await expect(page.getByRole('dialog').getByRole('textbox').first()).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(button(page, 'Create topic')).toBeFocused();

  await expect(page.locator('html')).toHaveCSS('color-scheme', 'light dark');
  await button(page, 'Dark theme').press('Enter');
  await page.reload();
  await expect(page.locator('html')).toHaveCSS('color-scheme', 'dark');
  await expect(page.getByRole('searchbox')).toHaveValue('shop.pay');

  await page.setViewportSize(phone);
  await button(page, 'Menu').click();
  await section(page, 'Events').click();
  await expect(section(page, 'Events')).toBeHidden();
  await page.goBack();
  await expect(page.getByRole('searchbox')).toHaveValue('shop.pay');
});

test('signs in, keeps a form when the session ends, and signs out', async ({ page, context, ui, cluster }) => {
  test.skip(!cluster.secured);
  await page.goto(`${cluster.urls[1]}/#/topics?q=shop`);
  await signIn(page, 'admin', 'wrong');
  await expect(page.getByRole('alert')).toBeVisible();
  await ui.expectAccessible();
  await ui.screenshot('sign-in');
  await signIn(page, 'admin', cluster.users.admin);
  await button(page, 'Create topic').click();
  const name = page.getByRole('dialog', { name: 'Create topic' }).getByRole('textbox').first();
  await name.fill('half-filled');

  await context.clearCookies();
  await ui.refresh();
  await expect(page.getByText('Your session has expired')).toBeVisible();
  await page.keyboard.press('Escape');
  await signIn(page, 'admin', cluster.users.admin);
  await expect(name).toBeFocused();
  await expect(name).toHaveValue('half-filled');

  await context.clearCookies();
  await ui.refresh();
  await signIn(page, 'alice', cluster.users.alice);
  await expect(page.getByRole('banner')).toContainText('alice');
  await expect(name).toBeHidden();
  await expect(page).toHaveURL(/#\/topics\?q=shop$/);

  await page.goto(`${cluster.urls[1]}/#/topics/shop.orders`);
  await expect(page.getByRole('link', { name: 'Why is this denied?' }).first()).toHaveAttribute('href', /shop.orders/);
  await ui.screenshot('denied');
  await button(page, 'Sign out').click();
  await expect(page).toHaveTitle('Sign in · Jackdaw');
});

test('warns if a sign-out has not reached all brokers', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  await ui.open('#/topics');
  await page.route('**/api/v1/session', async (route) => {
    if (route.request().method() !== 'DELETE') return route.fallback();
    await page.context().clearCookies();
    return route.fulfill({ json: { revocation_pending: true } });
  });
  await button(page, 'Sign out').click();
  await expect(page.getByRole('alert')).toContainText('other brokers may still accept');
});

test('Escape closes neither the sign-in form nor the dialog behind it', async ({ page, context, ui, cluster }) => {
  test.skip(!cluster.secured);
  await ui.open('#/topics');
  await button(page, 'Create topic').click();
  const name = page.getByRole('dialog', { name: 'Create topic' }).getByRole('textbox').first();
  await name.fill('half-filled');
  await context.clearCookies();
  await ui.refresh();
  const username = page.getByLabel('Username');
  await expect(username).toBeFocused();

  // A busy browser delivers the close event late. Withholding it shows where the keys go in the meantime.
  await page.evaluate(() => addEventListener('close', (event) => event.stopPropagation(), { capture: true }));
  // Browsers let a page cancel only the first of several close requests.
  for (let i = 0; i < 3; i++) await page.keyboard.press('Escape');
  await page.keyboard.type('admin');
  await expect(username).toHaveValue('admin');
  await signIn(page, 'admin', cluster.users.admin);
  await expect(name).toBeFocused();
  await expect(name).toHaveValue('half-filled');
  await page.keyboard.press('Escape');
  await expect(name).toBeHidden();
});

test('works under a path prefix', async ({ page, cluster }) => {
  const prefix = '/tools/kafka';
  const outside = [];
  const proxy = createServer((incoming, outgoing) => {
    const { url, method, headers } = incoming;
    if (!url.startsWith(`${prefix}/`)) return outside.push(url) && outgoing.writeHead(404).end();
    incoming.pipe(request(cluster.urls[1] + url.slice(prefix.length), { method, headers },
      (response) => response.pipe(outgoing.writeHead(response.statusCode, response.headers))));
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  try {
    await page.goto(`http://127.0.0.1:${proxy.address().port}${prefix}/`);
    if (cluster.secured) await signIn(page, 'admin', cluster.users.admin);
    await expect(page.locator('canvas[width]').first()).toBeAttached();
    await section(page, 'Topics').click();
    await expect(page.getByRole('link', { name: 'shop.inventory' })).toBeVisible();
    expect(outside).toEqual([]);
  } finally {
    await page.close();
    proxy.close();
    proxy.closeAllConnections();
  }
});

test('disables changes in read-only mode', async ({ page }) => {
  const cluster = await startCluster({ args: ['--nodes', '1', '--read-only'] });
  try {
    await driver(page, cluster).open('#/topics');
    await expect(page.getByRole('banner')).toContainText('Read-only');
    await expect(button(page, 'Create topic').first()).toBeDisabled();
    await button(page, 'Create topic').first().press('Enter');
    await expect(page.getByRole('dialog')).toHaveCount(0);
  } finally {
    await cluster.close();
  }
});
