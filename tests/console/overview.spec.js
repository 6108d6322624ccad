import { driver, expect, markup, serveWorkTree, test } from './harness.js';
import { startCluster } from './support/cluster.js';

test('the overview shows charts and leads to a lagging group', async ({ page, ui, cluster }) => {
  await ui.open('#/');
  await expect(page.getByRole('link', { name: /^Brokers 3 of 3/ })).toBeVisible();
  await expect(page.getByRole('img', { name: /^Throughput\. In: latest/ })).toBeVisible();
  const request = page.waitForRequest(/history\?minutes=5$/);
  await page.getByLabel('Time range').selectOption('Last 5 minutes');
  await request;
  await expect(page).toHaveURL(/minutes=5$/);
  const groups = page.getByRole('table', { name: 'Groups with the most lag' });
  await groups.getByRole('link', { name: 'shop-analytics' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('shop-analytics');
  for (const tile of [/^Stored/, /^Produced/, /^Consumed/, /^Consumer lag/]) {
    await ui.open('#/');
    await page.getByRole('link', { name: tile }).click();
    await expect(page.getByRole('table', { name: /^(Topics|Groups)$/ })).toBeVisible();
  }

  if (!cluster.secured) return;
  await ui.open('#/', { user: 'alice' });
  await expect(page.getByText('Health was only partly checked')).toBeVisible();
  await expect(page.getByRole('main')).not.toContainText(/shop|Get started|Permission denied/);
});

test('events are filtered, and show names as text', async ({ page, ui, cluster }) => {
  const group = `events ${markup}`;
  await cluster.cli('topic create events.example');
  await cluster.cli(['group', 'reset', group, '-t', 'events.example', '--to-offset', '0', '--execute']);
  await ui.open('#/events?topic=events.example');
  await expect(page.getByRole('link', { name: group })).toBeVisible();
  await page.getByLabel('Search events').fill('created');
  await expect(page.locator('tbody tr')).toHaveText([/Topic events\.example was created with \d+ partition/]);
  await expect(page.locator('.sentence').getByRole('link')).toHaveText(['events.example']);
  await page.getByLabel('Level').selectOption('Warnings');
  await expect(page.getByText('No matches')).toBeVisible();
});

test('an empty cluster shows the first steps, and a failure its cause @full', async ({ page, context, secured }) => {
  const cluster = await startCluster({ secured });
  try {
    if (process.env.JACKDAW_WORK_TREE) await serveWorkTree(context, cluster.urls[1]);
    const ui = driver(page, cluster);
    await ui.open('#/');
    await expect(page.getByText(`bootstrap.servers=${cluster.bootstrap.split(',')[0]}`)).toBeVisible();
    await ui.expectAccessible();
    await ui.screenshot('overview-empty');

    await cluster.cli('topic create orders -p 6');
    await cluster.cli('topic create unreplicated -p 3 -r 1');
    await cluster.cli('produce orders -v hello');
    await cluster.kill(3);
    const offline = page.locator('.notice', { hasText: '1 partition offline' });
    await expect(offline.getByRole('link', { name: 'unreplicated' })).toBeVisible({ timeout: 30_000 });
    await expect(page.getByText('Get started')).toBeHidden();
    await expect(page.getByText(/No data from broker 3 /)).toBeVisible({ timeout: 30_000 });
    await ui.expectAccessible();
    await ui.screenshot('overview-failure');
    await ui.open('#/events');
    await ui.screenshot('events-failure');
  } finally {
    await cluster.close();
  }
});
