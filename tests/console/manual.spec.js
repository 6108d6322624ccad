// The search of the manual's site, which `./dev docs` builds.
import { expect, test } from '@playwright/test';
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { root } from './support/cluster.js';

const home = `${process.env.JACKDAW_SITE ?? `${root}build/docs/site`}/index.html`;

// Each query, and the pages that answer it.
const queries = {
  'backup': /^operations\/(topic-backups|restore|disaster-recovery)/,
  'disk full': /^operations\/(storage|troubleshooting)/,
  'consumer lag': /^operations\/consumer-lag/,
  'rolling upgrade': /^operations\/upgrades/,
  'add broker': /^operations\/cluster\./,
  'decommission broker': /^operations\/cluster\./,
  'replication factor': /^operations\/topics/,
  'add partitions': /^operations\/topics/,
  'reset offsets': /^operations\/consumer-lag/,
  'deleted topic': /^operations\/(undoing-mistakes|topics)/,
  'renew certificate': /^security\/tls/,
  'acl': /^security\/authorization/,
  'prometheus': /^operations\/monitoring/,
  'fsync': /^concepts/,
  'kubernetes': /^install\/kubernetes\./,
  'migrate from kafka': /^operations\/migrating-(from-kafka|with-a-link)/,
  'quorum lost': /^operations\/disaster-recovery/,
  'corrupt segment': /^operations\/corruption/,
  's3 credentials': /^(operations\/object-stores|reference\/object-store-access)/,
  'under-replicated partitions': /^operations\/(troubleshooting|monitoring)/,
};

test('the first hit answers the query', { tag: '@full' }, async ({ page }) => {
  test.skip(!existsSync(home), 'run ./dev docs first');
  await page.goto(pathToFileURL(home).href);
  await page.keyboard.press('/');
  const box = page.getByRole('searchbox');
  for (const [query, pages] of Object.entries(queries)) {
    await box.fill(query);
    await box.press('End');
    await expect(page.locator('#mdbook-searchresults-header')).toContainText(`'${query}'`);
    const hits = await page.locator('#mdbook-searchresults a')
      .evaluateAll((links) => links.map((link) => link.getAttribute('href')));
    expect.soft(hits[0] ?? 'nothing', query).toMatch(pages);
  }
});
