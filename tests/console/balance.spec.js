import { expect, test } from './harness.js';

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

test('previews a balancing plan and starts its moves', async ({ page, ui, cluster }) => {
  const topic = 'balance.skewed';
  await cluster.api('POST', 'topics', { topic, partitions: 6, replication_factor: 1 });
  const replicas = async () => (await cluster.api('GET', `topics/${topic}/partitions`)).items.map((p) => p.replicas[0]);
  const partitions = (await replicas()).map((id, partition) => ({ partition, replicas: [id], new_replicas: [1] }));
  await cluster.api('POST', `topics/${topic}/reassignments`, { partitions, confirm: true });
  await expect.poll(async () => (await cluster.api('GET', 'reassignments')).total).toBe(0);

  // Other tests share the cluster, so only this topic's moves are sent.
  await page.route('**/api/v1/balance', (route) => {
    const body = route.request().postDataJSON();
    return route.continue({ postData: { ...body, partitions: body.partitions.filter((m) => m.topic === topic) } });
  });
  await ui.open('#/cluster/brokers');
  await press(page, 'Balance');
  const dialog = page.getByRole('dialog', { name: 'Balance the cluster' });
  await press(dialog, 'Preview');
  await expect(dialog).toContainText('at up to 50 MiB/s per broker');
  await expect(dialog.getByRole('row', { name: /Broker 1/ })).toContainText('→');
  await expect(dialog.getByRole('row', { name: /balance\.skewed/ }).first()).toContainText('Replica counts');
  await ui.expectAccessible();
  await ui.screenshot('cluster-balance');
  const removal = page.waitForResponse((response) => response.request().method() === 'DELETE');
  await press(dialog, 'Start balancing');
  expect((await removal).ok()).toBe(true);
  expect(new Set(await replicas()).size).toBeGreaterThan(1);
  await expect.poll(async () => (await cluster.api('GET', 'reassignments/throttle')).brokers).toEqual([]);
  await cluster.api('DELETE', `topics/${topic}`);
});
