// Throughput, latency and lag over the last hour.
import { api, card, field, format, h, lineChart, load, muted, setQuery, stateful } from '../../lib/kit.js';

const ranges = [['5', 'Last 5 minutes'], ['15', 'Last 15 minutes'], ['60', 'Last hour']];

/** @param {format.Numeric} ms */
const latency = (ms) => (ms === 0 ? '0 ms' : format.duration(ms));

/** The title, the format, and the field of each series. @type {[string, typeof latency, Record<string, string>][]} */
const definitions = [
  ['Throughput', format.byteRate, { In: 'bytes_in_per_second', Out: 'bytes_out_per_second' }],
  ['Produce latency', latency, { p99: 'produce_p99_ms', p50: 'produce_p50_ms' }],
  ['Lag in records', format.compact, { 'All groups': 'lag' }],
  ['Records', format.rate, { In: 'records_in_per_second', Out: 'records_out_per_second' }],
  ['Fetch latency', latency, { p99: 'fetch_p99_ms', p50: 'fetch_p50_ms' }],
  ['Lag in time', format.seconds, { 'Slowest group': 'lag_seconds' }],
];

/** A restarted broker has lost its samples. @param {Record<string, number>[]} points */
function coverageNote(points) {
  const incomplete = points.filter(({ brokers }) => brokers < points[points.length - 1].brokers);
  // Brokers that start together differ by a sample or two.
  return incomplete.length > 2
    && muted(`Some brokers are missing from the data until ${format.time(incomplete.at(-1)?.time_ms).slice(11)}.`);
}

/** @param {URLSearchParams} query */
export function charts(query) {
  const minutes = () => ranges.find(([value]) => value === query.get('minutes'))?.[0] ?? '60';
  const all = definitions.map(([label, formatter]) => lineChart({ label, format: formatter }));

  /** @param {{ points: Record<string, number>[] }} history */
  function render({ points }) {
    const column = (/** @type {string} */ name) => points.map((point) => point[name]);
    return [h('div', { class: 'thirds' }, definitions.map(([title, , series], index) => card({ title },
      all[index].update(column('time_ms'),
        Object.entries(series).map(([label, name]) => ({ label, values: column(name) })))))), coverageNote(points)];
  }

  const body = load((signal) => api.get('history', { minutes: minutes() }, signal), render);
  const range = field({
    name: 'minutes', label: 'Time range', hideLabel: true, options: ranges, value: minutes(),
    onInput(value) {
      setQuery({ minutes: value });
      body.reload();
    },
  });
  return { body, range: stateful(range) };
}
