// The plots, the topology graph, and a summary of what the tasks wait for.

import {get} from '../api.js';
import {showDetails} from '../details.js';
import {byId, element, link, muted, patch, pill, setText} from '../dom.js';
import * as format from '../format.js';
import {Graph} from '../graph.js';
import {Plot} from '../plot.js';
import {loadTopology, refreshCounts} from '../topology.js';
import {Viewport} from '../viewport.js';
import {firstAlike, groupByWait} from '../waits.js';

const HISTORY_MS = 15 * 60_000;
const SENTENCES_PER_CAUSE = 2;
const ZOOM_STEP = 1.3;

const plots = [
  new Plot(byId('throughput'), {
    title: 'Throughput',
    series: [{field: 'recordsPerSecond', colour: 'accent'}],
    format: format.compact,
    caption: () => 'records/s',
  }),
  new Plot(byId('commit-latency'), {
    title: 'Commit latency',
    series: [{field: 'commitLatencyAvgMs', colour: 'store'}, {field: 'commitLatencyMaxMs', colour: 'edge'}],
    format: format.duration,
    caption: ({commitLatencyMaxMs: max}) => (max == null ? 'no commit' : `mean, ${format.duration(max)} max`),
  }),
  new Plot(byId('lag'), {
    title: 'Lag',
    series: [{field: 'lag', colour: 'good'}],
    format: format.compact,
    caption: () => 'offsets',
  }),
];

let samples = [];
let graph;
let viewport;
let selected;

export async function refresh(status) {
  showWaits(status.tasks);
  const [topology] = await Promise.all([loadTopology(), refreshCounts(), refreshPlots(status.timeMs)]);
  // The graph is fitted to its container, which has no size while another view is open.
  if (!graph && !byId('overview-view').hidden) {
    drawGraph(topology);
  }
  graph?.update(status.tasks);
  showDetails(byId('details'), selected);
}

async function refreshPlots(nowMs) {
  const added = await get('history', {after: samples.at(-1)?.timeMs ?? 0});
  samples = [...samples, ...added].filter(sample => sample.timeMs > nowMs - HISTORY_MS);
  plots.forEach(plot => plot.show(samples));
}

function showWaits(tasks) {
  const sentence = task => element('p', {}, element('strong', {}, `${task.id} `), task.waitingFor.sentence);
  const groups = groupByWait(tasks).map(({kind, label, tone, tasks: waiting}) => element('li', {},
    link('tasks', {kind}, {}, pill(tone, label), format.counted(waiting.length, 'task')),
    waiting.filter(task => firstAlike(task, waiting) === task).slice(0, SENTENCES_PER_CAUSE).map(sentence)));
  patch(byId('waits'), groups.length > 0 ? groups : [element('li', {}, muted('This instance has no tasks.'))]);
}

function drawGraph(topology) {
  graph = new Graph(topology, item => select(item === selected ? undefined : item));
  viewport = new Viewport(byId('graph'), graph.canvas, topology.bounds);
  byId('zoom-in').addEventListener('click', () => viewport.zoom(ZOOM_STEP));
  byId('zoom-out').addEventListener('click', () => viewport.zoom(1 / ZOOM_STEP));
  byId('zoom-fit').addEventListener('click', () => viewport.fit());
  byId('graph-search').addEventListener('input', search);
  byId('graph-search').addEventListener('keydown', event => {
    if (event.key === 'Enter') {
      const found = search();
      select(found[(found.indexOf(selected) + 1) % found.length]);
    }
  });
}

function search() {
  const query = byId('graph-search').value.trim();
  const found = graph.search(query);
  setText(byId('graph-matches'), query ? `${found.length} found${found.length > 0 ? ', Enter shows the next' : ''}` : '');
  return found;
}

function select(item) {
  selected = item;
  showDetails(byId('details'), item);
  const box = graph.select(item);
  if (box) {
    viewport.reveal(box);
  }
}
