// SPDX-License-Identifier: Apache-2.0
// Tables that sort by a column when its heading is selected.

import { Table, h, put } from './dom.js';

/**
 * @template T
 * @typedef {import('./dom.js').Column<T> & { sort?: (item: T) => string | number, order?: string, largestFirst?: boolean }} Column
 *   `sort` gives the value to sort by in the browser; `order` names a sort order of the server instead, which may be `largestFirst`
 */

const TEXT_ORDER = new Intl.Collator('en', { numeric: true });

/**
 * @template T
 * @extends {Table<T>}
 */
export class SortableTable extends Table {
  /**
   * @param {string} label
   * @param {Column<T>[]} columns
   * @param {(item: T) => string} key
   * @param {string} nothing the text of an empty table
   * @param {(order: string) => void} [reorder] asks the server for an order, which starts with `-` if it is reversed
   */
  constructor(label, columns, key, nothing, reorder) {
    super(label, columns, key, nothing);
    this.sortable = columns;
    this.headings = [...this.table.querySelectorAll('th')];
    /** @type {T[]} */
    this.items = [];
    this.sortedBy = -1;
    this.reversed = false;
    this.table.classList.add('sortable');
    columns.forEach((column, i) => {
      const click = () => {
        this.sortBy(i, this.sortedBy === i && !this.reversed);
        if (column.order) {
          reorder?.((this.reversed ? '-' : '') + column.order);
        } else {
          this.show(this.items);
        }
      };
      if (column.sort || column.order) {
        put(this.headings[i], h('button', { type: 'button', class: 'link', click }, column.head));
      }
    });
  }

  /**
   * @param {number} index of the column
   * @param {boolean} reversed
   */
  sortBy(index, reversed) {
    const largestFirst = this.sortable[index]?.largestFirst ?? false;
    this.headings[this.sortedBy]?.removeAttribute('aria-sort');
    this.headings[index]?.setAttribute('aria-sort', reversed === largestFirst ? 'ascending' : 'descending');
    this.sortedBy = index;
    this.reversed = reversed;
  }

  /** @param {T[]} items */
  show(items) {
    this.items = items;
    const value = this.sortable[this.sortedBy]?.sort;
    const sign = this.reversed ? -1 : 1;
    super.show(value ? [...items].sort((one, other) => sign * compare(value(one), value(other))) : items);
  }
}

/**
 * @param {string | number} one
 * @param {string | number} other
 */
function compare(one, other) {
  return typeof one === 'number' && typeof other === 'number' ? one - other : TEXT_ORDER.compare(String(one), String(other));
}
