// SPDX-License-Identifier: Apache-2.0
// Questions by meaning, and why each answer is one.

import { Problem, get } from './api.js';
import { resolved } from './concepts.js';
import { field, h, put, said, select } from './dom.js';
import { autocomplete, suggestConcepts } from './forms.js';
import { explanation } from './graph.js';
import { carriers, tagText } from './instance.js';
import { relation } from './labels.js';
import { SortableTable } from './table.js';
import { expanded, expandedStatement, keepPrefixes, prefixText, short, terms } from './terms.js';
import { Trouble, degradedNote, go, link } from './ui.js';

/**
 * @typedef {{ tag: string, degree: string, distance: number, explanation?: string[], instances: import('./instance.js').Instance[] }} Match
 * @typedef {{ matches: Match[], ontologyVersion: string, degraded: boolean, degradedReason?: string, diagnostics: string[] }} Matches
 */

const LIMIT = 100;
const LIMIT_MAX = 10_000;

/** @type {import('./ui.js').Content} */
export const meaning = {
  show(root, params, signal) {
    const question = {
      kind: params.get('kind') === 'statement' ? 'statement' : 'concept',
      q: params.get('q') ?? '',
      mode: params.get('mode') ?? 'specialise',
      near: params.get('near') ?? '',
      subjects: params.get('subjects') ?? '',
    };
    const trouble = new Trouble();
    const answer = h('div', { 'aria-live': 'polite' });
    root.append(form(question, signal), trouble.element, answer);
    if (question.q) {
      void ask(question, LIMIT, answer, trouble, signal);
    } else {
      put(answer, h('p', { class: 'empty' }, 'Enter a concept, such as ', h('code', null, 'payment'), ' or ', h('code', null, 'http://example.org/Work'), ', or a statement, such as ',
        h('code', null, '<http://example.org/Work> <http://example.org/hasGenre> <http://example.org/Horror>'), '. “*” matches any term.'));
    }
  },
};

/**
 * @param {{ kind: string, q: string, mode: string, near: string, subjects: string }} question
 * @param {AbortSignal} signal
 */
function form(question, signal) {
  const kind = select('kind', [['concept', 'concept'], ['statement', 'statement']], question.kind);
  const text = h('input', { id: 'question', type: 'text', value: question.q, autocomplete: 'off', spellcheck: 'false', required: true });
  const mode = select('mode', [['specialise', 'same or narrower'], ['cover', 'same or broader'], ['any', 'any related']], question.mode);
  const near = h('input', { id: 'near', type: 'text', value: question.near, autocomplete: 'off', spellcheck: 'false', placeholder: 'zone=Z,node=N' });
  const subjects = h('input', { id: 'subjects', type: 'checkbox', checked: question.subjects === 'true' });
  const own = prefixText().split(/\s+/).filter(each => each.includes('='));
  const prefixes = h('input', { id: 'prefixes', type: 'text', value: prefixText(), autocomplete: 'off', spellcheck: 'false', placeholder: '=http://example.org/obras# ex=http://…' });
  return h('form', { class: 'question', submit: (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    keepPrefixes(prefixes.value);
    go(link('meaning', { kind: kind.value, q: text.value.trim(), mode: mode.value, near: near.value.trim(), subjects: subjects.checked ? 'true' : '' }));
  } },
  h('div', { class: 'line' }, field('Query type', kind), field('Terms', text), autocomplete(text, suggestConcepts, signal), field('Find', mode), field('Nearest to', near),
    h('div', { class: 'field check' }, subjects, h('label', { for: 'subjects' }, 'Match statement subjects')), h('button', { class: 'main' }, 'Search')),
  h('details', null, h('summary', null, `Prefixes (${own.length})`), field('Prefixes', prefixes, 'Space-separated prefix=IRI pairs. An empty prefix defines “:”. Saved in this browser.')));
}

/**
 * @param {{ kind: string, q: string, mode: string, near: string, subjects: string }} question
 * @param {number} limit
 * @param {HTMLElement} answer
 * @param {Trouble} trouble
 * @param {AbortSignal} signal
 */
