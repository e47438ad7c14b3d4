// The topology, which never changes, and the live counters of its operators.

import {get} from './api.js';
import {Rates} from './rates.js';

/** The reasons for which an operator drops records as part of its purpose. */
const INTENDED = ['filtered', 'duplicate', 'unmatched', 'superseded'];

const rates = new Rates();
const busyRates = new Rates();
let counts = new Map();
let topology;

export async function loadTopology() {
  topology ??= await get('topology');
  return topology;
}

export async function refreshCounts() {
  counts = new Map(Object.entries(await get('operators')));
  rates.update([...counts].map(([name, {records}]) => [name, records]));
  busyRates.update([...counts].map(([name, {busyNanos}]) => [name, busyNanos / 1e9]));
}

/** Returns an operator's counters; `records` is undefined if no local task runs it. `busy` is a share of one thread. */
export function countsOf(operator) {
  const {records, forwarded, busyNanos, drops = {}} = counts.get(operator.name) ?? {};
  const dropped = Object.entries(drops).reduce((sum, [reason, count]) => sum + (INTENDED.includes(reason) ? 0 : count), 0);
  const busyMs = busyNanos == null ? undefined : busyNanos / 1e6;
  return {records, forwarded, rate: rates.of(operator.name), busy: busyRates.of(operator.name), busyMs, drops, dropped};
}

export function topicsOf(operator) {
  return operator.topics.map(id => topology.topics.find(topic => topic.id === id));
}

/** Returns whether a topic box stands for one topic, rather than a pattern or a choice. */
export const isSingleTopic = topic => topic.kind === 'TOPIC' || topic.kind === 'INTERNAL_TOPIC';
