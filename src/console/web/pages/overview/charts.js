// Throughput, latency and lag over the last hour.
import { api, card, field, format, h, lineChart, load, notice, setQuery, stateful } from '../../lib/kit.js';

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

/** @typedef {Record<string, any> & { time_ms: number, missing_brokers: number[] }} Point */

/** @param {Point} point */
const isIncomplete = (point) => point.missing_brokers.length > 0;

/** Brokers that start together differ by a sample or two. @param {Point[]} points */
function withoutStartup(points) {
  const first = points.findIndex((point) => !isIncomplete(point));
  return first === 1 || first === 2 ? points.slice(first) : points;
}

/** A broker's samples are unavailable while it is down, and lost when it restarts. @param {Point[]} points */
function coverageNotice(points) {
  /** @type {{ brokers: string, from: number, to: number }[]} */
  const periods = [];
  for (const { time_ms: time, missing_brokers: missing } of points) {
    const brokers = missing.length ? `broker${missing.length > 1 ? 's' : ''} ${missing.join(', ')}` : '';
    const last = periods.at(-1);
    if (last?.brokers === brokers) last.to = time;
    else periods.push({ brokers, from: time, to: time });
  }
  const clock = (/** @type {number} */ ms) => format.time(ms).slice(11);
  const lines = periods.filter(({ brokers }) => brokers).map(({ brokers, from, to }) =>
    `No data from ${brokers} ${from === to ? `at ${clock(to)}` : `between ${clock(from)} and ${clock(to)}`}. `);
  return lines.length > 0 && notice('info', `${lines.join('')}Dashed lines show only the other brokers.`);
}

/** @param {URLSearchParams} query */
export function charts(query) {
  const minutes = () => ranges.find(([value]) => value === query.get('minutes'))?.[0] ?? '60';
  const all = definitions.map(([label, formatter]) => lineChart({ label, format: formatter }));

  /** The points of the previous response, by interval and time. @type {Map<string, Point>} */
  let shown = new Map();

  /** Keeps the points that were read before a broker went down. @param {AbortSignal} signal */
  async function read(signal) {
    /** @type {{ interval_ms: number, points: Point[] }} */
    const history = await api.get('history', { minutes: minutes() }, signal);
    shown = new Map(history.points.map((point) => {
      const key = `${history.interval_ms} ${point.time_ms}`;
      const earlier = shown.get(key);
      return [key, earlier && earlier.brokers > point.brokers ? earlier : point];
    }));
    return { ...history, points: withoutStartup([...shown.values()]) };
  }

  /** @param {{ points: Point[] }} history */
  function render({ points }) {
    const column = (/** @type {string} */ name) => points.map((point) => point[name]);
    const incomplete = points.map(isIncomplete);
    return [coverageNotice(points), h('div', { class: 'thirds' }, definitions.map(([title, , series], index) =>
      card({ title }, all[index].update(column('time_ms'),
        Object.entries(series).map(([label, name]) => ({ label, values: column(name), incomplete }))))))];
  }

  const body = load(read, render);
  const range = field({
    name: 'minutes', label: 'Time range', hideLabel: true, options: ranges, value: minutes(),
    onInput(value) {
      setQuery({ minutes: value });
      body.reload();
    },
  });
  return { body, range: stateful(range) };
}
