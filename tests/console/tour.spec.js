import { expect, phone, test } from './harness.js';

const views = ['', 'topics', 'topics/shop.orders', 'topics/shop.orders/records', 'topics/shop.orders/groups',
  'topics/shop.orders/settings', 'topics/shop.orders.dlq/records', 'groups', 'groups/shop-billing',
  'groups/shop-billing/members', 'groups/shop-billing/rebalances',
  'groups/shop-analytics', 'schemas', 'schemas/shop.payments-value', 'security/users', 'security/acls',
  'security/explain', 'security/quotas', 'cluster/brokers', 'cluster/disks', 'cluster/quorum', 'cluster/reassignments',
  'cluster/brokers/1', 'cluster/transactions', 'cluster/production', 'links', 'events', 'security/audit',
  'cluster/clients', 'cluster/topic_usage', 'topics/shop.orders/clients'];

const nameOf = (view) => view.replaceAll('/', '-') || 'overview';

async function visit({ page, ui }, view, options) {
  await ui.open(`#/${view}`, options);
  expect.soft(await page.getByRole('main').innerText(), view)
    .not.toMatch(/Failed to load|Page not found|undefined|NaN|\[object /);
}

test('every page fits a phone', async ({ page, ui, cluster }) => {
  const longName = 'warehouse.fulfillment.europe_west.inventory_reservations.repartitioned_by_customer.v2';
  await cluster.cli(`topic create ${longName}`);
  await cluster.cli(`group reset ${longName} -t ${longName} --to-earliest --execute`);
  await page.setViewportSize(phone);
  for (const view of [...views, `topics/${longName}`, `groups/${longName}`]) {
    await visit({ page, ui }, view);
    expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), view).toBeLessThanOrEqual(phone.width);
    const overlapping = await page.locator('td:not(.truncate)').evaluateAll((cells) => cells
      .filter((cell) => cell.scrollWidth > cell.clientWidth + 1).map((cell) => cell.textContent));
    expect.soft(overlapping, view).toEqual([]);
  }
});

test('every page is accessible in both themes @full', async ({ page, ui }) => {
  test.slow();
  for (const view of views) {
    await page.emulateMedia({ colorScheme: 'light' });
    await visit({ page, ui }, view);
    await ui.expectAccessible();
    await page.emulateMedia({ colorScheme: 'dark' });
    await ui.expectAccessible({ runOnly: ['color-contrast', 'link-in-text-block'] });
    await ui.screenshot(`tour-${nameOf(view)}`);
  }
});

test('no page fails for a user without ACLs @full', async ({ page, ui, cluster }) => {
  test.skip(!cluster.secured);
  for (const view of views) await visit({ page, ui }, view, { user: 'alice' });
});

test('every page works after a node is killed', async ({ page, ui, cluster }) => {
  await ui.open('#/topics', { node: 3 });
  await cluster.kill(3);
  await ui.refresh();
  await expect(page.getByText('Showing stale data')).toBeVisible();
  await expect(page.getByRole('link', { name: 'shop.orders', exact: true })).toBeVisible();

  for (const view of views) await visit({ page, ui }, view);
  await ui.open('#/cluster/disks');
  await expect(page.getByText('Partial results')).toBeVisible();
  await ui.open('#/');
  await ui.expectAccessible();
  await ui.screenshot('tour-node-down');
});
