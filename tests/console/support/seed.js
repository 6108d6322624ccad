// The data of a small shop, so that every page has something to show.
import { expect } from '@playwright/test';

export const markup = '<img src=x onerror=alert(1)>';

export const lines = (count, line) => Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

export const order = (n) => `order-${1000 + n}|${JSON.stringify({
  id: 1000 + n, customer: `c-${(n * 37) % 211}`, status: ['created', 'paid', 'shipped'][n % 3],
  total: ((n * 7919) % 20000) / 100, items: [{ sku: `sku-${n % 40}`, quantity: 1 + (n % 4) }],
})}`;

async function seedPayments({ cli }) {
  const fields = [{ name: 'order_id', type: 'long' }, { name: 'amount', type: 'double' },
    { name: 'currency', type: 'string', default: 'EUR' }];
  for (const count of [2, 3]) {
    await cli('schema register shop.payments-value --type avro',
      JSON.stringify({ type: 'record', name: 'Payment', namespace: 'shop', fields: fields.slice(0, count) }));
  }
  await cli('produce shop.payments --schema latest',
    lines(80, (n) => JSON.stringify({ order_id: 1000 + n, amount: n * 3.25, currency: 'EUR' })));
}

async function seedSecurity({ cli }) {
  await cli('acl add shop-billing read --topic shop.orders --group shop-billing');
  await cli('acl add shop-checkout write --topic shop.orders');
}

export async function seed(cluster) {
  const { cli } = cluster;
  await cli('topic create shop.orders shop.clicks -p 6 -r 3');
  await cli('topic create shop.payments shop.shipments shop.orders.dlq -p 3 -r 3');
  await cli('topic create shop.inventory -p 3 -r 3 -c cleanup.policy=compact');
  await Promise.all([
    cli('produce shop.orders -k | -H source=checkout', lines(600, order)),
    cli('produce shop.inventory -k |', lines(40, (n) => `sku-${n}|{"in_stock":${(n * 53) % 400}}`)),
    cli(['produce', 'shop.orders.dlq', '--key', markup, '-H', `error=${markup}`, '-v', markup]),
    cli('quota set --client-id shop-import producer_byte_rate=10M'),
    seedPayments(cluster),
    cluster.secured && seedSecurity(cluster),
  ]);
  await cli('group reset shop-analytics -t shop.orders --to-offset 40 --execute');
  cluster.spawn('consume shop.orders shop.payments -g shop-billing --from beginning --commit-interval 500ms');
  await expect.poll(() => cli('group list')).toContain('shop-billing');
}
