// SPDX-License-Identifier: Apache-2.0
// A tree of concepts that loads each level when it is opened. It follows the ARIA tree pattern.

import { get } from './api.js';
import { count, h, put, said, update } from './dom.js';
import { plural } from './labels.js';

const PAGE = 100;
const LEVEL_MAX = 10_000;

/** The children of one concept, or the top of the tree. A concept with several parents is an item under each. */
class Level {
  /**
   * @param {ConceptTree} tree
   * @param {Query} query
   * @param {HTMLElement} element
   */
  constructor(tree, query, element) {
    this.tree = tree;
    this.query = query;
    this.element = element;
    this.limit = PAGE;
    /** @type {Map<string, Item>} */
    this.items = new Map();
    this.more = h('li', { role: 'treeitem', tabindex: -1, class: 'tree-more', click: event => {
      event.stopPropagation();
      this.limit = Math.min(LEVEL_MAX, this.limit * 2);
      tree.moveTo([...this.items.values()].at(-1)?.element);
      void tree.attempt(() => this.refresh());
    } });
  }

  /**
   * Reads this level and the open ones below it. Rows keep their place, so that nothing moves under the pointer.
   * @returns {Promise<Concepts>}
   */
  async refresh() {
    /** @type {Concepts} */
    const found = await get('/v1/concepts', { ...this.query, offered: this.tree.offeredOnly, limit: this.limit }, this.tree.signal);
    const current = new Set(found.concepts.map(each => each.iri));
    for (const [iri, item] of this.items) {
      if (!current.has(iri)) {
        item.element.remove();
        this.items.delete(iri);
      }
    }
    if (!this.more.parentNode) {
      this.element.append(this.more);
    }
    for (const concept of found.concepts) {
      const item = this.items.get(concept.iri) ?? new Item(this.tree, concept);
      if (!this.items.has(concept.iri)) {
        this.items.set(concept.iri, item);
        this.more.before(item.element);
      }
      item.show(concept);
    }
    this.more.hidden = found.total <= found.concepts.length;
    put(this.more, `Show more (${count(found.total - found.concepts.length)} left)`);
    this.tree.keepTabStop();
    for (const item of [...this.items.values()]) {
      await item.children?.refresh();
    }
    return found;
  }
}

class Item {
  /**
   * @param {ConceptTree} tree
   * @param {Concept} concept
   */
  constructor(tree, concept) {
    this.tree = tree;
    this.concept = concept;
    /** @type {Level | null} */
    this.children = null;
    this.text = h('span');
    const arrow = h('span', { class: 'tree-arrow', 'aria-hidden': 'true', click: event => {
      event.stopPropagation();
      tree.moveTo(this.element);
      this.expand(!this.children);
    } });
    this.element = h('li', {
      role: 'treeitem',
      tabindex: -1,
      click: event => {
        if (event.target.closest('[role=treeitem]') === this.element) {
          tree.select(this);
          this.expand(true);
        }
      },
      keydown: event => this.pressed(event),
    }, h('div', { class: 'tree-row' }, arrow, this.text));
  }

  /** @param {Concept} concept */
  show(concept) {
    this.concept = concept;
    const { name, label, instances, childCount } = concept;
    update(this.text, said(name),
      instances !== undefined && h('span', { class: instances > 0 ? 'pill up' : 'pill', role: 'img', 'aria-label': plural(instances, 'instance') }, count(instances)),
      label && label !== name ? h('small', null, said(label)) : null);
    if (childCount === 0) {
      this.expand(false);
    }
    this.element.ariaExpanded = childCount === 0 ? null : String(this.children !== null);
  }

  /** @param {boolean} open */
  expand(open) {
    if (open && !this.children && this.concept.childCount > 0) {
      const level = new Level(this.tree, { parent: this.concept.iri }, h('ul', { role: 'group' }));
      this.children = level;
      this.element.append(level.element);
      this.element.ariaExpanded = 'true';
      void this.tree.attempt(() => level.refresh());
    } else if (!open && this.children) {
      this.children.element.remove();
      this.children = null;
      this.element.ariaExpanded = 'false';
    }
  }

  /** @param {KeyboardEvent} event */
  pressed(event) {
    if (event.target !== this.element || !['ArrowLeft', 'ArrowRight'].includes(event.key) || event.altKey) {
      return;
    }
    event.preventDefault();
    if (event.key === 'ArrowRight' && this.children) {
      this.tree.moveTo(this.children.element.querySelector('li:not([hidden])'));
    } else if (event.key === 'ArrowLeft' && !this.children) {
      this.tree.moveTo(this.element.parentElement?.closest('[role=treeitem]'));
    } else {
      this.expand(!this.children);
    }
  }
}

export class ConceptTree {
  /**
   * @param {ConceptFilter} filter without a search, the tree starts at the broadest concepts
   * @param {(concept: Concept) => void} selected
   * @param {Trouble} trouble
   * @param {AbortSignal} signal
   */
  constructor({ search, offeredOnly }, selected, trouble, signal) {
    this.offeredOnly = offeredOnly;
    this.selected = selected;
    this.trouble = trouble;
    this.signal = signal;
    this.element = h('ul', { role: 'tree', class: 'tree', 'aria-label': 'Concepts', keydown: event => this.pressed(event) });
    this.top = new Level(this, { search, roots: !search }, this.element);
  }

  /** @param {() => Promise<unknown>} load */
  async attempt(load) {
    try {
      await load();
    } catch (error) {
      if (!this.signal.aborted) {
        this.trouble.show(error);
      }
    }
  }

  /** @param {Item} item */
  select(item) {
    this.element.querySelector('[aria-selected]')?.removeAttribute('aria-selected');
    item.element.setAttribute('aria-selected', 'true');
    this.moveTo(item.element);
    this.selected(item.concept);
  }

  /** @param {Element | null | undefined} item */
  moveTo(item) {
    if (item instanceof HTMLElement) {
      this.element.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
      item.tabIndex = 0;
      item.focus();
    }
  }

  /** Keeps exactly one item reachable with Tab. */
  keepTabStop() {
    if (!this.element.querySelector('[tabindex="0"]:not([hidden])')) {
      this.element.querySelector('li:not([hidden])')?.setAttribute('tabindex', '0');
    }
  }

  /** @param {KeyboardEvent} event */
  pressed(event) {
    const items = [...this.element.querySelectorAll('li:not([hidden])')];
    const focused = /** @type {HTMLElement} */ (event.target);
    const at = items.indexOf(focused);
    const to = new Map([['ArrowDown', at + 1], ['ArrowUp', at - 1], ['Home', 0], ['End', items.length - 1]]).get(event.key);
    if (to !== undefined) {
      event.preventDefault();
      this.moveTo(items[to]);
    } else if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      focused.click();
    }
  }
}
