// The topology, which never changes, and the live counters of its operators.

import {get} from './api.js';
import {Rates} from './rates.js';

const rates = new Rates();
let counts = new Map();
let topology;

export async function loadTopology() {
  topology ??= await get('topology');
  return topology;
}

export async function refreshCounts() {
  counts = new Map(Object.entries(await get('operators')));
  rates.update([...counts].map(([name, {records}]) => [name, records]));
}

/** Returns an operator's counters; `records` is undefined if no local task runs it. */
export function countsOf(operator) {
  const {records, drops = {}} = counts.get(operator.name) ?? {};
  const dropped = Object.values(drops).reduce((sum, count) => sum + count, 0);
  return {records, rate: rates.of(operator.name), drops, dropped};
}

export function topicsOf(operator) {
  return operator.topics.map(id => topology.topics.find(topic => topic.id === id));
}

/** Returns whether a topic box stands for one topic, rather than a pattern or a choice. */
export const isSingleTopic = topic => topic.kind === 'TOPIC' || topic.kind === 'INTERNAL_TOPIC';
