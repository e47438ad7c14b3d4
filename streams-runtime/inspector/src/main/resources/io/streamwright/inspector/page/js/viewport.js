import {element} from './dom.js';

const SCROLLBAR_WIDTH = 18;
const MAX_SCALE = 1.5;
const MIN_SCALE = 0.05;
/** Below this scale the details of a box, set in 12 px, would be smaller than 11 px. */
const DETAIL_SCALE = 0.92;
/** The first view scrolls rather than shrink below this scale, at which the brief captions of graph.css have 11 px. */
const MIN_FIRST_SCALE = 0.44;

/** Shows a canvas in a scrolling container, with zoom by Ctrl and the wheel, and panning by drag. */
export class Viewport {
  #container;
  #canvas;
  #frame;
  #size;
  #scale = 1;

  constructor(container, canvas, size) {
    this.#container = container;
    this.#canvas = canvas;
    this.#size = size;
    this.#frame = element('div', {class: 'graph-frame'}, canvas);
    container.replaceChildren(this.#frame);
    container.addEventListener('pointermove', event => this.#drag(event));
    container.addEventListener('wheel', event => this.#pinch(event), {passive: false});
    this.#setScale(this.#firstScale());
  }

  fit() {
    this.#setScale(this.#fittingScale());
  }

  /** Zooms around a point of the container, by default its centre. */
  zoom(factor, x = this.#container.clientWidth / 2, y = this.#container.clientHeight / 2) {
    const {scrollLeft, scrollTop} = this.#container;
    const before = this.#scale;
    this.#setScale(before * factor);
    const change = this.#scale / before;
    this.#container.scrollTo((scrollLeft + x) * change - x, (scrollTop + y) * change - y);
  }

  /** Brings a box into view, at a scale at which it can be read. */
  reveal(box) {
    const wasFar = this.#scale < DETAIL_SCALE;
    if (wasFar) {
      this.#setScale(1);
    }
    const place = wasFar ? 'center' : 'nearest';
    box.scrollIntoView({block: place, inline: place});
  }

  /** Shows the whole graph if it stays readable, and otherwise as much of its width as does. */
  #firstScale() {
    const fitting = this.#fittingScale();
    const fittingWidth = Math.min(1, (this.#container.clientWidth - SCROLLBAR_WIDTH) / this.#size.width);
    return fitting >= MIN_FIRST_SCALE ? fitting : Math.max(fittingWidth, MIN_FIRST_SCALE);
  }

  #fittingScale() {
    const {offsetWidth, offsetHeight} = this.#container;
    return Math.min(1, (offsetWidth - 2) / this.#size.width, (offsetHeight - 3) / this.#size.height);
  }

  #setScale(scale) {
    this.#scale = Math.min(MAX_SCALE, Math.max(MIN_SCALE, scale));
    this.#frame.style.width = `${this.#size.width * this.#scale}px`;
    this.#frame.style.height = `${this.#size.height * this.#scale}px`;
    this.#canvas.style.transform = `scale(${this.#scale})`;
    this.#canvas.style.setProperty('--scale', this.#scale);
    this.#canvas.classList.toggle('far', this.#scale < DETAIL_SCALE);
  }

  #drag(event) {
    if (event.pointerType === 'mouse' && event.buttons === 1) {
      this.#container.scrollBy(-event.movementX, -event.movementY);
    }
  }

  #pinch(event) {
    if (event.ctrlKey) {
      event.preventDefault();
      const {left, top} = this.#container.getBoundingClientRect();
      this.zoom(Math.exp(-event.deltaY / 300), event.clientX - left, event.clientY - top);
    }
  }
}
