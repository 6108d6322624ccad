import { spawn } from 'node:child_process';
import { expect, test } from './harness.js';
import { root } from './support/cluster.js';

test('finds and throttles a flooding client among 50', async ({ page, ui, cluster }) => {
  test.skip(cluster.secured);
  await cluster.cli('topic create flooded -p 1 -r 1');
  const [{ partitions: [{ leader }] }] = JSON.parse(await cluster.cli('-o json topic describe flooded'));
  const port = cluster.bootstrap.split(',')[leader - 1].split(':')[1];
  const load = spawn('python3', [`${root}tests/system/support/flood.py`, port, 'flooded']);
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
