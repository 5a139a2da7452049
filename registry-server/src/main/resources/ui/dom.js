// SPDX-License-Identifier: Apache-2.0
// Elements. Whatever comes from the registry becomes text nodes and attributes here, never markup.

/** @typedef {Node | string | number | null | undefined | false} Child */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => void)>} Props */

const SVG = 'http://www.w3.org/2000/svg';

/**
 * An element of HTML.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Props | null} [props] attributes; functions listen to the event that they are named after
 * @param {...(Child | Child[])} children
 * @returns {HTMLElementTagNameMap[T]}
 */
export function h(tag, props, ...children) {
  const element = document.createElement(tag);
  fill(element, props, children);
  return element;
}

/**
 * An element of SVG.
 * @template {keyof SVGElementTagNameMap} T
 * @param {T} tag
 * @param {Props | null} [props]
 * @param {...(Child | Child[])} children
 * @returns {SVGElementTagNameMap[T]}
 */
export function s(tag, props, ...children) {
  const element = /** @type {SVGElementTagNameMap[T]} */ (document.createElementNS(SVG, tag));
  fill(element, props, children);
  return element;
}

/**
 * @param {Element} element
 * @param {Props | null | undefined} props
 * @param {(Child | Child[])[]} children
 */
function fill(element, props, children) {
  for (const [name, value] of Object.entries(props ?? {})) {
    if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value === true) {
      element.setAttribute(name, '');
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, String(value));
    }
  }
  element.append(...nodes(children));
}

/**
 * @param {(Child | Child[])[]} children
 * @returns {(Node | string)[]}
 */
function nodes(children) {
  return children.flat().filter(each => each !== null && each !== undefined && each !== false)
    .map(each => (each instanceof Node ? each : String(each)));
}

/**
 * Puts these in the place of all that is within, unless it is the same text already.
 * @param {Element} element
 * @param {...(Child | Child[])} children
 */
export function put(element, ...children) {
  const fresh = nodes(children);
  if (fresh.length === 1 && typeof fresh[0] === 'string' && element.childElementCount === 0
      && element.textContent === fresh[0]) {
    return;
  }
  element.replaceChildren(...fresh);
}

/**
 * Like `put`, but keeps the children that look the same, and with them the selection and the focus. They keep their listeners too.
 * @param {Element} element
 * @param {...(Child | Child[])} children
 */
export function update(element, ...children) {
  const old = [...element.childNodes];
  const fresh = nodes(children).filter(Boolean).map(each => (each instanceof Node ? each : new Text(each)));
  fresh.forEach((each, i) => {
    if (!old[i]) {
      element.append(each);
    } else if (!old[i].isEqualNode(each)) {
      old[i].replaceWith(each);
    }
  });
  old.slice(fresh.length).forEach(each => each.remove());
}

/**
 * Returns a function that gives the focus back to the element that has it now. If that is gone by then, the nearest control gets it.
 * @returns {() => void}
 */
export function rememberFocus() {
  const focused = document.activeElement;
  const row = focused?.closest('tr');
  const places = [focused?.closest('td'), row, row?.nextElementSibling, row?.previousElementSibling, focused?.closest('dialog')];
  return () => {
    const nearby = places.flatMap(place => [...place?.querySelectorAll('button, a[href]') ?? []]);
    const target = [focused, ...nearby, document.getElementById('view')].find(each => each?.checkVisibility() && !each.matches(':disabled'));
    if (target instanceof HTMLElement || target instanceof SVGElement) {
      target.focus({ preventScroll: true });
    }
  };
}

/**
 * @param {string} name of a symbol in icons.svg
 * @returns {SVGElement}
 */
export function icon(name) {
  return s('svg', { class: 'icon', 'aria-hidden': 'true', width: 16, height: 16 },
    s('use', { href: new URL('icons.svg', import.meta.url).pathname + '#' + name }));
}

/**
 * Text of the registry: set apart, so that letters which turn the direction of writing end with it.
 * @param {string} text
 * @param {string} [kind] a class
 */
export function said(text, kind) {
  return h('bdi', { class: kind ? 'said ' + kind : 'said' }, text);
}

/**
 * A state, by word and colour.
 * @param {string} word
 */
export function pill(word) {
  return h('span', { class: 'pill ' + word.toLowerCase().replaceAll('_', '-') }, word.toLowerCase().replaceAll('_', ' '));
}

/**
 * A part of a whole, as a bar.
 * @param {number} share 0..1
 * @param {string} label
 */
