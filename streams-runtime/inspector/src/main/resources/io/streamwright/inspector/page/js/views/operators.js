// The operators of the graph as a sortable table.

import {byId, element, link, matches} from '../dom.js';
import * as format from '../format.js';
import {Table} from '../table.js';
import {countsOf, loadTopology, refreshCounts} from '../topology.js';

const filter = byId('operator-filter');
let operators = [];

const table = new Table(byId('operators'), [
  {title: 'Sub-topology', cell: row => link('tasks', {filter: `${row.part}_`}, {}, String(row.part))},
  {title: 'Operator', style: 'wide', cell: row => element('strong', {}, row.name)},
  {title: 'Created by', cell: row => row.call},
  {title: 'Source line', style: 'mono', cell: row => row.line},
  {title: 'Stores', style: 'wrap', cell: row => row.stores.join(', ')},
  {title: 'Rate', style: 'number', cell: row => format.rate(row.rate), sortBy: row => row.rate},
  {title: 'Records in', style: 'number', cell: row => format.whole(row.records), sortBy: row => row.records},
  {title: 'Records out', style: 'number', cell: row => format.whole(row.forwarded), sortBy: row => row.forwarded},
  {title: 'Busy', style: 'number', cell: row => format.percent(row.busy), sortBy: row => row.busy},
  {title: 'Busy time', style: 'number', cell: row => format.duration(row.busyMs), sortBy: row => row.busyMs},
  {title: 'Dropped', style: 'number', cell: drops, sortBy: row => row.dropped},
]);

filter.addEventListener('input', render);

export async function refresh() {
  const [topology] = await Promise.all([loadTopology(), refreshCounts()]);
  operators = topology.subTopologies.flatMap(part =>
    part.operators.map(operator => ({...operator, ...countsOf(operator), part: part.number})));
  render();
}

function render() {
  table.show(operators.filter(row => matches(filter.value, row.name, row.call, row.line, row.stores)), 'No operator matches.');
}

function drops(row) {
  const reasons = Object.entries(row.drops).map(([reason, count]) => `${format.whole(count)} ${reason}`);
  return row.dropped > 0 ? element('span', {class: 'toned warn'}, reasons.join(', ')) : reasons.join(', ') || '0';
}
