// Regenerates docs/images/console.png from a real cluster under a light load.
// Usage: node tests/console/screenshot.js [MINUTES]
import { chromium } from '@playwright/test';
import { setTimeout as sleep } from 'node:timers/promises';
import { driver, serveWorkTree } from './harness.js';
import config from './playwright.config.js';
import { root, startCluster } from './support/cluster.js';
import { lines, order, seed } from './support/seed.js';

const minutes = Number(process.argv[2] ?? 6);
const cluster = await startCluster({ secured: true });
let browser, traffic;
try {
  await seed(cluster);
  cluster.spawn('consume shop.orders shop.clicks -g shop-analytics');
  const producers = ['orders', 'clicks'].map((topic) => cluster.spawn(`produce shop.${topic} -k |`));
  let tick = 0;
  traffic = setInterval(() => {
    tick++;
    producers.forEach(({ stdin }, i) => stdin.write(lines(400 + 160 * Math.sin(tick / (80 - 53 * i)), order)));
  }, 500);
  await sleep(minutes * 60_000);

  browser = await chromium.launch(config.use.launchOptions);
  const page = await browser.newPage({ viewport: { width: 1280, height: 760 } });
  await serveWorkTree(page.context(), cluster.urls[1]);
  await driver(page, cluster).open('#/');
  await page.locator('canvas[width]').first().waitFor();
  await page.screenshot({ path: `${root}docs/images/console.png` });
} finally {
  clearInterval(traffic);
  await browser?.close();
  await cluster.close();
}
