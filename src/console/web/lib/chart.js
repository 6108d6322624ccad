// Line charts over time. Chart.js is loaded with the first chart.
import { fill, h, patch, stateful } from './dom.js';
import * as formats from './format.js';
import { muted } from './layout.js';
import { currentPage } from './route.js';

/** @import { Chart, ChartOptions } from 'chart.js' */
/**
 * A null is a gap. The line is dashed where `incomplete` is true.
 * @typedef {{ label: string, values: (number | null)[], incomplete?: boolean[] }} Series
 */
/** @typedef {(value: formats.Numeric) => string} Format */

/** @returns {Promise<typeof Chart>} */
async function loadLibrary() {
  await import(new URL('../vendor/chart.js', import.meta.url).href);
  return Reflect.get(window, 'Chart');
}

/** Round times, at most `count`. @param {number} min @param {number} max @param {number} count */
function timeTicks(min, max, count) {
  const steps = [10, 30, 60, 120, 300, 600, 900, 1800, 3600].map((seconds) => seconds * 1000);
  const step = steps.find((ms) => (max - min) / ms <= count) ?? (max - min) / count;
  const ticks = [];
  for (let value = Math.ceil(min / step) * step; value <= max; value += step) ticks.push({ value });
  return ticks;
}

/** A tick interval that is round in the displayed unit. @param {number} peak @param {Format} format */
function valueStep(peak, format) {
  if (!peak) return 1;
  if (format === formats.bytes || format === formats.byteRate) return 2 ** Math.ceil(Math.log2(peak / 4));
  const second = format === formats.seconds ? 1 : format === formats.duration ? 1000 : Infinity;
  if (peak < 60 * second) return undefined;
  return [30, 60, 120, 300, 900, 1800, 3600, 10800, 21600, 86400].map((s) => s * second).find((s) => peak <= 4 * s);
}

/** @param {Series} series */
const peakOf = ({ values }) => Math.max(0, ...values.map(Number));
/** @param {Series} series */
const hasNoData = ({ values }) => values.every((value) => value == null);

/**
 * @param {number[]} times @param {Series[]} series @param {Format} format @param {CSSStyleDeclaration} style
 * @returns {ChartOptions<'line'>}
 */
function chartOptions(times, series, format, style) {
  const max = times.at(-1) ?? Date.now();
  const min = Math.min(times[0] ?? max, max - 60_000);
  const ticks = { color: style.color, font: { family: style.fontFamily, size: 11 }, padding: 6, maxRotation: 0 };
  const grid = { color: style.borderTopColor, drawTicks: false };
  const border = { display: false };
  const stepSize = valueStep(Math.max(0, ...series.map(peakOf)), format);
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: { mode: 'index', intersect: false },
    scales: {
      x: {
        type: 'linear', min, max, border,
        grid: { ...grid, display: false },
        afterBuildTicks: (axis) => { axis.ticks = timeTicks(min, max, Math.max(2, axis.chart.width / 85)); },
        ticks: { ...ticks, callback: (ms) => formats.time(Number(ms)).slice(11, max - min < 300_000 ? 19 : 16) },
      },
      y: {
        min: 0, grid, border,
        ticks: { ...ticks, stepSize, maxTicksLimit: 5, callback: (value) => format(Number(value)) },
      },
    },
    plugins: {
      legend: { display: false },
      tooltip: {
        callbacks: {
          title: ([point]) => formats.time(point?.parsed.x),
          label: ({ dataset: { label }, datasetIndex, dataIndex, parsed }) =>
            ` ${label}: ${format(parsed.y)}${series[datasetIndex].incomplete?.[dataIndex] ? ' (incomplete)' : ''}`,
        },
      },
    },
  };
}

/** @param {number[]} times @param {Series} series @param {string} color */
function dataset(times, { label, values, incomplete = [] }, color) {
  return {
    label,
    data: times.map((x, index) => ({ x, y: Number(values[index] ?? NaN) })),
    borderColor: color,
    borderWidth: 1.5,
    segment: {
      borderDash: (/** @type {import('chart.js').ScriptableLineSegmentContext} */ { p0DataIndex, p1DataIndex }) =>
        (incomplete[p0DataIndex] || incomplete[p1DataIndex] ? [3, 4] : undefined),
    },
    pointBackgroundColor: color,
    // A sample between two gaps has no line.
    pointRadius: values.map((_, index) => (values[index - 1] == null && values[index + 1] == null ? 2 : 0)),
    backgroundColor: color.replace(')', ', 0.07)'),
  };
}

/** Create a chart once, and call `update` with each response. @param {{ label: string, format?: Format }} options */
export function lineChart({ label, format = formats.compact }) {
  const { signal } = currentPage;
  const canvas = h('canvas', { role: 'img', 'aria-label': label });
  const plot = h('div', { class: 'plot' }, canvas);
  const legend = h('div', { class: 'row legend' });
  const element = stateful(h('div', { class: 'chart' }, legend, plot));
  /** @type {Chart<'line'> | undefined} */
  let chart;
  /** @type {{ times: number[], series: Series[] }} */
  let data = { times: [], series: [] };

  async function draw() {
    const Library = await loadLibrary().catch(() => fill(plot, 'Failed to load the chart. Reload the page.'));
    if (!Library || signal.aborted || !element.isConnected) return;
    const { times, series } = data;
    const options = chartOptions(times, series, format, getComputedStyle(plot));
    chart ??= new Library(canvas, { type: 'line', data: { datasets: [] }, options });
    chart.options = options;
    chart.data.datasets = series.map((one, i) => (
      { ...dataset(times, one, getComputedStyle(legend.children[i]).color), fill: i === 0 }));
    chart.update();
  }

  addEventListener('themechange', draw, { signal });
  signal.addEventListener('abort', () => chart?.destroy());
  return Object.assign(element, {
    /** Returns the chart. @param {number[]} times Epoch milliseconds. @param {Series[]} series */
    update(times, series) {
      data = { times, series };
      // An older sample would pass for the current value.
      const latest = series.map(({ values }) => values.slice(-3).findLast((value) => value != null));
      patch(legend, () => series.map((one, i) => h('span', null, muted(one.label), h('b', null, format(latest[i])))));
      plot.classList.toggle('no-data', series.every(hasNoData));
      canvas.ariaLabel = [label, ...series.map((one, i) => (hasNoData(one) ? `${one.label}: no data`
        : `${one.label}: latest ${format(latest[i])}, maximum ${format(peakOf(one))}`))].join('. ');
      draw();
      return element;
    },
  });
}
