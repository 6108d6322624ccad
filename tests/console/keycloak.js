// Tests single sign-on with a real Keycloak in Chromium. It is not part of CI.
// Usage: node tests/console/keycloak.js
// Requires Java 21 or later, and Maven unless KEYCLOAK_HOME specifies an unpacked distribution.
import { chromium, expect as baseExpect } from '@playwright/test';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import config from './playwright.config.js';
import { startCluster } from './support/cluster.js';

const version = '26.7.3';
const expect = baseExpect.configure({ timeout: 30_000 });
const password = 'keycloak-password';
const teams = Array.from({ length: 199 }, (_, number) => `team-with-a-long-department-name-${number}`);

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

function realm(publicUrl) {
  const user = (username, groups) => ({
    username, groups, enabled: true, email: `${username}@example.com`, emailVerified: true, firstName: username,
    lastName: 'Example', credentials: [{ type: 'password', value: password }],
  });
  const groups = ['payments', ...teams];
  return {
    realm: 'company',
    enabled: true,
    groups: groups.map((name) => ({ name })),
    users: [user('carol', []), user('admin', groups.map((name) => `/${name}`))],
    clients: [{
      clientId: 'jackdaw',
      secret: 'client-secret',
      redirectUris: [`${publicUrl}api/v1/oidc-callback`],
      attributes: { 'pkce.code.challenge.method': 'S256' },
      protocolMappers: [{
        name: 'groups', protocol: 'openid-connect', protocolMapper: 'oidc-group-membership-mapper',
        config: { 'claim.name': 'groups', 'full.path': 'true', 'id.token.claim': 'true' },
      }],
    }],
  };
}

/** Runs a copy of Keycloak, because it writes into its installation. */
function startKeycloak(directory, port, publicUrl) {
  const home = `${directory}/keycloak-${version}`;
  if (process.env.KEYCLOAK_HOME) {
    cpSync(process.env.KEYCLOAK_HOME, home, { recursive: true });
  } else {
    execFileSync('mvn', ['-q', 'dependency:copy', `-Dartifact=org.keycloak:keycloak-quarkus-dist:${version}:tar.gz`,
      `-DoutputDirectory=${directory}`], { cwd: directory, stdio: 'inherit' });
    execFileSync('tar', ['-xf', `keycloak-quarkus-dist-${version}.tar.gz`], { cwd: directory });
  }
  rmSync(`${home}/data`, { recursive: true, force: true });
  mkdirSync(`${home}/data/import`, { recursive: true });
  writeFileSync(`${home}/data/import/company-realm.json`, JSON.stringify(realm(publicUrl)));
  return spawn(`${home}/bin/kc.sh`, ['start-dev', '--import-realm', '--cache=local', '--http-host=127.0.0.1',
    `--http-port=${port}`, '--log-level=warn'], {
    stdio: 'inherit',
    env: { ...process.env, KC_BOOTSTRAP_ADMIN_USERNAME: 'root', KC_BOOTSTRAP_ADMIN_PASSWORD: password },
  });
}

/** Adds carol to the group `payments` (PUT) or removes her (DELETE). */
async function changeMembership(keycloakUrl, method) {
  const body = new URLSearchParams({ grant_type: 'password', client_id: 'admin-cli', username: 'root', password });
  const token = await fetch(`${keycloakUrl}/realms/master/protocol/openid-connect/token`, { method: 'POST', body });
  const headers = { Authorization: `Bearer ${(await token.json()).access_token}` };
  const call = (path, options) => fetch(`${keycloakUrl}/admin/realms/company/${path}`, { headers, ...options });
  const [user] = await (await call('users?username=carol')).json();
  const [group] = await (await call('groups?search=payments')).json();
  expect((await call(`users/${user.id}/groups/${group.id}`, { method })).status).toBe(204);
}

const button = (page, name) => page.getByRole('button', { name, exact: true });

/** Without `username`, Keycloak must still have a session. */
async function signIn(page, username) {
  await button(page, 'Sign in with SSO').click();
  if (username) {
    await page.locator('#username').fill(username);
    await page.locator('#password').fill(password);
    await page.locator('#kc-login').click();
  }
  await expect(page.getByRole('heading', { name: 'Topics', exact: true })).toBeVisible();
}

