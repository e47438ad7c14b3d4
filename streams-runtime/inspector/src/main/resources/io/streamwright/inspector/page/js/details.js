// Describes the operator or topic that is selected in the graph.

import {element, link, patch} from './dom.js';
import * as format from './format.js';
import {countsOf, isSingleTopic, topicsOf} from './topology.js';

export function showDetails(panel, item) {
  panel.hidden = !item;
  if (item) {
    const facts = (item.stores ? operatorFacts(item) : [['Name', [topicLink(item)]]])
      .filter(([, values]) => values.some(Boolean))
      .flatMap(([term, values]) => [element('dt', {}, term), ...values.map(value => element('dd', {}, value))]);
    const title = format.words(item.kind).replace(/^./, first => first.toUpperCase());
    patch(panel, [element('div', {class: 'toolbar'}, element('h2', {}, title)), element('dl', {}, facts)]);
  }
}

function operatorFacts(operator) {
  const {records, forwarded, rate, busy, busyMs, drops} = countsOf(operator);
  return [
    ['Name', [operator.name]],
    ['Created by', [operator.call, operator.line]],
    ['Records in', [`${format.whole(records)} (${format.rate(rate)})`]],
    ['Records out', [format.whole(forwarded)]],
    ['Busy time', [`${format.duration(busyMs)} (now ${format.percent(busy)} of a thread)`]],
    ['Dropped', Object.entries(drops).map(([reason, count]) => `${format.whole(count)} ${reason}`)],
    ['Topics', topicsOf(operator).map(topicLink)],
    ['Stores', operator.stores.map(store => link('data', {store}, {}, store))],
  ];
}

function topicLink(topic) {
  return isSingleTopic(topic) ? link('data', {topic: topic.name}, {}, topic.name) : topic.name;
}
