import { defineConfig } from '@playwright/test';

export default defineConfig({
  outputDir: '../../build/console/results',
  workers: 1,
  timeout: 120_000,
  expect: { timeout: 20_000 },
  forbidOnly: Boolean(process.env.CI),
  reporter: 'list',
  reportSlowTests: null,
  use: {
    launchOptions: { executablePath: process.env.JACKDAW_CHROMIUM ?? '/usr/bin/chromium', args: ['--disable-gpu'] },
    viewport: { width: 1360, height: 860 },
    actionTimeout: 20_000,
    contextOptions: { reducedMotion: 'reduce' },
    screenshot: 'only-on-failure',
  },
  projects: [
    { name: 'secured', use: { secured: true, colorScheme: 'light' } },
    { name: 'unsecured', use: { secured: false, colorScheme: 'dark' } },
  ],
});
