// SPDX-License-Identifier: Apache-2.0
// The query page's list of registered names and tags.

import { get, poll } from './api.js';
import { Table, field, h, said, select } from './dom.js';
import { form, input } from './forms.js';
import { Paged, Trouble, go, link } from './ui.js';

const ENTRIES_MILLIS = 5_000;
const SCAN_MILLIS = 60_000;
const PAGE = 100;
const SCAN = 5_000;
const SCANS_MAX = 10;

/** @type {import('./ui.js').Content} */
export const tags = {
  show(root, params, signal) {
    const asked = params.get('prefix') ?? params.get('search') ?? '';
    const text = input(asked, { type: 'search', placeholder: 'name, IRI or statement' });
    const how = select('how', [['search', 'contains'], ['prefix', 'starts with']], params.has('prefix') ? 'prefix' : 'search');
    root.append(h('h2', null, 'Registered names and tags'), form({ class: 'line builder', role: 'search' },
      () => go(link('query', { [how.value]: text.value })), field('Match', how), field('Tag or name', text), h('button', null, 'Filter')));

    const anywhere = how.value === 'search' && asked !== '';
    const trouble = new Trouble();
    const cell = (/** @type {string} */ each) => h('a', { href: link('query', { all: each }) }, said(each, 'code'));
    const table = new Table('Tags', [{ head: 'Name or tag', cell, mark: () => '' }], each => each,
      anywhere ? 'No name or tag that was read contains this text.' : asked ? 'No name or tag starts with this prefix. Statements start with “<”.' : 'Nothing is registered.');
    const paged = new Paged(async cursor => {
      const page = anywhere ? await entriesContaining(asked, cursor, signal) : await get('/v1/entries', { prefix: asked, limit: PAGE, cursor }, signal);
      return { items: /** @type {string[]} */ (page.entries), next: page.nextCursor };
    }, items => table.show(items), trouble);
    root.append(trouble.element, table.element, paged.button);
    void poll(signal, anywhere ? SCAN_MILLIS : ENTRIES_MILLIS, () => paged.refresh(), problem => trouble.show(problem));
  },
};

/**
 * Scans entries from a cursor until enough of them contain the text, ignoring case. The node finds only prefixes.
 * @param {string} text
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 */
async function entriesContaining(text, cursor, signal) {
  const wanted = text.toUpperCase();
  /** @type {string[]} */
  const entries = [];
  let nextCursor = cursor;
  for (let scan = 0; scan < SCANS_MAX; scan++) {
    /** @type {Entries} */
    const page = await get('/v1/entries', { limit: SCAN, cursor: nextCursor }, signal);
    entries.push(...page.entries.filter(entry => entry.toUpperCase().includes(wanted)));
    nextCursor = page.nextCursor;
    if (!nextCursor || entries.length >= PAGE) {
      break;
    }
  }
  return { entries, nextCursor };
}
