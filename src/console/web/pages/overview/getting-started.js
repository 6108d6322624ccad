// The first steps in a cluster without records.
import { card, codeBlock, h, href, link, muted, session, stack } from '../../lib/kit.js';

/** @param {string} title @param {import('../../lib/kit.js').Child} text @param {string} code */
const step = (title, text, code) => stack(h('div', null, h('strong', null, title), h('p', null, muted(text))),
  codeBlock(code));

/** @param {string[]} servers @param {string} [existing] A topic, if there is one. */
export function gettingStarted(servers, existing) {
  const cli = `jackdaw -b ${servers[0]}${session.authentication_required ? ' --config client.properties' : ''}`;
  const topic = existing ?? 'orders';
  return card({ title: 'Get started', description: 'This cluster has no records yet.' },
    h('div', { class: 'thirds' },
      step('1. Create a topic', ['Use the ', link(href(['topics']), 'topic list'), ', or run:'],
        `${cli} topic create orders`),
      step('2. Produce a record',
        ['Use the topic’s ', existing ? link(href(['topics', topic, 'records']), 'Records tab') : 'Records tab',
          ', or run:'], `echo hello | ${cli} produce ${topic}`),
      step('3. Connect your application', 'Use any Kafka client with this setting:',
        `bootstrap.servers=${servers[0]}`)));
}
