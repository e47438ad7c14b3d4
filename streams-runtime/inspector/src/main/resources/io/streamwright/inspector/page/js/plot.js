import uPlot from '../lib/uplot.js';
import {element, muted, setText} from './dom.js';
import {clock} from './format.js';

const HEIGHT = 112;
const MIN_TOP = 4;
const MIN_SPAN_MS = 30_000;

const colour = name => getComputedStyle(document.body).getPropertyValue(`--${name}`);

/**
 * A time series with a headline that gives its latest value, or the one under the pointer. Each of the `series` names a
 * `field` of the history's samples and a theme `colour`; the first provides the headline.
 */
export class Plot {
  #options;
  #samples = [];
  #value = element('span', {class: 'value'});
  #caption = muted('');
  #chart;

  constructor(container, options) {
    this.#options = options;
    const area = element('div', {class: 'plot'});
    const head = element('div', {class: 'plot-head'}, element('h2', {}, options.title), this.#value, this.#caption);
    container.append(head, area);
    this.#chart = new uPlot(this.#chartOptions(), this.#data(), area);
    new ResizeObserver(() => area.clientWidth && this.#chart.setSize({width: area.clientWidth, height: HEIGHT}))
      .observe(area);
  }

  show(samples) {
    this.#samples = samples;
    this.#chart.setData(this.#data());
    this.#showHeadline(this.#chart.cursor.idx);
  }

  #data() {
    const fields = ['timeMs', ...this.#options.series.map(series => series.field)];
    return fields.map(field => this.#samples.map(sample => sample[field]));
  }

  #showHeadline(pointedAt) {
    const {series: [{field}], format, caption} = this.#options;
    const pointed = this.#samples[pointedAt];
    const sample = pointed ?? this.#samples.at(-1) ?? {};
    setText(this.#value, format(sample[field]));
    setText(this.#caption, caption(sample) + (pointed ? ` at ${clock(pointed.timeMs)}` : ''));
  }

  #chartOptions() {
    const font = `11px ${getComputedStyle(document.body).fontFamily}`;
    const axis = {font, stroke: () => colour('muted'), ticks: {show: false}};
    return {
      width: 300,
      height: HEIGHT,
      ms: 1,
      padding: [8, 24, 0, 0],
      legend: {show: false},
      cursor: {y: false, drag: {x: false}},
      hooks: {setCursor: [chart => this.#showHeadline(chart.cursor.idx)]},
      scales: {
        x: {range: (chart, min, max) => [Math.min(min, max - MIN_SPAN_MS), max]},
        y: {range: (chart, min, max) => [0, Math.max(MIN_TOP, max * 1.15)]},
      },
      axes: [
        {...axis, size: 24, space: 90, grid: {show: false}, values: (chart, times) => times.map(clock)},
        {
          ...axis,
          size: 54,
          space: 24,
          grid: {stroke: () => colour('line'), width: 1},
          values: (chart, values) => values.map(this.#options.format),
        },
      ],
      series: [{}, ...this.#options.series.map((series, index) => ({
        stroke: () => colour(series.colour),
        fill: index === 0 ? () => `color-mix(in srgb, ${colour(series.colour)} 12%, transparent)` : undefined,
        width: index === 0 ? 1.75 : 1,
        // A value between two gaps has no line to show it.
        points: {show: false, size: 4, filter: isolatedPoints},
      }))],
    };
  }
}

function isolatedPoints(chart, seriesIndex) {
  const values = chart.data[seriesIndex];
  return [...values.keys()].filter(at => values[at] != null && values[at - 1] == null && values[at + 1] == null);
}