export function bar(share, label) {
  const width = Math.max(0, Math.min(1, share)) * 100;
  return s('svg', { class: 'bar', viewBox: '0 0 100 6', preserveAspectRatio: 'none', role: 'img', 'aria-label': label },
    s('rect', { class: 'bar-all', width: 100, height: 6 }), s('rect', { class: 'bar-part', width, height: 6 }));
}

/**
 * @template T
 * @typedef {{
 *   head: string,
 *   cell: (item: T) => Child | Child[],
 *   mark?: (item: T) => string,
 * }} Column `mark` tells when the cell has to be made anew; without it, when it looks different
 */

/**
 * A table whose rows stay in place while their content changes, so that the focus does as well.
 * @template T
 */
export class Table {
  /**
   * @param {string} label
   * @param {Column<T>[]} columns
   * @param {(item: T) => string} key
   * @param {string} nothing what is said where there are no rows
   */
  constructor(label, columns, key, nothing) {
    this.columns = columns;
    this.key = key;
    this.nothing = nothing;
    /** @type {Map<string, { row: HTMLTableRowElement, marks: string[] }>} */
    this.rows = new Map();
    this.body = h('tbody');
    this.empty = h('p', { class: 'empty' }, 'Loading…');
    this.table = h('table', { 'aria-label': label, 'aria-busy': 'true', hidden: true },
      h('thead', null, h('tr', null, columns.map(each => h('th', { scope: 'col' }, each.head)))), this.body);
    this.element = h('div', { class: 'table loading' }, this.table, this.empty);
  }

  /** @param {T[]} items */
  show(items) {
    const restoreFocus = this.body.contains(document.activeElement) ? rememberFocus() : null;
    /** @type {Map<string, { row: HTMLTableRowElement, marks: string[] }>} */
    const kept = new Map();
    let at = this.body.firstElementChild;
    for (const item of items) {
      const key = this.key(item);
      if (kept.has(key)) {
        continue;
      }
      const entry = this.rows.get(key) ?? this.fresh();
      this.columns.forEach((column, i) => this.cell(entry, i, column, item));
      kept.set(key, entry);
      if (entry.row === at) {
        at = at.nextElementSibling;
      } else {
        this.body.insertBefore(entry.row, at);
      }
    }
    for (const [key, entry] of this.rows) {
      if (!kept.has(key)) {
        entry.row.remove();
      }
    }
    this.rows = kept;
    this.table.removeAttribute('aria-busy');
    this.element.classList.remove('loading');
    this.table.hidden = kept.size === 0;
    this.empty.hidden = kept.size > 0;
    put(this.empty, this.nothing);
    restoreFocus?.();
  }

  fresh() {
    return { row: h('tr', null, this.columns.map(each => h('td', { 'data-head': each.head }, h('div')))), marks: [] };
  }

  /**
   * @param {{ row: HTMLTableRowElement, marks: string[] }} entry
   * @param {number} i
   * @param {Column<T>} column
   * @param {T} item
   */
  cell(entry, i, column, item) {
    const mark = column.mark?.(item);
    if (mark === undefined || entry.marks[i] !== mark) {
      (mark === undefined ? update : put)(/** @type {Element} */ (entry.row.cells[i].firstElementChild), column.cell(item));
      entry.marks[i] = mark ?? '';
    }
  }
}

/**
 * A field with its label.
 * @param {string} label
 * @param {Element} control with an id
 * @param {string} [hint]
 */
export function field(label, control, hint) {
  const described = hint ? h('small', { id: control.id + '-hint' }, hint) : null;
  if (described) {
    control.setAttribute('aria-describedby', described.id);
  }
  return h('div', { class: 'field' }, h('label', { for: control.id }, label), control, described);
}

/**
 * @param {string} id
 * @param {[string, string][]} options values and what is shown
 * @param {string} [chosen]
 */
export function select(id, options, chosen) {
  return h('select', { id }, options.map(([value, text]) => h('option', { value, selected: value === chosen }, text)));
}

/**
 * @param {number} millis
 * @returns {string}
 */
export function duration(millis) {
  const seconds = Math.round(millis / 1000);
  if (seconds < 120) {
    return seconds + ' s';
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) {
    return minutes + ' min';
  }
  return minutes < 2880 ? Math.floor(minutes / 60) + ' h' : Math.floor(minutes / 1440) + ' days';
}

/** @param {number} share 0..1 */
export function percent(share) {
  return (share * 100).toFixed(share < 0.1 ? 2 : 1) + ' %';
}

/** @param {number} number */
export function count(number) {
  return number.toLocaleString('en');
}

/** @param {(Child | Child[])[][]} facts pairs of a term and its description */
export function definitions(facts) {
  return facts.flatMap(([term, content]) => [h('dt', null, term), h('dd', null, content)]);
}
