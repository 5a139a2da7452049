// SPDX-License-Identifier: Apache-2.0
// The query page: terms and filters, ranked results, and why each instance matches. Without a query, it lists names and tags.

import { address, get, namespace } from './api.js';
import { resolved } from './concepts.js';
import { field, h, pill, put, said, select } from './dom.js';
import { autocomplete, button, checkbox, form, input, newId, suggestTerms } from './forms.js';
import { explanation } from './graph.js';
import { instanceButton } from './instances.js';
import { PLACE_COLUMNS, plural, relation } from './labels.js';
import { explainTerm } from './meaning.js';
import { fallbackNote } from './namespaces.js';
import { SortableTable } from './table.js';
import { tags } from './tags.js';
import { expandedTag, keepPrefixes, prefixText, shortTag } from './terms.js';
import { Trouble, degradedNote, dialog, go, link } from './ui.js';

const LIMIT = 100;
const METADATA = 'metadata.';

/** @type {Choices} */
const TERM_KINDS = [['all', 'Must have'], ['any', 'At least one of'], ['not', 'Must not have'], ['prefer', 'Prefer']];

/** @type {Choices} */
const KINDS = [...TERM_KINDS, ['zone', 'In zone'], ['region', 'In region'], ['node', 'On node'], [METADATA, 'With metadata']];

/** @type {Choices} */
const MODES = [['', 'same or narrower'], ['cover', 'same or broader'], ['any', 'any related']];

/** @type {Choices} */
const RANKS = [['', 'closest match'], ['relevance', 'relevance']];

/** @param {string} kind */
const isTerm = kind => TERM_KINDS.some(([each]) => each === kind);

/** @type {Content} */
export const query = {
  show(root, params, signal) {
    // The view's parameters are those of GET /v1/query.
    const conditions = [...params].filter(([name]) => name.startsWith(METADATA) || KINDS.some(([kind]) => kind === name));
    const options = {
      mode: params.get('mode') ?? '',
      rank: params.get('rank') ?? '',
      near: params.get('near') ?? '',
      why: params.get('why') ?? '',
      substitutes: params.get('substitutes') === 'true' ? 'true' : '',
    };
    const results = h('div', { 'aria-live': 'polite' });
    root.append(builder(conditions, options, signal), results);
    if (conditions.length === 0) {
      put(results, h('p', { class: 'empty' }, 'A term is a concept, a service name, a plain tag or a statement. In a statement, “*” matches anything.'));
      tags.show(root, params, signal);
      return;
    }
    /** @type {Record<string, string[]>} */
    const parameters = Object.fromEntries(Object.entries(options).map(([name, value]) => [name, [value]]));
    for (const [name, value] of conditions) {
      (parameters[name] ??= []).push(isTerm(name) ? expandedTag(value) : value);
    }
    void run(parameters, results, signal).then(async succeeded => {
      if (succeeded && !signal.aborted && conditions.length === 1 && params.has('all')) {
        await explainTerm(results.appendChild(h('section')), Object.fromEntries(params), signal);
      }
    });
  },
};

/**
 * @param {[string, string][]} conditions
 * @param {Record<string, string>} options
 * @param {AbortSignal} signal
 */
function builder(conditions, options, signal) {
  let { substitutes } = options;
  const mode = select(newId(), MODES, options.mode.toLowerCase());
  const rank = select(newId(), RANKS, options.rank);
  const near = input(options.near, { placeholder: 'zone=Z,node=N' });
  const why = input(options.why, { placeholder: 'service name' });
  const prefixes = input(prefixText(), { placeholder: 'ex=http://example.org/' });
  const rows = h('div');
  /** @type {Set<() => [string, string]>} */
  const readers = new Set();

  const addRow = (/** @type {string} */ name, /** @type {string} */ value) => {
    const isMetadata = name.startsWith(METADATA);
    const kind = select(newId(), KINDS, isMetadata ? METADATA : name);
    const text = input(isMetadata ? `${name.slice(METADATA.length)}=${value}` : value);
    const adapt = () => {
      text.placeholder = isTerm(kind.value) ? 'concept, service or tag' : kind.value === METADATA ? 'key=value' : '';
      text.pattern = kind.value === METADATA ? '[^=]+=.*' : '.*';
    };
    /** @returns {[string, string]} */
    const read = () => {
      const [key, ...rest] = text.value.trim().split('=');
      return kind.value === METADATA ? [METADATA + key, rest.join('=')] : [kind.value, text.value.trim()];
    };
    const remove = button('Remove', () => {
      readers.delete(read);
      row.remove();
      add.focus();
    }, { class: 'quiet' });
    const suggestions = autocomplete(text, async (typed, own) => (isTerm(kind.value) ? suggestTerms(typed, own) : []), signal);
    const row = h('div', { class: 'line condition' }, field('Condition', kind), field('Value', text), suggestions, remove);
    kind.addEventListener('change', adapt);
    adapt();
    readers.add(read);
    rows.append(row);
    return kind;
  };
  const add = button('Add condition', () => addRow('all', '').focus());
  for (const [name, value] of conditions.length > 0 ? conditions : [['all', '']]) {
    addRow(name, value);
  }
  const search = () => {
    keepPrefixes(prefixes.value);
    const chosen = { mode: mode.value, rank: rank.value, near: near.value.trim(), substitutes, why: why.value.trim() };
    go(link('query', [...[...readers].map(read => read()), ...Object.entries(chosen)]));
    // The view is drawn again, which would drop the focus.
    document.getElementById('view')?.focus({ preventScroll: true });
  };
  const offerSubstitutes = checkbox('If nothing matches, offer the closest substitutes', substitutes !== '', checked => {
    substitutes = checked ? 'true' : '';
  });
  return form({ class: 'builder' }, search, rows,
    h('div', { class: 'line' }, add, field('Find concepts', mode), field('Rank by', rank), field('Explain a service', why),
      h('button', { class: 'main' }, 'Search')),
    h('details', { open: Boolean(options.near || substitutes) }, h('summary', null, 'More options'), offerSubstitutes, field('Nearest to', near),
      field('Prefixes', prefixes, 'Space-separated prefix=IRI pairs. An empty prefix defines “:”. Saved in this browser.')));
}

