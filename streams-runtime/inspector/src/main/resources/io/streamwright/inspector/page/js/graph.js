import {element, link, matches, muted, setText, svgElement} from './dom.js';
import * as format from './format.js';
import {countsOf, topicsOf} from './topology.js';

const TOPIC_KINDS = {TOPIC: 'topic', INTERNAL_TOPIC: 'internal topic', TOPIC_PATTERN: 'pattern', CHOSEN_TOPICS: 'topics'};

/** Draws a topology at the positions that the server has computed, and keeps its counters current. */
export class Graph {
  canvas;
  /** The element of each operator and topic. */
  #boxes = new Map();
  #taskLinks = new Map();
  #onSelect;

  /** `onSelect` is called with the operator or topic that was clicked. */
  constructor(topology, onSelect) {
    this.#onSelect = onSelect;
    this.canvas = place(
      element('div', {class: 'graph-canvas'},
        edges(topology.edges),
        topology.subTopologies.map(part => this.#subTopology(part)),
        topology.topics.map(topic => this.#topic(topic))),
      topology.bounds);
  }

  update(tasks) {
    this.#taskLinks.forEach((taskLink, part) => {
      const count = tasks.filter(task => task.id.startsWith(`${part.number}_`)).length;
      setText(taskLink, part.global ? '' : format.counted(count, 'task'));
      part.operators.forEach(operator => showCounts(this.#boxes.get(operator), countsOf(operator)));
    });
  }

  /** Marks one operator or topic as selected, or none, and returns its element. */
  select(selected) {
    this.#boxes.forEach((box, item) => box.classList.toggle('selected', item === selected));
    return this.#boxes.get(selected);
  }

  /** Dims everything that does not match, and returns the operators and topics that do. */
  search(query) {
    const found = [...this.#boxes.keys()]
      .filter(item => query && matches(query, item.name, item.call, item.line, item.stores));
    this.#boxes.forEach((box, item) => box.classList.toggle('match', found.includes(item)));
    this.canvas.classList.toggle('searching', query !== '');
    return found;
  }

  #subTopology(part) {
    const taskLink = link('tasks', {filter: `${part.number}_`}, {});
    this.#taskLinks.set(part, taskLink);
    const title = `${part.global ? 'Global sub-topology' : 'Sub-topology'} ${part.number}`;
    return place(
      element('div', {class: 'sub-topology'},
        element('header', {}, title, taskLink),
        edges(part.edges),
        part.operators.map(operator => this.#operator(operator))),
      part.bounds);
  }

  #operator(operator) {
    const [name, note] = captionOf(operator);
    const verb = operator.kind === 'SOURCE' ? 'reads' : 'writes';
    return this.#box(operator, 'operator',
      element('span', {}, element('span', {class: 'name'}, name), element('span', {class: 'note muted'}, note)),
      element('span', {class: 'line muted'}, operator.line),
      topicsOf(operator).map(topic => element('span', {}, muted(`${verb} `), topic.name)),
      operator.stores.map(store => element('span', {class: 'store'}, muted('store '), store)),
      element('span', {class: 'counts'},
        element('span', {class: 'rate'}), element('span', {class: 'busy muted'}), element('span', {class: 'drops'})),
      element('span', {class: 'total muted'}),
      element('span', {class: 'brief title'}, name),
      element('span', {class: 'brief'}, element('span', {class: 'rate'}), ' ', element('span', {class: 'busy muted'})),
      element('span', {class: 'brief total muted'}),
      element('span', {class: 'brief least'}));
  }

  #topic(topic) {
    return this.#box(topic, topic.kind === 'INTERNAL_TOPIC' ? 'topic internal' : 'topic',
      muted(TOPIC_KINDS[topic.kind]),
      element('span', {class: 'name'}, topic.name),
      element('span', {class: 'brief'}, briefNameOf(topic)));
  }

  #box(item, style, ...content) {
    const box = element('button', {class: `box ${style}`, title: item.name}, ...content);
    box.addEventListener('click', () => this.#onSelect(item));
    this.#boxes.set(item, box);
    return place(box, item.bounds);
  }
}

/** Returns a title and a note. A generated name says less than the DSL method, so it is shortened to the note. */
function captionOf({name, call, kind}) {
  const method = call?.startsWith('Topology.') ? undefined : call?.split('.').at(-1);
  const generated = name.match(/^K(?:STREAM|TABLE)-(.*-)0+(\d+.*)$/);
  return generated && method ? [method, generated[1] + generated[2]] : [name, method ?? format.words(kind)];
}

/** Leaves out what all internal topics have in common, and shortens a generated name as `captionOf` does. */
function briefNameOf({kind, declaredName}) {
  return kind === 'INTERNAL_TOPIC'
    ? declaredName.replace(/-(repartition|topic)$/, '').replace(/^K(?:STREAM|TABLE)-(.*-)0+(\d+)/, '$1$2')
    : declaredName;
}

function showCounts(box, {records, forwarded, rate, busy, dropped}) {
  const show = (selector, text) => box.querySelectorAll(selector).forEach(label => setText(label, text));
  show('.rate', format.rate(rate));
  show('.busy', busy == null ? '' : `${format.percent(busy)} busy`);
  show('.total:not(.brief)', records == null ? '' : `${format.whole(records)} in, ${format.whole(forwarded)} out`);
  show('.total.brief', records == null ? '' : `${format.compact(records)} → ${format.compact(forwarded)}`);
  show('.least', rate > 0 ? format.rate(rate) : records == null ? '' : format.compact(records));
  setText(box.querySelector('.drops'), dropped > 0 ? `${format.compact(dropped)} dropped` : '');
  box.classList.toggle('flowing', rate > 0);
  box.classList.toggle('dropping', dropped > 0);
}

function place(node, {x, y, width, height}) {
  Object.assign(node.style, {left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px`});
  return node;
}

function edges(routes) {
  return svgElement('svg', {'aria-hidden': 'true'}, routes.flatMap(({points}) => {
    const [before, end] = points.slice(-2);
    const degrees = Math.atan2(end.y - before.y, end.x - before.x) * 180 / Math.PI;
    return [
      svgElement('polyline', {class: 'edge', points: points.map(({x, y}) => `${x},${y}`).join(' ')}),
      svgElement('path', {class: 'arrowhead', d: 'M0 0l-8-4.5v9z', transform: `translate(${end.x} ${end.y}) rotate(${degrees})`}),
    ];
  }));
}
