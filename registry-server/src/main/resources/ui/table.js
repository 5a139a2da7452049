// SPDX-License-Identifier: Apache-2.0
// Tables that sort by a column when its heading is selected.

import { Table, put } from './dom.js';
import { button } from './forms.js';

const PAGE = 100;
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
        put(this.headings[i], button(column.head, click, { class: 'link' }));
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

/**
 * Shows a list in a table, and a button that adds a page of its rows.
 * @template T
 * @param {Table<T>} table
 */
export function paged(table) {
  let most = PAGE;
  /** @type {T[]} */
  let all = [];
  const show = (items = all) => {
    all = items;
    table.show(all.slice(0, most));
    more.hidden = all.length <= most;
  };
  const more = button('More', () => {
    most += PAGE;
    show();
  }, { class: 'more', hidden: true });
  return { show, more };
}
