import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from './harness.js';
import { root } from './support/cluster.js';

async function startFlood(cluster, ...options) {
  await cluster.cli('topic create flooded -p 1 -r 1');
  const [{ partitions: [{ leader }] }] = JSON.parse(await cluster.cli('-o json topic describe flooded'));
  const port = cluster.bootstrap.split(',')[leader - 1].split(':')[1];
  return spawn('python3', [`${root}tests/system/support/flood.py`, port, 'flooded', ...options]);
}

test('finds and throttles a flooding client among 50', async ({ page, ui, cluster }) => {
  test.skip(cluster.secured);
  const load = await startFlood(cluster);
  try {
    await expect.poll(async () => (await cluster.api('GET', 'clients?topic=flooded')).total).toBe(50);
    await ui.open('#/cluster/clients');
    const first = page.getByRole('row').nth(1);
    await expect(first).toContainText('app-17');
    await first.getByRole('button', { name: 'Throttle' }).click();
    await page.getByRole('dialog').getByLabel('New limit').fill('0.05');
    await page.getByRole('button', { name: 'Save' }).click();
    await expect(first).toContainText(/\d m?s/, { timeout: 20_000 });
    await ui.screenshot('clients');
    const { items } = await cluster.api('GET', 'clients');
    expect(items.filter((c) => c.average_throttle_ms > 0).map((c) => c.client_id)).toEqual(['app-17']);
    await first.getByRole('link', { name: 'flooded' }).click();
    await expect(page.getByRole('row', { name: 'Writer' })).toHaveCount(50);
  } finally {
    load.kill();
    await cluster.cli('quota unset --user ANONYMOUS --client-id app-17 producer_byte_rate');
    await cluster.api('DELETE', 'topics/flooded');
  }
});

test('attributes a flood with changing client IDs to its principal', async ({ page, ui, cluster }) => {
  test.skip(cluster.secured);
  await once(await startFlood(cluster, '--changing-ids'), 'exit');
  try {
    await ui.open('#/cluster/clients');
    await expect(page.getByText(/Too many clients to list/)).toBeVisible();
    await page.getByRole('link', { name: 'totals by principal' }).click();
    await expect(page.getByRole('row', { name: 'All User:ANONYMOUS' })).toBeVisible();
  } finally {
    await cluster.api('DELETE', 'topics/flooded');
  }
});

test('shows the last write and the last read of a topic', async ({ page, ui, cluster }) => {
  await cluster.cli('topic create unread -p 1');
  try {
    await cluster.cli('produce unread -v x');
    await ui.open('#/cluster/topic_usage?q=unread');
    await expect(page.getByRole('row', { name: /unread (just now|.* ago) None since/ })).toBeVisible();
    await page.getByRole('link', { name: 'unread' }).click();
    await expect(page.getByRole('definition')).toHaveText([/just now|ago/, /None since/]);
  } finally {
    await cluster.api('DELETE', 'topics/unread');
  }
});
