// SPDX-License-Identifier: Apache-2.0
// The query page: terms and filters, ranked results, and why each instance matches. Without a query, it lists names and tags.

import { address, get, namespace, poll } from './api.js';
import { resolved } from './concepts.js';
import { count, field, h, pill, put, said, select, update } from './dom.js';
import { autocomplete, button, checkbox, form, input, newId, restartable, suggestTerms } from './forms.js';
import { explanation, sentence } from './graph.js';
import { instanceButton } from './instances.js';
import { PLACE_COLUMNS, plural, relation } from './labels.js';
import { explainTerm } from './meaning.js';
import { fallbackNote } from './namespaces.js';
import { SortableTable } from './table.js';
import { tags } from './tags.js';
import { bare, loadLabels, resolve, short } from './terms.js';
import { Trouble, degradedNote, dialog, go, link } from './ui.js';

const PAGE = 100;
const POLL_MILLIS = 5_000;
const METADATA = 'metadata.';

/** A SPARQL query from its keyword on. A pasted one has lost its line breaks, so its comments cannot be told from the rest. */
const SPARQL = /\b(?:SELECT(?: +(?:DISTINCT|REDUCED))? *[?$*(]|(?:ASK|CONSTRUCT)(?: +WHERE)? *(?=\{))[^{]*\{.*\}.*/is;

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
    const results = h('div');
    root.append(builder(conditions, options, signal), results);
    if (conditions.length === 0) {
      put(results, h('p', { class: 'empty' }, 'A term is a concept, a service name, a plain tag or a statement. In a statement, “*” matches anything.'));
      tags.show(root, params, signal);
      return;
    }
    const sparql = conditions.map(([, value]) => SPARQL.exec(value)).find(Boolean);
    if (sparql) {
      put(results, h('div', { role: 'alert' }, sparqlAdvice(sparql)));
      return;
    }
    /** @type {Record<string, string[]>} */
    const parameters = Object.fromEntries(Object.entries(options).map(([name, value]) => [name, [value]]));
    for (const [name, value] of conditions) {
      (parameters[name] ??= []).push(value);
    }
    showResults(results, parameters, conditions.length === 1 && params.has('all') ? Object.fromEntries(params) : null, signal);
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
    h('details', { open: Boolean(options.near || substitutes) }, h('summary', null, 'More options'), offerSubstitutes, field('Nearest to', near)));
}

/**
 * Says where a SPARQL query runs.
 * @param {RegExpExecArray} match of the query from its keyword on
 */
function sparqlAdvice({ 0: query, input: text }) {
  if (!/[?$]provider\b/.test(query)) {
    return h('p', null, 'This is SPARQL, which this page does not run. For a report, send it to ', said(address('/v1/sparql', { ns: namespace() }), 'code'),
      '. A query that chooses hosts must select ?provider.');
  }
  const prefixes = text.match(/\b(?:PREFIX +\S*:|BASE) *<[^<>]*>/gi) ?? [];
  return h('p', null, 'This is a SPARQL selector. ', h('a', { href: link('select', { query: [...prefixes, query].join('\n') }) }, 'Open it on the page Select'), '.');
}

/**
 * @param {() => Ranked[]} ranking the instances in their current order
 * @param {AbortSignal} signal
 * @param {() => void} changed
 */
function resultTable(ranking, signal, changed) {
  const rank = (/** @type {Ranked} */ each) => ranking().indexOf(each) + 1;
  return new SortableTable('Results', [
    { head: 'Rank', cell: each => [rank(each), each.score !== undefined && h('small', { class: 'whole' }, 'score ' + each.score.toFixed(2))], sort: rank },
    { head: 'Instance', cell: each => [instanceButton(each, signal, changed), ' ', each.substitute && pill('substitute')], sort: each => each.id },
    { head: 'Service', cell: each => said(each.service), sort: each => each.service },
    ...PLACE_COLUMNS,
    { head: 'Matches', cell: each => h('ul', { class: 'plain' }, each.matches.map(match => h('li', null, describe(match),
      match.share !== undefined && h('small', null, ' adds ' + match.share.toFixed(2))))) },
    {
      head: 'Why',
      cell: each => button('why', () => explain(each, signal), { class: 'link', 'aria-label': 'Why ' + each.id }),
      mark: each => JSON.stringify(each.matches),
    },
  ], each => each.id, 'No available instance matches.');
}

/**
 * Returns the parameters of a query with their terms written out.
 * @param {Record<string, string[]>} typed
 * @param {AbortSignal} signal
 */
async function withFullTerms(typed, signal) {
  const kinds = Object.keys(typed).filter(isTerm);
  const full = await resolve(kinds.flatMap(kind => typed[kind]), 'query', signal);
  return { ...typed, ...Object.fromEntries(kinds.map(kind => [kind, full.splice(0, typed[kind].length)])) };
}

/**
 * Shows the result of a query, and keeps it current.
 * @param {HTMLElement} root
 * @param {Record<string, string[]>} typed
 * @param {Record<string, string> | null} single the page's parameters if they have only one term, whose tags are then explained
 * @param {AbortSignal} signal
 */
function showResults(root, typed, single, signal) {
  const trouble = new Trouble();
  const summary = h('div', { 'aria-live': 'polite' }, h('p', { class: 'empty loading' }, 'Searching…'));
  const meaning = h('section');
  /** @type {Ranked[]} */
  let ranking = [];
  let limit = PAGE;
  let explained = '';
  /** @type {Record<string, string[]> | undefined} */
  let parameters;
  const table = resultTable(() => ranking, signal, () => reload());
  const more = button('More', () => {
    limit += PAGE;
    reload();
  }, { class: 'more', hidden: true });
  const refresh = async (/** @type {AbortSignal} */ own) => {
    parameters ??= await withFullTerms(typed, own);
    /** @type {QueryResult} */
    const result = await get('/v1/query', { ...parameters, explain: true, limit }, own);
    const notes = await namesakeNotes(result.instances, own);
    await loadLabels(result.instances.flatMap(each => each.matches).flatMap(({ term, tag, ancestor }) => [term, tag, ancestor]), own);
    own.throwIfAborted();
    ranking = result.instances;
    table.show(ranking);
    more.hidden = result.total <= limit;
    update(summary, h('h2', null, plural(result.total, 'instance') + (more.hidden ? '' : `, the best ${count(limit)} shown`)),
      h('p', null, fallbackNote(ranking)), notes, result.degraded && h('p', { class: 'note' }, said(degradedNote(result.degradedReason))),
      result.diagnostics.length > 0 && h('ul', { 'aria-label': 'Diagnostics' }, result.diagnostics.map(each => h('li', null, said(each)))));
    if (!table.element.isConnected) {
      root.append(table.element, more, h('p', { class: 'note' }, 'Over HTTP: ', said(address('/v1/query', { ...parameters, ns: namespace() }), 'code')), meaning);
    }
    // Explaining the same matches again would forget which of them the user has selected.
    const mark = JSON.stringify([result.total, ranking.map(each => JSON.stringify([each.id, each.matches])).sort()]);
    if (single && mark !== explained) {
      explained = await explainTerm(meaning, single, parameters.all[0], signal) ? mark : '';
    }
  };
  const reload = restartable(signal, own => poll(own, POLL_MILLIS, () => refresh(own), problem => trouble.show(problem)));
  put(root, trouble.element, summary);
  reload();
}

/**
 * Points out each term that is a concept, and has also matched as a service's name or a plain tag.
 * @param {Ranked[]} instances
 * @param {AbortSignal} signal
 */
async function namesakeNotes(instances, signal) {
  const words = new Set(instances.flatMap(each => each.matches).filter(({ term, tag }) => term === tag && !/[:\s]/.test(term)).map(each => each.term));
  return Promise.all([...words].map(async word => {
    const concept = bare(await resolved(word, signal));
    return concept !== word && h('p', { class: 'note' }, '“', said(word), '” is a concept, and also the name of a service or a tag. This list has the instances of both. ',
      h('a', { href: link('concepts', { concept }) }, 'Show only those of the concept'), '.');
  }));
}

/** @param {TermMatch} match */
function describe({ term, tag, degree, ancestor }) {
  if (ancestor) {
    return [said(short(term)), ': ', said(short(tag)), ' is also a ', said(short(ancestor))];
  }
  return term === tag ? [said(short(term))] : [said(short(term)), ': ', said(short(tag)), ' ', relation(degree)];
}

/**
 * @param {Ranked} instance
 * @param {AbortSignal} signal
 */
async function explain(instance, signal) {
  const asked = await Promise.all(instance.matches.map(match => (match.explanation?.length ? resolved(match.term, signal) : match.term)));
  await loadLabels([...asked, ...instance.matches.flatMap(match => match.explanation ?? [])], signal);
  const sections = instance.matches.map((match, i) => h('section', null, h('h3', null, describe(match)),
    h('p', null, said(sentence(match))),
    match.explanation?.length ? h('div', { class: 'drawing explanation' }, explanation(asked[i], [match]).svg) : null));
  if (!signal.aborted) {
    const open = dialog('Why ' + instance.id + ' matches', sections, 'wide');
    signal.addEventListener('abort', () => open.close());
  }
}
