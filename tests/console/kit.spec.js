// The kit by itself, with mocked responses.
import { expect, markup, test } from './harness.js';

async function openKit({ page, ui }, query = '') {
  await ui.open(`#/kit${query}`);
  return page.evaluateHandle(() => import('./lib/kit.js'));
}

test('keeps numbers, names and copied text exact', async ({ page, ui }) => {
  const kit = await openKit({ page, ui });
  const json = '{"a":[9223372036854775807,-9007199254740993,0.1234567890123456],"b":"\\"12345678901234567890"}';
  expect(await kit.evaluate((k, text) => k.stringifyJson(k.parseJson(text)), json)).toBe(json);
  expect(await kit.evaluate(({ api }) => ['', '..', '-', 'a/b', 'a?%'].map((id) => api.url('g/{id}', { id }))))
    .toEqual(['-?id=', '-?id=..', '-?id=-', '-?id=a%2Fb', 'a%3F%25'].map((end) => `api/v1/g/${end}`));
  expect(await kit.evaluate(({ format: f }) => [f.bytes(null), f.bytes(0), f.bytes(1536), f.duration(59_999),
    f.seconds(7500), f.number(2n ** 53n + 1n), f.label('PreparingRebalance')]))
    .toEqual(['–', '0 B', '1.5 KiB', '1 min', '2 h 5 min', '9,007,199,254,740,993', 'Preparing rebalance']);

  await kit.evaluate(({ dialog, codeBlock, field }, text) => {
    delete Navigator.prototype.clipboard; // as on a plain-HTTP origin
    dialog({ title: 'Code' }, codeBlock(text), field({ name: 'paste', label: 'Paste' }));
  }, markup);
  await page.getByRole('button', { name: 'Copy' }).click();
  await page.getByLabel('Paste').press('Control+V');
  await expect(page.getByLabel('Paste')).toHaveValue(markup);
});

test('a table keeps focus, selection and data across updates and failures', async ({ page, ui }) => {
  let names = ['a', 'b', 'c', markup];
  const statuses = [429];
  await page.route('**/api/v1/names?*', (route) => {
    const offset = Number(new URL(route.request().url()).searchParams.get('offset'));
    const json = { items: names.slice(offset, offset + 3), total: names.length, offset, limit: 3 };
    return route.fulfill({ status: statuses.shift() ?? 200, json });
  });
  const kit = await openKit({ page, ui }, '?offset=30');
  await kit.evaluate(({ pagedTable, link }) => document.querySelector('main').append(pagedTable({
    label: 'Names', path: 'names', limit: 3, poll: 0, key: String,
    columns: [{ title: 'Name', cell: (name) => link('#/', name) }],
  })));
  const cells = page.locator('td a');
  await expect(cells).toHaveText([markup]);
  await page.getByRole('button', { name: 'Previous page' }).click();
  await expect(cells).toHaveText(['a', 'b', 'c']);

  await cells.last().focus();
  await cells.last().selectText();
  names = ['c', 'd', 'a'];
  await ui.refresh();
  await expect(cells).toHaveText(names);
  await expect(cells.first()).toBeFocused();
  expect(await page.evaluate(() => String(getSelection()))).toBe('c');

  statuses.push(503);
  await ui.refresh();
  await expect(page.getByText('Showing stale data')).toBeVisible();
  await expect(cells).toHaveText(names);
  await ui.refresh();
  await expect(page.getByText('Showing stale data')).toBeHidden();
});

test('an immutable table renders a row again only if its columns change', async ({ page, ui }) => {
  const kit = await openKit({ page, ui });
  const steps = await kit.evaluate(({ h, patch, table }) => {
    const parent = document.querySelector('main').appendChild(h('div'));
    const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c', note: '!' }];
    return [[a], [b, a], [c, b], [b]].map((rows) => {
      let rendered = '';
      const columns = [{ title: 'Name', cell: ({ name }) => (rendered += name) && name },
        { title: 'Note', when: ({ note }) => note, cell: ({ note }) => note }];
      patch(parent, () => table({ label: 'Names', rows, columns, immutable: true }));
      return [rendered, parent.querySelector('tbody').textContent];
    });
  });
  expect(steps).toEqual([['a', 'a'], ['b', 'ba'], ['cb', 'c!b–'], ['b', 'b']]);
});

test('polls only a visible view, and submits a confirmed change once', async ({ page, ui }) => {
  await page.clock.install();
  const kit = await openKit({ page, ui });
  const calls = await kit.evaluateHandle(({ load, confirmDialog }) => {
    const counts = { reads: 0, changes: 0 };
    Object.defineProperty(document, 'hidden', { value: true, configurable: true });
    document.querySelector('main').append(load(async () => ++counts.reads, String, { poll: 1e6 }));
    confirmDialog({ title: 'Delete', submit: 'OK', name: 'x', onSubmit: () => new Promise(() => counts.changes++) });
    return counts;
  });
  await page.keyboard.type('y\n');
  await expect(page.getByRole('alert')).toHaveText('The name does not match.');
  await page.clock.fastForward(1e6);
  expect(await calls.jsonValue()).toEqual({ reads: 1, changes: 0 });

  await page.keyboard.press('Backspace');
  await page.keyboard.type('x\n\n');
  await page.evaluate(() => delete document.hidden);
  await page.clock.fastForward(1e6);
  await ui.open('#/elsewhere');
  await page.clock.fastForward(1e6);
  expect(await calls.jsonValue()).toEqual({ reads: 2, changes: 1 });
  await expect(page.getByRole('dialog')).toHaveCount(0);
});
