import { expect, test } from './harness.js';

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

/** Creates a topic on broker 1 alone, and returns a function that reads the broker of each partition. */
async function createSkewed(cluster, topic) {
  await cluster.api('POST', 'topics', { topic, partitions: 6, replication_factor: 1 });
  const replicas = async () => (await cluster.api('GET', `topics/${topic}/partitions`)).items.map((p) => p.replicas[0]);
  const partitions = (await replicas()).map((id, partition) => ({ partition, replicas: [id], new_replicas: [1] }));
  await cluster.api('POST', `topics/${topic}/reassignments`, { partitions, confirm: true });
  await expect.poll(async () => (await cluster.api('GET', 'reassignments')).total).toBe(0);
  return replicas;
}

test('previews a balancing plan and starts its moves', async ({ page, ui, cluster }) => {
  const topic = 'balance.skewed';
  const replicas = await createSkewed(cluster, topic);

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

/** Real stages need nearly full disks, so this reduces each plan to the topic's moves, with `size` in each stage. */
const splitPlans = (page, topic, size) => page.route('**/api/v1/balance/preview', async (route) => {
  const plan = await (await route.fetch()).json();
  const moves = plan.partitions.filter((m) => m.topic === topic);
  const partitions = moves.slice(0, size);
  await route.fulfill({ json: { ...plan, partitions, later_moves: moves.length - partitions.length } });
});

async function startStage(page, expected) {
  const dialog = page.getByRole('dialog', { name: 'Balance the cluster' });
  await press(dialog, 'Preview');
  await expect(dialog).toContainText(expected);
  await press(dialog, 'Start balancing');
  await expect(dialog).toBeHidden();
}

test('offers the next stage of a plan until the last one has started', async ({ page, ui, cluster }) => {
  const topic = 'balance.staged';
  const replicas = await createSkewed(cluster, topic);
  await splitPlans(page, topic, 1);
  await ui.open('#/cluster/brokers');
  await press(page, 'Balance');
  await page.getByLabel('Throttle per broker').fill('');
  await startStage(page, 'This starts only stage 1');
  await page.reload();
  await expect(page.getByText(/Balancing is incomplete.*after stage 1/)).toBeVisible();
  await expect(page.getByRole('button', { name: 'Continue balancing' })).toBeVisible();
  await ui.expectAccessible();
  await ui.screenshot('cluster-balance-stages');

  await splitPlans(page, topic, 6);
  await press(page, 'Continue balancing');
  await startStage(page, 'without a throttle');
  await expect(page.getByText('Balancing is incomplete')).toBeHidden();
  await expect.poll(async () => (await cluster.api('GET', 'reassignments')).total).toBe(0);
  expect(new Set(await replicas()).size).toBe(3);
  await cluster.api('DELETE', `topics/${topic}`);
});

test('stops a plan during a stage and between stages', async ({ page, ui, cluster }) => {
  const topic = 'balance.stopped';
  await createSkewed(cluster, topic);
  await splitPlans(page, topic, 1);
  await ui.open('#/cluster/brokers');
  for (const isMoving of [true, false]) {
    // An empty partition moves immediately, so the response simulates a move in progress.
    const list = '**/api/v1/reassignments?limit=1';
    if (isMoving) await page.route(list, (route) => route.fulfill({ json: { items: [], total: 1 } }));
    await press(page, 'Balance');
    await page.getByLabel('Throttle per broker').fill('');
    await startStage(page, 'This starts only stage 1');
    await expect(page.getByText(isMoving ? 'The next stage can start' : 'Continue balancing')).toBeVisible();
    await press(page, 'Stop balancing');
    if (isMoving) await press(page.getByRole('dialog', { name: 'Cancel all reassignments?' }), 'Revert replicas');
    await expect(page.getByText('Balancing is incomplete')).toBeHidden();
    await page.unroute(list);
  }
  await cluster.api('DELETE', `topics/${topic}`);
});

test('does not treat rejected or blocked moves as complete', async ({ page, ui }) => {
  await ui.open('#/cluster/brokers');
  expect(await page.evaluate(async () => {
    const { afterStart, isBalanced } = await import('./pages/cluster/stages.js');
    const empty = { partitions: [], later_moves: 0, obstacles: [] };
    const last = { ...empty, partitions: [{}, {}] };
    return {
      started: [2, 1].map((count) => afterStart({ stage: 2, remaining: 2, throttle: '' }, last, count, '5')),
      balanced: [empty, last, { ...empty, later_moves: 1 }, { ...empty, obstacles: ['disk_limit'] }].map(isBalanced),
    };
  })).toEqual({ started: [null, { stage: 3, remaining: 1, throttle: '5' }], balanced: [true, false, false, false] });
});

test('offers to remove a throttle that outlives its moves', async ({ page, ui, cluster }) => {
  const topic = 'balance.throttled';
  await createSkewed(cluster, topic);
  const partitions = [{ topic, partition: 0, replicas: [1], new_replicas: [2] }];
  await cluster.api('POST', 'balance', { partitions, throttle_bytes_per_second: 2 ** 20 });
  await ui.open('#/cluster/reassignments');
  await press(page, 'Remove throttle');
  await press(page.getByRole('dialog'), 'Remove');
  await expect.poll(async () => (await cluster.api('GET', 'reassignments/throttle')).brokers).toEqual([]);
  await cluster.api('DELETE', `topics/${topic}`);
});