async function ask(question, limit, answer, trouble, signal) {
  const asked = question.kind === 'statement' ? expandedStatement(question.q) : expanded(question.q.trim());
  put(answer, h('p', { class: 'empty' }, 'Searching…'));
  try {
    /** @type {Matches} */
    const found = await get('/v1/matches', { [question.kind]: asked, mode: question.mode, near: question.near, subjects: question.subjects === 'true', explain: true, limit }, signal);
    trouble.show(null);
    show(question, await resolved(asked, signal), found, limit, answer, trouble, signal);
  } catch (error) {
    if (!(error instanceof Problem) && signal.aborted) {
      return;
    }
    put(answer);
    if (error instanceof Problem && error.type === 'no-peers-available') {
      put(answer, h('p', { class: 'empty' }, 'No registered tag matches this query.'));
    } else {
      trouble.show(error);
    }
  }
}

/**
 * @param {{ kind: string, q: string, mode: string, near: string, subjects: string }} question
 * @param {string} asked
 * @param {Matches} found
 * @param {number} limit
 * @param {HTMLElement} answer
 * @param {Trouble} trouble
 * @param {AbortSignal} signal
 */
function show(question, asked, found, limit, answer, trouble, signal) {
  const drawing = h('div', { class: 'drawing' });
  const why = h('ol', { class: 'why' });
  /** @type {Match | null} */
  let chosen = null;
  const draw = () => {
    const drawn = explanation(asked, chosen ? [chosen] : found.matches);
    put(drawing, drawn.svg, drawn.left > 0 && h('p', { class: 'note' }, `${drawn.left} more matches are not drawn. Select “why” in the table to see one.`));
    put(why, ...(chosen?.explanation ?? []).map(each => h('li', null, axiom(each))));
    why.hidden = !chosen;
    for (const button of answer.querySelectorAll('button[data-why]')) {
      button.setAttribute('aria-pressed', String(chosen !== null && /** @type {HTMLElement} */ (button).dataset.why === chosen.tag));
    }
  };
  const table = new SortableTable('Matches', [
    { head: 'Tag', cell: (/** @type {Match} */ each) => tagText(each.tag), sort: each => each.tag },
    { head: 'Relation', cell: each => relation(each.degree), sort: each => each.degree },
    { head: 'Steps', cell: each => String(each.distance), sort: each => each.distance },
    { head: 'Instances', cell: each => (each.instances.length ? carriers(each.instances, signal) : 'none available') },
    { head: 'Why', cell: each => h('button', { type: 'button', 'data-why': each.tag, 'aria-pressed': 'false', 'aria-label': 'Why ' + each.tag, click: () => {
      chosen = chosen === each ? null : each;
      draw();
    } }, 'why') },
  ], each => each.tag, 'No registered tag matches this query.');
  table.show(found.matches);
  put(answer,
    found.degraded && h('p', { class: 'note' }, degradedNote(found.degradedReason)),
    ...found.diagnostics.map(each => h('p', { class: 'note' }, said(each))),
    found.matches.length > 0 && h('section', null, h('h2', null, 'Explanation'), drawing, why),
    h('section', null, h('h2', null, `${found.matches.length} ${found.matches.length === 1 ? 'tag matches' : 'tags match'}`), table.element,
      found.matches.length >= limit && limit < LIMIT_MAX && h('button', { type: 'button', class: 'more', click: () => void ask(question, Math.min(LIMIT_MAX, limit + LIMIT), answer, trouble, signal) }, 'More')),
    h('p', { class: 'note' }, 'Ontology version ', said(found.ontologyVersion.slice(0, 16) || '–', 'code'), ' · ',
      h('a', { href: link('changes', { what: question.kind, q: question.q, mode: question.mode }) }, 'Watch this query')));
  draw();
}

/** @param {string} text */
function axiom(text) {
  return h('span', { title: text }, terms(text).map((each, i) => [i ? ' ' : '', said(short(each), i === 1 ? 'property' : 'term')]).flat());
}
