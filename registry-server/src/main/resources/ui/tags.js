// SPDX-License-Identifier: Apache-2.0
// The query page's list of registered names and tags. The tags of a description share one row, which shows it as Turtle.

import { get, poll } from './api.js';
import { Table, field, h, put, said, select } from './dom.js';
import { form, input } from './forms.js';
import { nullIfRejected } from './service.js';
import { loadLabels, providerOf, resolve, short, terms } from './terms.js';
import { Paged, Trouble, go, link } from './ui.js';

const ENTRIES_MILLIS = 5_000;
const SCAN_MILLIS = 60_000;
const PAGE = 100;
const SCAN = 5_000;
const SCANS_MAX = 10;
const STATEMENTS_MAX = 10_000;

/** Reading a description takes a request, so further ones are read only when the user opens them. */
const OPEN_DESCRIPTIONS_MAX = 10;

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
    let descriptions = 0;
    const cell = (/** @type {string} */ each) => {
      const provider = providerOf(each);
      return provider ? description(provider, each, descriptions++ < OPEN_DESCRIPTIONS_MAX, signal)
        : h('a', { href: link('query', { all: each }) }, said(each, 'code'));
    };
    const table = new Table('Tags', [{ head: 'Name or tag', cell, mark: () => '' }], each => providerOf(each) ?? each,
      anywhere ? 'No name or tag that was read contains this text.' : asked ? 'No name or tag starts with this prefix. Statements start with “<”.' : 'Nothing is registered.');
    /** @type {string | undefined} */
    let full;
    const paged = new Paged(async cursor => {
      // A part of a name does not resolve, and is sought as it is.
      full ??= asked && /[:\s<]/.test(asked) ? (await resolve([asked], anywhere ? 'query' : 'tag', signal).catch(nullIfRejected))?.[0] ?? asked : asked;
      const prefix = asked.startsWith('<') ? asked : full;
      /** @type {Entries} */
      const page = anywhere ? await entriesContaining(asked, full, cursor, signal) : await get('/v1/entries', { prefix, limit: PAGE, cursor }, signal);
      await loadLabels(page.entries.filter(entry => entry.startsWith('<')), signal);
      await loadLabels(page.entries.map(providerOf), signal);
      return { items: page.entries, next: page.nextCursor };
    }, items => table.show(items), trouble);
    root.append(trouble.element, table.element, paged.button);
    void poll(signal, anywhere ? SCAN_MILLIS : ENTRIES_MILLIS, () => paged.refresh(), problem => trouble.show(problem));
  },
};

/**
 * @param {string} provider its generated IRI
 * @param {string} tag any tag of the description
 * @param {boolean} open
 * @param {AbortSignal} signal
 */
function description(provider, tag, open, signal) {
  const trouble = new Trouble();
  const content = h('div');
  const element = h('details', { open }, h('summary', null, 'Description of ', said(short(provider), 'code')), trouble.element, content);
  element.addEventListener('toggle', async () => {
    if (!element.hasAttribute('open')) {
      return;
    }
    try {
      // The list may have only some of its tags.
      const page = await get('/v1/entries', { prefix: '<' + provider, limit: STATEMENTS_MAX }, signal);
      put(content, page.description ? h('pre', { tabindex: 0 }, page.description) : h('p', { class: 'note' }, 'It is no longer registered.'),
        page.nextCursor && h('p', { class: 'note' }, 'This is only a part. Open one of its instances to see the whole description.'),
        h('a', { class: 'chip', href: link('query', { all: tag }) }, 'Find its instances'));
      trouble.show(null);
    } catch (error) {
      trouble.show(signal.aborted ? null : error);
    }
  });
  return element;
}

/**
 * Scans entries from a cursor until enough of them contain the text, ignoring case. The node finds only prefixes.
 * @param {string} text
 * @param {string} full the text written out; an entry also matches if it has all of these terms
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 */
async function entriesContaining(text, full, cursor, signal) {
  const wanted = text.toUpperCase();
  const parts = full === text ? [] : terms(full).filter(term => term !== '*');
  /** @type {string[]} */
  const entries = [];
  let nextCursor = cursor;
  for (let scan = 0; scan < SCANS_MAX; scan++) {
    /** @type {Entries} */
    const page = await get('/v1/entries', { limit: SCAN, cursor: nextCursor }, signal);
    entries.push(...page.entries.filter(entry => entry.toUpperCase().includes(wanted) || (parts.length > 0 && parts.every(part => entry.includes(part)))));
    nextCursor = page.nextCursor;
    if (!nextCursor || entries.length >= PAGE) {
      break;
    }
  }
  return { entries, nextCursor };
}
