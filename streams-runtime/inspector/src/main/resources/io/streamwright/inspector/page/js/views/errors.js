// Recent errors: on a time axis with one lane for each category, and as a table.

import {byId, element, matches, pill} from '../dom.js';
import * as format from '../format.js';
import {Table} from '../table.js';

const OUTCOME_TONES = {RECOVERED: 'good', TASK_FAILED: 'bad', SHUT_DOWN: 'bad', TASK_CLOSED: 'neutral'};
const MIN_SPAN_MS = 1000;
const PRECISE_SPAN_MS = 10_000;
const AXIS_FRACTIONS = [0, 0.25, 0.5, 0.75, 1];

const filter = byId('error-filter');
let errors = [];

const categoryOf = error => error.category ?? error.source;
const toneOf = error => OUTCOME_TONES[error.outcome] ?? 'warn';

const table = new Table(byId('errors'), [
  {title: 'Time', cell: error => element('span', {title: new Date(error.timeMs).toString()}, format.clock(error.timeMs))},
  {title: 'Task', cell: error => element('strong', {}, error.task ?? '–')},
  {title: 'Category', style: 'mono', cell: categoryOf},
  {title: 'Decision', style: 'mono', cell: error => error.decision},
  {title: 'Attempt', style: 'number', cell: error => format.whole(error.attempt)},
  {title: 'Outcome', cell: error => pill(toneOf(error), format.words(error.outcome))},
  {title: 'Error', style: 'wide', cell: description},
]);

filter.addEventListener('input', render);

export function refresh(status) {
  errors = [...status.errors].sort((one, other) => other.timeMs - one.timeMs || other.id - one.id);
  render();
}

function render() {
  const shown = errors.filter(error => matches(
    filter.value, error.task, categoryOf(error), error.decision, error.exception, error.message, error.location));
  table.show(shown, errors.length > 0 ? 'No error matches.' : 'There have been no errors.');
  byId('timeline').hidden = shown.length === 0;
  if (shown.length > 0) {
    showTimeline([...shown].reverse());
  }
}

function description({exception, message, location, count}) {
  const context = [location, count > 1 && `${format.whole(count)} times`].filter(Boolean).join(' · ');
  return [
    element('strong', {title: exception}, exception.split('.').at(-1)),
    message && `: ${message}`,
    element('small', {}, context),
  ];
}

function showTimeline(oldestFirst) {
  const endMs = oldestFirst.at(-1).timeMs;
  const spanMs = Math.max(MIN_SPAN_MS, endMs - oldestFirst[0].timeMs);
  const dot = error => {
    const title = `${format.clock(error.timeMs)} ${error.decision}, ${format.words(error.outcome)}`;
    const mark = element('span', {class: `dot ${toneOf(error)}`, title});
    mark.style.left = `${100 - (endMs - error.timeMs) / spanMs * 100}%`;
    return mark;
  };
  const lanes = [...new Set(oldestFirst.map(categoryOf))].flatMap(category => [
    element('span', {class: 'mono'}, category),
    element('div', {class: 'lane'}, oldestFirst.filter(error => categoryOf(error) === category).map(dot)),
  ]);
  const clock = spanMs < PRECISE_SPAN_MS ? format.preciseClock : format.clock;
  const ticks = AXIS_FRACTIONS.map(fraction => element('span', {}, clock(endMs - spanMs * (1 - fraction))));
  byId('timeline').replaceChildren(...lanes, element('div', {class: 'time-axis'}, ticks));
}
