// The label and tone of each cause for which a task can wait, the most serious first.

import {words} from './format.js';

const KINDS = new Map([
  ['STOPPED', ['Stopped', 'bad']],
  ['RETIRED', ['Retired', 'bad']],
  ['BROKER', ['Broker', 'bad']],
  ['DISK', ['Disk space', 'bad']],
  ['UNKNOWN', ['Standstill', 'bad']],
  ['BACKOFF', ['Retry', 'bad']],
  ['OPEN_TRANSACTION', ['Open transaction', 'warn']],
  ['PROCESSOR', ['Slow processor', 'warn']],
  ['CALL', ['Slow call', 'warn']],
  ['SINK', ['Slow sink', 'warn']],
  ['TRANSACTION', ['Own transaction', 'warn']],
  ['THREAD', ['Busy thread', 'warn']],
  ['RESTORE', ['Restore', 'warn']],
  ['GLOBAL_RESTORE', ['Global restore', 'warn']],
  ['REBALANCE', ['Rebalance', 'warn']],
  ['PAUSED', ['Paused', 'warn']],
  ['DRAINED', ['Drained', 'warn']],
  ['UPSTREAM', ['Upstream task', 'info']],
  ['THROTTLED', ['Throttled', 'info']],
  ['TABLE', ['Joined table', 'info']],
  ['FILL', ['Filling', 'info']],
  ['EMPTY_PARTITION', ['Empty partition', 'info']],
  ['STREAM_TIME', ['Stream time', 'info']],
  ['TIMER', ['Timer', 'info']],
  ['NOTHING', ['Processing', 'good']],
  ['INPUT', ['New input', 'neutral']],
]);

export function describeWait(kind) {
  const [label, tone] = KINDS.get(kind) ?? [words(kind), 'warn'];
  return {kind, label, tone, rank: [...KINDS.keys()].indexOf(kind)};
}

/** Groups tasks by what they wait for, the most serious cause first. */
export function groupByWait(tasks) {
  return [...new Set(tasks.map(task => task.waitingFor.kind))]
    .map(kind => ({...describeWait(kind), tasks: tasks.filter(task => task.waitingFor.kind === kind)}))
    .sort((one, other) => one.rank - other.rank);
}

const gists = new WeakMap();

/** Returns the first of the tasks whose sentence says the same. Unless a task is in trouble, its numbers may differ. */
export function firstAlike(task, tasks) {
  return tasks.find(other => gistOf(other.waitingFor) === gistOf(task.waitingFor));
}

function gistOf(wait) {
  if (!gists.has(wait)) {
    const isTrouble = ['bad', 'warn'].includes(describeWait(wait.kind).tone);
    gists.set(wait, isTrouble ? wait.sentence : wait.sentence.replace(/\d+/g, '0'));
  }
  return gists.get(wait);
}
