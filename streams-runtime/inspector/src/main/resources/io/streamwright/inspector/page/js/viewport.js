import {element} from './dom.js';

const MAX_SCALE = 1.5;
const MIN_SCALE = 0.05;
/** Below this scale the details of a box, set in 12 px, would be smaller than 11 px. */
const DETAIL_SCALE = 0.92;
/** Below this scale the same holds for the brief captions of graph.css, so a box shows only its name and one figure. */
const BRIEF_SCALE = 0.44;
/** Below this scale two lines do not fit. */
const NAME_SCALE = 0.24;
/** Below this scale not even a figure fits. */
const FIGURE_SCALE = 0.16;

/** Shows a canvas in a scrolling container, with zoom by Ctrl and the wheel, and panning by drag. It shows all until the user zooms. */
export class Viewport {
  #container;
  #canvas;
  #frame;
  #size;
  #scale = 1;
  #isFitted = true;

  constructor(container, canvas, size) {
    this.#container = container;
    this.#canvas = canvas;
    this.#size = size;
    this.#frame = element('div', {class: 'graph-frame'}, canvas);
    container.replaceChildren(this.#frame);
    container.addEventListener('pointermove', event => this.#drag(event));
    container.addEventListener('wheel', event => this.#pinch(event), {passive: false});
    this.fit();
    // A banner or the window can change the room. A hidden container has none.
    new ResizeObserver(() => this.#isFitted && container.offsetWidth > 0 && this.fit()).observe(container, {box: 'border-box'});
  }

  fit() {
    this.#setScale(this.#fittingScale());
    this.#isFitted = true;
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

  #fittingScale() {
    const {offsetWidth, offsetHeight} = this.#container;
    return Math.min(1, (offsetWidth - 2) / this.#size.width, (offsetHeight - 3) / this.#size.height);
  }

  #setScale(scale) {
    this.#isFitted = false;
    this.#scale = Math.min(MAX_SCALE, Math.max(Math.min(MIN_SCALE, this.#fittingScale()), scale));
    this.#frame.style.width = `${this.#size.width * this.#scale}px`;
    this.#frame.style.height = `${this.#size.height * this.#scale}px`;
    this.#canvas.style.transform = `scale(${this.#scale})`;
    this.#canvas.style.setProperty('--scale', this.#scale);
    this.#canvas.classList.toggle('far', this.#scale < DETAIL_SCALE);
    this.#canvas.classList.toggle('names', this.#scale < BRIEF_SCALE);
    this.#canvas.classList.toggle('figures', this.#scale < NAME_SCALE);
    this.#canvas.classList.toggle('outline', this.#scale < FIGURE_SCALE);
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
