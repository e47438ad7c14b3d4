// One row for each task, with the sentence that says what it waits for.

import {byId, element, link, matches, patch, pill} from '../dom.js';
import * as format from '../format.js';
import {Rates} from '../rates.js';
import {Table} from '../table.js';
import {describeWait, firstAlike, groupByWait} from '../waits.js';

const rates = new Rates();
const filter = byId('task-filter');
let status;
let shownKind;

const small = text => element('small', {}, text);
const nameOf = task => (task.role === 'GLOBAL' ? 'global' : task.id);

const table = new Table(byId('tasks'), [
  {title: 'Task', cell: task => [element('strong', {}, nameOf(task)), small(threadOf(task))]},
  {title: 'State', cell: task => [format.words(task.state), task.role === 'STANDBY' ? small('standby') : null]},
  {
    title: 'Records',
    style: 'number',
    cell: task => [format.rate(rates.of(task.id)), small(format.whole(task.records))],
    sortBy: task => rates.of(task.id),
  },
  {title: 'Lag', style: 'number', cell: lag, sortBy: task => task.lag},
  {title: 'Stream time (UTC)', cell: task => format.eventTime(task.streamTimeMs), sortBy: task => task.streamTimeMs},
  {title: 'Watermark (UTC)', cell: task => format.eventTime(task.watermarkMs), sortBy: task => task.watermarkMs},
  {title: 'Last commit', style: 'number', cell: lastCommit, sortBy: task => task.lastCommit?.timeMs},
  {title: 'Waits for', style: 'wide', cell: wait, sortBy: task => -describeWait(task.waitingFor.kind).rank},
]);

filter.addEventListener('input', render);

export function open(parameters) {
  shownKind = parameters.get('kind');
  filter.value = parameters.get('filter') ?? '';
}

export function observe(latest) {
  status = latest;
  rates.update(status.tasks.map(task => [task.id, task.records]));
}

export function refresh() {
  render();
}

function render() {
  const tasks = status?.tasks ?? [];
  const chip = (kind, tone, text) =>
    link('tasks', kind ? {kind} : {}, {class: `pill ${tone}`, 'aria-current': kind === shownKind}, text);
  patch(byId('task-kinds'), [
    chip(null, 'neutral', `All ${tasks.length}`),
    ...groupByWait(tasks).map(group => chip(group.kind, group.tone, `${group.label} ${group.tasks.length}`)),
  ]);
  table.show(tasks.filter(isShown), tasks.length > 0 ? 'No task matches.' : 'This instance has no tasks.');
}

function isShown(task) {
  const query = filter.value.trim();
  const found = /^\d+_\d*$/.test(query)
    ? task.id.startsWith(query)
    : matches(query, task.id, task.thread, task.waitingFor.sentence, task.inputs.map(input => input.partition));
  return found && (!shownKind || task.waitingFor.kind === shownKind);
}

/** Drops the client id, with which all thread names start. */
function threadOf(task) {
  return element('span', {title: task.thread}, task.thread.match(/[A-Za-z]+(-\d+)?$/)?.[0] ?? task.thread);
}

function lag(task) {
  const inputs = task.inputs.map(input => `${input.partition}: position ${format.whole(input.position)}, lag ${format.whole(input.lag)}`);
  return element('span', {title: inputs.join('\n')}, format.whole(task.lag));
}

function lastCommit({lastCommit: commit}) {
  return commit
    ? [`${format.duration(status.timeMs - commit.timeMs)} ago`, small(`took ${format.duration(commit.latencyMs)}`)]
    : 'none';
}

function wait(task, shown) {
  const {label, tone} = describeWait(task.waitingFor.kind);
  const {sentence} = task.waitingFor;
  const first = firstAlike(task, shown);
  const text = first === task ? sentence : element('span', {class: 'muted', title: sentence}, `like ${nameOf(first)}`);
  return [pill(tone, label), text, ...task.restores.map(restore)];
}

function restore({store, fraction, remainingMs}) {
  const left = remainingMs == null ? '' : `, about ${format.duration(remainingMs)} left`;
  return element('div', {class: 'restore'},
    element('progress', {value: fraction, 'aria-label': 'Restore progress'}),
    `${store}: ${Math.floor(fraction * 100)} %${left}`);
}