async function checkSignIns(browser, publicUrl, keycloakUrl) {
  const open = async () => {
    const page = await browser.newPage();
    await page.goto(`${publicUrl}#/topics`);
    return page;
  };
  const topic = (page, name) => page.getByRole('link', { name, exact: true });
  const carol = await open();
  await signIn(carol, 'carol');
  await expect(carol.getByTitle('User:oidc/carol')).toBeVisible();
  console.log('Passed: a sign-in that starts on node 1 and completes on node 2');

  for (const [method, count] of [['PUT', 1], ['DELETE', 0]]) {
    await changeMembership(keycloakUrl, method);
    await button(carol, 'Sign out').click();
    await signIn(carol);
    await expect(topic(carol, 'everyone')).toBeVisible();
    await expect(topic(carol, 'payments')).toHaveCount(count);
  }
  console.log('Passed: access is gained and lost through a group');

  const admin = await open();
  await signIn(admin, 'admin');
  await expect(topic(admin, 'payments')).toBeVisible();
  await expect(topic(admin, 'secrets')).toHaveCount(0);
  await expect(admin.getByText('Groups with ACLs (1)')).toBeVisible();
  console.log('Passed: 200 groups, and the provider\'s admin is not a super user');
  return admin;
}

async function checkOutage(page, cluster) {
  await cluster.kill(1);
  await cluster.start(1);
  await page.reload();
  await button(page, 'Sign out').click();
  await button(page, 'Sign in with SSO').click();
  await expect(page.getByText('The identity provider is unavailable')).toBeVisible();
  await page.getByLabel('Username').fill('admin');
  await page.getByLabel('Password').fill(cluster.users.admin);
  await button(page, 'Sign in').click();
  await expect(page.getByRole('link', { name: 'secrets', exact: true })).toBeVisible();
  console.log('Passed: startup, sessions and password sign-in during a provider outage');
}

const directory = mkdtempSync(`${tmpdir()}/jackdaw-keycloak-`);
let browser, cluster, keycloak, exited;
// A load balancer that removes a path prefix, and sends only the callback to node 2.
const proxy = createServer((incoming, outgoing) => {
  const { method, headers, url } = incoming;
  const target = cluster.urls[url.includes('oidc-callback') ? 2 : 1] + url.replace(/^\/kafka/, '');
  incoming.pipe(request(target, { method, headers, agent: false }, (response) => {
    response.pipe(outgoing.writeHead(response.statusCode, response.headers));
  }).on('error', () => outgoing.destroy()));
});
try {
  // localhost and 127.0.0.1 are different sites, so the browser applies its SameSite rules.
  const publicUrl = `http://localhost:${await listen(proxy)}/kafka/`;
  const probe = createServer();
  const port = await listen(probe);
  await once(probe.close(), 'close');
  const keycloakUrl = `http://127.0.0.1:${port}`;
  const issuer = `${keycloakUrl}/realms/company`;
  keycloak = startKeycloak(directory, port, publicUrl);
  exited = once(keycloak, 'exit');
  await expect.poll(() => fetch(issuer).then(({ status }) => status, () => 0), { timeout: 600_000 }).toBe(200);

  const settings = [`console.public.url=${publicUrl}`, `console.oidc.issuer.url=${issuer}`,
    'console.oidc.client.id=jackdaw', 'console.oidc.client.secret=client-secret',
    'console.oidc.principal.claim=preferred_username', 'oauth.groups.claim=groups'];
  cluster = await startCluster({ secured: true, args: settings.map((setting) => `--set=jackdaw.${setting}`) });
  for (const name of ['everyone', 'payments', 'secrets']) await cluster.cli(`topic create ${name}`);
  await cluster.cli('acl add User:oidc/carol describe --topic everyone');
  await cluster.cli('acl add Group:/payments describe --topic payments');

  browser = await chromium.launch(config.use.launchOptions);
  const page = await checkSignIns(browser, publicUrl, keycloakUrl);
  keycloak.kill();
  await exited;
  await checkOutage(page, cluster);
} finally {
  await browser?.close();
  await cluster?.close();
  keycloak?.kill();
  await exited;
  proxy.close();
  rmSync(directory, { recursive: true, force: true });
}
