// SPDX-License-Identifier: Apache-2.0
// What is registered, by how it begins, or one entry and who carries it.

import { Problem, get, poll } from './api.js';
import { field, h, put, said, select } from './dom.js';
import { entriesContaining } from './entries.js';
import { carriers } from './instance.js';
import { expandedTag } from './terms.js';
import { Paged, Trouble, go, link } from './ui.js';

const ENTRIES_MILLIS = 5_000;
const SCAN_MILLIS = 60_000;
const PAGE = 100;

/** @type {import('./ui.js').Content} */
export const tags = {
  show(root, params, signal) {
    const asked = params.get('q') ?? '';
    const exact = params.get('exact') === 'true';
    const contains = params.get('contains') === 'true';
    const input = h('input', { id: 'tag', type: 'search', value: asked, autocomplete: 'off', spellcheck: 'false', placeholder: 'name, IRI or statement' });
    const how = select('how', [['contains', 'contains'], ['prefix', 'starts with'], ['exact', 'is exactly']], exact ? 'exact' : asked && !contains ? 'prefix' : 'contains');
    root.append(h('form', { class: 'line', role: 'search', submit: (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      go(link('tags', { q: how.value === 'exact' ? expandedTag(input.value) : input.value, [how.value]: how.value === 'prefix' ? '' : 'true' }));
    } }, field('Match', how), field('Tag or name', input), h('button', { class: 'main' }, 'Search')));
    if (exact && asked) {
      one(root, asked, signal);
    } else {
      many(root, asked, contains && asked !== '', signal);
    }
  },
};

/**
 * @param {HTMLElement} root
 * @param {string} prefix
 * @param {boolean} anywhere whether the text may be in any part of an entry
 * @param {AbortSignal} signal
 */
function many(root, prefix, anywhere, signal) {
  const trouble = new Trouble();
  const list = h('ul', { class: 'names wide' }, h('li', { class: 'empty' }, 'Loading…'));
  let shown = '';
  const paged = new Paged(async cursor => {
    const page = anywhere ? await entriesContaining(prefix, cursor, signal) : await get('/v1/entries', { prefix, limit: PAGE, cursor }, signal);
    return { items: /** @type {string[]} */ (page.entries), next: page.nextCursor };
  }, items => {
    if (shown === JSON.stringify(items)) {
      return;
    }
    shown = JSON.stringify(items);
    const focused = document.activeElement instanceof HTMLElement && list.contains(document.activeElement) ? document.activeElement.dataset.name : undefined;
    put(list, items.length === 0 ? h('li', { class: 'empty' }, anywhere ? 'No name or tag that was read contains this text.' : prefix ? 'No name or tag starts with this prefix. Statements start with “<”.' : 'Nothing is registered.') : null,
      ...items.map(each => h('li', null, h('a', { href: link('tags', { q: each, exact: 'true' }), 'data-name': each }, said(each)))));
    if (focused !== undefined) {
      [...list.querySelectorAll('a')].find(each => each.dataset.name === focused)?.focus();
    }
  }, trouble);
  root.append(trouble.element, h('section', { 'aria-label': 'Entries' }, list, paged.button));
  void poll(signal, anywhere ? SCAN_MILLIS : ENTRIES_MILLIS, () => paged.refresh(), problem => trouble.show(problem));
}

/**
 * @param {HTMLElement} root
 * @param {string} tag
 * @param {AbortSignal} signal
 */
function one(root, tag, signal) {
  const trouble = new Trouble();
  const found = h('section', { 'aria-live': 'polite' }, h('p', { class: 'empty' }, 'Loading…'));
  const owners = h('p', { class: 'note' });
  let shown = '';
  root.append(h('h2', null, said(tag)), owners, trouble.element, found,
    h('p', { class: 'note' }, h('a', { href: link('meaning', tag.startsWith('<') ? { kind: 'statement', q: tag } : { kind: 'concept', q: tag }) }, 'Find related tags'), ' · ',
      h('a', { href: link('changes', { what: 'tag', q: tag }) }, 'Watch this tag')));
  void poll(signal, ENTRIES_MILLIS, async () => {
    const [lookup, owning] = await Promise.all([get('/v1/lookups', { tag }, signal), get('/v1/owners', { tag }, signal)]);
    put(owners, 'Owned by ', ...owning.owners.flatMap((/** @type {string} */ each, /** @type {number} */ i) => [i ? ', ' : '', said(each)]));
    const instances = lookup.tags[0]?.instances ?? [];
    if (shown !== JSON.stringify(instances)) {
      shown = JSON.stringify(instances);
      put(found, h('p', null, instances.length === 0 ? 'No available instance has this exact tag.'
        : `${instances.length} ${instances.length === 1 ? 'available instance has' : 'available instances have'} this tag:`), carriers(instances, signal));
    }
  }, problem => {
    if (problem instanceof Problem && problem.type === 'no-peers-available') {
      shown = '';
      put(found, h('p', null, 'No available instance has this exact tag.'));
      trouble.show(null);
    } else {
      trouble.show(problem);
    }
  });
}
