// The fixtures of all browser tests. See docs/development/console.md.
import { test as base, expect } from '@playwright/test';
import axe from 'axe-core';
import { existsSync } from 'node:fs';
import { root, startCluster } from './support/cluster.js';
import { seed } from './support/seed.js';

export { expect };
export { markup } from './support/seed.js';

export const phone = { width: 390, height: 844 };

/** Serves the work tree's files with the node's Content Security Policy. */
export async function serveWorkTree(context, url) {
  const headers = { 'Content-Security-Policy': (await fetch(url)).headers.get('Content-Security-Policy') };
  const file = ({ pathname }) => `${root}src/console/web${pathname}`;
  await context.route((address) => address.pathname !== '/' && existsSync(file(address)),
    (route) => route.fulfill({ path: file(new URL(route.request().url())), headers }));
}

/** Collects exceptions, console errors (including CSP violations), native dialogs and HTTP 500 responses. */
function watchErrors(page) {
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.stack));
  page.on('dialog', (dialog) => errors.push(`Native dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('response', (response) => response.status() === 500 && errors.push(`HTTP 500: ${response.url()}`));
  page.on('console', (message) => {
    // Chromium logs every failed request, including those that a test provokes.
    const isApiError = message.text().startsWith('Failed to load') && message.location().url.includes('/api/v1/');
    if (message.type() === 'error' && !isApiError) errors.push(`${message.text()} (${message.location().url})`);
  });
  return errors;
}

export function driver(page, cluster) {
  let signedIn;
  const settled = () => page.waitForFunction(() => document.querySelector('h1') && !document.querySelector('.loading'));
  return {
    settled,
    async open(hash, { user = 'admin', password = cluster.users[user], node = 1 } = {}) {
      const url = cluster.urls[node];
      if (cluster.secured && signedIn !== user) {
        await expect(await page.request.post(`${url}/api/v1/session`, { data: { username: user, password } })).toBeOK();
        if (signedIn) await page.goto('about:blank');
        signedIn = user;
      }
      if (page.url().startsWith(url)) {
        await page.evaluate(async (target) => (await import('./lib/kit.js')).navigate(target), hash);
      } else {
        await page.goto(`${url}/${hash}`);
      }
      await settled();
    },
    /** Reloads the data without waiting for the next poll. */
    refresh: () => page.evaluate(() => dispatchEvent(new Event('refresh'))),
    async expectAccessible(options = {}) {
      if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
      const violations = await page.evaluate(async (chosen) => {
        const results = await window.axe.run({ resultTypes: ['violations'], preload: false, ...chosen });
        return results.violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))
          .map(({ id, nodes: [node] }) => `${id}: ${node.html} ${node.failureSummary}`);
      }, options);
      expect.soft(violations, page.url()).toEqual([]);
    },
    /** Saves NAME-light.png, NAME-dark.png and NAME-phone.png if JACKDAW_SCREENSHOTS specifies a directory. */
    async screenshot(name) {
      const directory = process.env.JACKDAW_SCREENSHOTS;
      if (!directory) return;
      const desktop = page.viewportSize();
      const wasDark = await page.evaluate(() => matchMedia('(prefers-color-scheme: dark)').matches);
      const fullPage = !(await page.getByRole('dialog').count());
      for (const variant of ['light', 'dark', 'phone']) {
        await page.emulateMedia({ colorScheme: variant === 'dark' ? 'dark' : 'light' });
        await page.setViewportSize(variant === 'phone' ? phone : desktop);
        await page.waitForTimeout(150); // Charts redraw asynchronously.
        await page.screenshot({ path: `${directory}/${name}-${variant}.png`, fullPage, caret: 'initial' });
      }
      await page.emulateMedia({ colorScheme: wasDark ? 'dark' : 'light' });
      await page.setViewportSize(desktop);
    },
  };
}

export const test = base.extend({
  secured: [true, { option: true, scope: 'worker' }],
  cluster: [async ({ secured }, use) => {
    const cluster = await startCluster({ secured });
    try {
      await seed(cluster);
      await use(cluster);
    } finally {
      await cluster.close();
    }
  }, { scope: 'worker', timeout: 120_000 }],
  ui: [async ({ page, context, cluster }, use) => {
    for (const node of cluster.down) await cluster.start(node);
    if (process.env.JACKDAW_WORK_TREE) await serveWorkTree(context, cluster.urls[1]);
    const errors = watchErrors(page);
    await use(driver(page, cluster));
    expect(errors).toEqual([]);
  }, { auto: true }],
});
