// SPDX-License-Identifier: Apache-2.0
// The query page's explanation of a single term: the tags that match it, and why.

import { get } from './api.js';
import { resolved } from './concepts.js';
import { h, put, said } from './dom.js';
import { button, checkbox } from './forms.js';
import { explanation, sentence } from './graph.js';
import { plural, relation } from './labels.js';
import { nullIfRejected } from './service.js';
import { SortableTable } from './table.js';
import { loadLabels, short, terms } from './terms.js';
import { Trouble, go, link } from './ui.js';

/** @typedef {{ tag: string, degree: string, distance: number, explanation?: string[], instances: unknown[] }} Match */

const LIMIT = 100;
const LIMIT_MAX = 10_000;

/**
 * @param {HTMLElement} root
 * @param {Record<string, string>} question the page's parameters, with the term in `all`
 * @param {string} asked that term, written out
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} false if it failed
 */
export async function explainTerm(root, question, asked, signal, limit = LIMIT) {
  const { all: q, mode = '', near, subjects } = question;
  const kind = terms(asked).length >= 3 ? 'statement' : 'concept';
  const trouble = new Trouble();
  try {
    // The node rejects a service name or a plain tag, which matches only itself.
    /** @type {{ matches: Match[] } | null} */
    const found = await get('/v1/matches', { [kind]: asked, mode, near, subjects, explain: true, limit }, signal)
      .catch(error => (error.type === 'no-peers-available' ? { matches: [] } : nullIfRejected(error)));
    const drawn = found?.matches.length ? await resolved(asked, signal) : asked;
    await loadLabels([drawn, ...(found?.matches ?? []).flatMap(each => [each.tag, ...each.explanation ?? []])], signal);
    put(root);
    if (found) {
      put(root, h('h2', null, plural(found.matches.length, 'matching tag')),
        found.matches.length > 0 && show(drawn, found.matches),
        kind === 'concept' && checkbox('Match statement subjects', subjects === 'true',
          checked => go(link('query', { ...question, subjects: checked ? 'true' : '' }))),
        found.matches.length >= limit && limit < LIMIT_MAX && button('More', () => explainTerm(root, question, asked, signal, limit + LIMIT), { class: 'more' }));
    }
    root.append(h('p', null, h('a', { href: link('changes', { what: found ? kind : 'tag', q, mode }) }, 'Watch this query')));
  } catch (error) {
    if (!signal.aborted) {
      put(root, trouble.element);
      trouble.show(error);
    }
    return false;
  }
  return true;
}

/**
 * @param {string} asked
 * @param {Match[]} matches
 */
function show(asked, matches) {
  const drawing = h('div', { class: 'drawing' });
  const summary = h('p');
  const why = h('ol', { class: 'why' });
  /** @type {Match | null} */
  let chosen = null;
  const draw = () => {
    const drawn = explanation(asked, chosen ? [chosen] : matches);
    put(drawing, drawn.svg, drawn.left > 0 && h('p', { class: 'note' }, `${drawn.left} more matches are not drawn. Select “why” in the table to see one.`));
    drawing.classList.toggle('explanation', chosen !== null); // on a phone, the sentence replaces it
    put(summary, chosen && said(sentence(chosen)));
    put(why, ...(chosen?.explanation ?? []).map(each => h('li', null, axiom(each))));
    for (const button of table.element.querySelectorAll('button[data-why]')) {
      button.setAttribute('aria-pressed', String(button.getAttribute('data-why') === chosen?.tag));
    }
  };
  const table = new SortableTable('Matches', [
    { head: 'Tag', cell: (/** @type {Match} */ each) => h('a', { href: link('query', { all: each.tag }), title: each.tag }, said(short(each.tag))), sort: each => each.tag },
    { head: 'Relation', cell: each => relation(each.degree), sort: each => each.degree },
    { head: 'Steps', cell: each => String(each.distance), sort: each => each.distance },
    { head: 'Instances', cell: each => each.instances.length },
    { head: 'Why', cell: each => button('why', () => {
      chosen = chosen === each ? null : each;
      draw();
      summary.scrollIntoView({ block: 'nearest' });
    }, { 'data-why': each.tag, 'aria-label': 'Why ' + each.tag }) },
  ], each => each.tag, '');
  table.show(matches);
  draw();
  return [drawing, summary, why, table.element];
}

/** @param {string} text */
function axiom(text) {
  return h('span', { title: text }, terms(text).map((each, i) => [i ? ' ' : '', said(short(each), i === 1 ? 'property' : 'term')]).flat());
}
