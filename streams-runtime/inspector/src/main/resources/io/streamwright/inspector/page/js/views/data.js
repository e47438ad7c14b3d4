// Topic tails and store look-ups. They read on request, never by polling.

import {get} from '../api.js';
import {byId, element, muted, setText} from '../dom.js';
import * as format from '../format.js';
import {Table} from '../table.js';

const FORMATS = ['SERDE', 'TEXT', 'INTEGER', 'LONG', 'DOUBLE', 'HEX'];

const tailForm = byId('tail-form');
const lookUpForm = byId('lookup-form');
let formatsByTopic = new Map();

const orNull = text => text ?? muted('null');

const tail = new Table(byId('tail'), [
  {title: 'Timestamp (UTC)', cell: record => format.eventTime(record.timestampMs)},
  {title: 'Partition', style: 'number', cell: record => String(record.partition)},
  {title: 'Offset', style: 'number', cell: record => format.whole(record.offset)},
  {title: 'Key', style: 'data', cell: record => orNull(record.key)},
  {
    title: 'Value',
    style: 'wide data',
    cell: record => [orNull(record.value), ...record.headers.map(({key, value}) => element('small', {}, `${key}: ${value}`))],
  },
], '');

const lookUp = new Table(byId('lookup'), [
  {title: 'Task', cell: entry => entry.task},
  {title: 'Window start (UTC)', cell: entry => format.eventTime(entry.windowStartMs)},
  {title: 'Window end (UTC)', cell: entry => format.eventTime(entry.windowEndMs)},
  {title: 'Timestamp (UTC)', cell: entry => format.eventTime(entry.timestampMs)},
  {title: 'Value', style: 'wide data', cell: entry => entry.value},
], '');

setOptions(tailForm.elements.keyFormat, FORMATS, format.words);
setOptions(tailForm.elements.valueFormat, FORMATS, format.words);
tailForm.elements.topic.addEventListener('change', useFormatsOfTopic);

onSubmit(tailForm, tail, async ({partition, ...parameters}) => {
  const {records, complete} = await get('tail', partition ? {partition, ...parameters} : parameters);
  setText(byId('tail-note'), complete ? '' : 'The read timed out, so records may be missing.');
  tail.show(records, 'There are no committed records.');
});

onSubmit(lookUpForm, lookUp, async parameters => {
  const {entries} = await get('lookup', parameters);
  lookUp.show(entries, 'No local partition of the store has this key.');
});

export async function open(parameters) {
  try {
    const {topics, stores} = await get('data');
    formatsByTopic = new Map(Object.entries(topics));
    setOptions(tailForm.elements.topic, [...formatsByTopic.keys()]);
    setOptions(lookUpForm.elements.store, stores);
    showForms(true, stores.length > 0, '');
    preselect(parameters);
  } catch (error) {
    showForms(false, false, error.message.replace(/^./, first => first.toUpperCase()) + '.');
  }
}

function showForms(hasTopics, hasStores, notice) {
  byId('tail-card').hidden = !hasTopics;
  byId('lookup-card').hidden = !hasStores;
  byId('data-notice').hidden = notice === '';
  setText(byId('data-notice'), notice);
}

function preselect(parameters) {
  if (parameters.has('store')) {
    lookUpForm.elements.store.value = parameters.get('store');
    lookUpForm.elements.key.focus();
  }
  if (formatsByTopic.has(parameters.get('topic'))) {
    tailForm.elements.topic.value = parameters.get('topic');
    useFormatsOfTopic();
    tailForm.requestSubmit();
  } else {
    useFormatsOfTopic();
  }
}

function useFormatsOfTopic() {
  const {key = 'TEXT', value = 'TEXT'} = formatsByTopic.get(tailForm.elements.topic.value) ?? {};
  tailForm.elements.keyFormat.value = key;
  tailForm.elements.valueFormat.value = value;
}

function setOptions(select, values, label = value => value) {
  const chosen = select.value;
  select.replaceChildren(...values.map(value => new Option(label(value), value, false, value === chosen)));
}

/** Runs `read` with the form's values, and shows its failure in place of the table. */
function onSubmit(form, table, read) {
  form.addEventListener('submit', async event => {
    event.preventDefault();
    const button = form.querySelector('button');
    button.disabled = true;
    table.show([], 'Loading…');
    try {
      await read(Object.fromEntries(new FormData(form)));
    } catch (error) {
      table.show([], error.message);
    } finally {
      button.disabled = false;
    }
  });
}