/**
 * @param {Record<string, string[]>} parameters
 * @param {HTMLElement} results
 * @param {AbortSignal} signal
 */
async function run(parameters, results, signal) {
  put(results, h('p', { class: 'empty' }, 'Searching…'));
  /** @type {QueryResult} */
  let result;
  try {
    result = await get('/v1/query', { ...parameters, explain: true, limit: LIMIT }, signal);
  } catch (error) {
    if (!signal.aborted) {
      const trouble = new Trouble();
      put(results, trouble.element);
      trouble.show(error);
    }
    return false;
  }
  const rank = (/** @type {Ranked} */ each) => result.instances.indexOf(each) + 1;
  const table = new SortableTable('Results', [
    { head: 'Rank', cell: each => [rank(each), each.score !== undefined && h('small', { class: 'whole' }, 'score ' + each.score.toFixed(2))], sort: rank },
    { head: 'Instance', cell: each => [instanceButton(each, signal), ' ', each.substitute && pill('substitute')], sort: each => each.id },
    { head: 'Service', cell: each => said(each.service), sort: each => each.service },
    ...PLACE_COLUMNS,
    { head: 'Matches', cell: each => h('ul', { class: 'plain' }, each.matches.map(match => h('li', null, describe(match),
      match.share !== undefined && h('small', null, ' adds ' + match.share.toFixed(2))))) },
    { head: 'Why', cell: each => button('why', () => void explain(each, signal), { class: 'link', 'aria-label': 'Why ' + each.id }) },
  ], each => each.id, 'No available instance matches.');
  table.show(result.instances);
  put(results, h('h2', null, plural(result.total, 'instance') + (result.total > LIMIT ? `, the best ${LIMIT} shown` : '')),
    h('p', null, fallbackNote(result.instances)), result.degraded && h('p', { class: 'note' }, said(degradedNote(result.degradedReason))),
    result.diagnostics.length > 0 && h('ul', { 'aria-label': 'Diagnostics' }, result.diagnostics.map(each => h('li', null, said(each)))), table.element,
    h('p', { class: 'note' }, 'Over HTTP: ', said(address('/v1/query', { ...parameters, ns: namespace() }), 'code')));
  return true;
}

/** @param {TermMatch} match */
function describe({ term, tag, degree, ancestor }) {
  if (ancestor) {
    return [said(shortTag(term)), ': ', said(shortTag(tag)), ' is also a ', said(shortTag(ancestor))];
  }
  return term === tag ? [said(shortTag(term))] : [said(shortTag(term)), ': ', said(shortTag(tag)), ' ', relation(degree)];
}

/**
 * @param {Ranked} instance
 * @param {AbortSignal} signal
 */
async function explain(instance, signal) {
  const sections = await Promise.all(instance.matches.map(async match => h('section', null, h('h3', null, describe(match)),
    match.explanation?.length ? h('div', { class: 'drawing' }, explanation(await resolved(match.term, signal), [match]).svg)
      : h('p', { class: 'note' }, 'The instance is registered with this name or tag.'))));
  if (!signal.aborted) {
    const open = dialog('Why ' + instance.id + ' matches', sections, 'wide');
    signal.addEventListener('abort', () => open.close());
  }
}
