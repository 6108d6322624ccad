import { driver, expect, test } from './harness.js';

const click = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialogOf = (page) => page.getByRole('dialog').last();
const numbered = (count) => Array.from({ length: count }, (_, index) => `job-${index}`);

async function valuesOf(cluster, topic) {
  const { items } = await cluster.api('POST', `topics/${topic}/records/search`, { order: 'oldest', limit: 500 });
  return items.map(({ value }) => value).sort();
}

async function createQueue(cluster, topic, values) {
  await cluster.cli(`topic create ${topic} ${topic}.dlq --partitions 1`);
  for (const value of values) {
    await cluster.api('POST', `topics/${topic}.dlq/records`,
      { value, headers: [{ key: '__connect.errors.topic', value: topic }] });
  }
}

async function preview(page, name = 'Resend all') {
  await click(page, name);
  await click(dialogOf(page), 'Preview');
}

async function resend(page) {
  await click(dialogOf(page), 'Resend');
  await dialogOf(page).getByRole('button', { name: 'Done' }).click({ timeout: 20_000 });
}

for (const order of ['together', 'in-turn']) {
  test(`two browsers resend a previewed queue once: ${order}`, async ({ page, browser, ui, cluster }) => {
    const other = await browser.newPage();
    await createQueue(cluster, order, numbered(20));
    await ui.open(`#/topics/${order}.dlq/records`);
    await driver(other, cluster).open(`#/topics/${order}.dlq/records`, { node: 2 });
    for (const one of [page, other]) {
      await preview(one);
      await expect(dialogOf(one).getByRole('row', { name: `${order} 20` })).toBeVisible();
    }
    if (order === 'together') await Promise.all([page, other].map(resend));
    else for (const one of [page, other]) await resend(one);
    await other.close();
    expect(await valuesOf(cluster, order)).toEqual(numbered(20).sort());
  });
}

test('a second resend repeats no record after a rejected one', async ({ page, ui, cluster }) => {
  await createQueue(cluster, 'twice', ['a', 'x'.repeat(2000), 'b']);
  await cluster.cli('config set topic twice max.message.bytes=1000 --yes');
  await ui.open('#/topics/twice.dlq/records');
  for (let round = 0; round < 2; round++) {
    await preview(page);
    await resend(page);
  }
  expect(await valuesOf(cluster, 'twice')).toEqual(['a', 'b']);
});

test('resends a selection, then the rest, then nothing', async ({ page, ui, cluster }) => {
  await createQueue(cluster, 'partly', numbered(3));
  await ui.open('#/topics/partly.dlq/records');
  await page.getByRole('row', { name: 'job-1' }).getByRole('checkbox').check();
  for (const name of ['Resend selected', 'Resend all']) {
    await preview(page, name);
    await resend(page);
  }
  await preview(page);
  await expect(dialogOf(page)).toContainText('No records are left to resend.');
  await expect(dialogOf(page).getByRole('alert')).toHaveCount(0);
  expect((await cluster.api('POST', 'topics/partly.dlq/resend', { search: {} })).next_token).toBeNull();
  expect(await valuesOf(cluster, 'partly')).toEqual(numbered(3));
});

test('skips a record that was returned to the target topic as its original topic', async ({ page, ui, cluster }) => {
  await createQueue(cluster, 'mixed', numbered(3));
  await ui.open('#/topics/mixed.dlq/records');
  await page.getByRole('row', { name: 'job-1' }).getByRole('checkbox').check();
  await preview(page, 'Resend selected');
  await resend(page);
  await click(page, 'Resend all');
  await dialogOf(page).getByLabel('Send to').selectOption('topic');
  await dialogOf(page).getByLabel('Target topic').fill('mixed');
  await click(dialogOf(page), 'Preview');
  await expect(dialogOf(page).getByRole('row', { name: 'mixed 2' })).toBeVisible();
  await resend(page);
  expect(await valuesOf(cluster, 'mixed')).toEqual(numbered(3));
});

test('skips a record that was resent from its details', async ({ page, ui, cluster }) => {
  await createQueue(cluster, 'single', numbered(2));
  await ui.open('#/topics/single.dlq/records?record=0-1');
  await click(dialogOf(page), 'Resend');
  await Promise.all([page.waitForResponse('**/records/0/1/resend'),
    click(page.getByRole('dialog', { name: 'Resend record' }), 'Resend')]);
  await ui.open('#/topics/single.dlq/records');
  await preview(page);
  await resend(page);
  expect(await valuesOf(cluster, 'single')).toEqual(numbered(2));
});

test('reports the name of a mistyped destination', async ({ page, ui, cluster }) => {
  await createQueue(cluster, 'typo', ['a']);
  await ui.open('#/topics/typo.dlq/records');
  await click(page, 'Resend all');
  await dialogOf(page).getByLabel('Send to').selectOption('topic');
  for (const name of ['tpyo', 'ty po']) {
    await dialogOf(page).getByLabel('Target topic').fill(name);
    await click(dialogOf(page), 'Preview');
    await expect(dialogOf(page).getByRole('alert')).toContainText(new RegExp(`${name}: Th.* topic`));
  }
  await expect(cluster.cli('record resend typo.dlq --to tpyo --yes')).rejects.toThrow("topic 'tpyo'");
});
