import {element, patch} from './dom.js';

/**
 * A table that is updated in place. A column has a `title`, a `cell` function that returns a row's content given the row and all rows, and
 * optionally a CSS class `style` and a `sortBy` function that returns a number.
 */
export class Table {
  #columns;
  #head = element('tr', {});
  #body = element('tbody', {});
  #table = element('table', {}, element('thead', {}, this.#head), this.#body);
  #notice = element('p', {class: 'empty'});
  #rows = [];
  #sorting;

  /** The first notice stands until there are rows to show. */
  constructor(container, columns, firstNotice = 'Loading…') {
    this.#columns = columns;
    this.#head.append(...columns.map(column => this.#heading(column)));
    this.show([], firstNotice);
    container.append(this.#table, this.#notice);
  }

  /** Shows the rows, or the notice if there are none. */
  show(rows, notice) {
    this.#rows = rows;
    this.#notice.textContent = notice;
    this.#notice.hidden = rows.length > 0 || notice === '';
    this.#table.hidden = rows.length === 0;
    this.#render();
  }

  #heading(column) {
    const heading = element('th', {scope: 'col', class: column.style ?? ''});
    heading.append(column.sortBy ? element('button', {}, column.title) : column.title);
    heading.querySelector('button')?.addEventListener('click', () => this.#cycleSorting(column, heading));
    return heading;
  }

  /** Moves from descending to ascending to the original order. */
  #cycleSorting(column, heading) {
    const order = {null: 'descending', descending: 'ascending'}[heading.getAttribute('aria-sort')];
    [...this.#head.children].forEach(other => other.removeAttribute('aria-sort'));
    this.#sorting = order && {key: row => column.sortBy(row) ?? -1, sign: order === 'ascending' ? 1 : -1};
    if (order) {
      heading.setAttribute('aria-sort', order);
    }
    this.#render();
  }

  #render() {
    const rows = [...this.#rows];
    if (this.#sorting) {
      const {key, sign} = this.#sorting;
      rows.sort((one, other) => sign * (key(one) - key(other)));
    }
    const cells = row => this.#columns.map(column => element('td', {class: column.style ?? ''}, column.cell(row, rows)));
    patch(this.#body, rows.map(row => element('tr', {}, cells(row))));
  }
}
