// The commands for the link operations that only the CLI has.
import { card, codeBlock, muted, session } from '../../lib/kit.js';

/** @param {string} words */
function command(words) {
  return codeBlock(`jackdaw -b BROKER${session.authentication_required ? ' --config client.properties' : ''} ${words}`);
}

export const createCommand = () => command('link create NAME --from SOURCE:9092');

/** @param {{ link: string }} described */
export const switchover = ({ link: name }) => [
  muted('Each command prints its plan. Add --execute to apply it. BROKER is an address of this cluster.'),
  card({
    title: 'Planned move',
    description: 'Stop the producers first. Fences the source, waits for zero lag, then makes the topics writable.',
  }, command(`link promote ${name} --topics '.*'`)),
  card({
    title: 'Failover',
    description: 'If the source is lost. Makes the topics writable now, without the records not yet copied.',
  }, command(`link failover ${name}`)),
];
