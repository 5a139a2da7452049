// SPDX-License-Identifier: Apache-2.0
// The concept browser: a tree with live counts, and the instances of the selected concept.

import { get, poll } from './api.js';
import { calledBy } from './callers.js';
import { definitions, field, h, put, said, update } from './dom.js';
import { button, checkbox, form, input, remember, restartable, whenTyped } from './forms.js';
import { instanceButton } from './instances.js';
import { PLACE_COLUMNS, plural } from './labels.js';
import { fallbackNote, namespaceOf } from './namespaces.js';
import { lossNote, nullIfRejected } from './service.js';
import { SortableTable } from './table.js';
import { loadLabels, resolve, short } from './terms.js';
import { ConceptTree } from './tree.js';
import { Trouble, degradedNote, link } from './ui.js';

const POLL_MILLIS = 5_000;
const PAGE = 100;
const NOT_OFFERED = 'No available instance offers this concept.';
const ONLY_INFERRED = 'The ontologies alone match no instance, but callers that infer with Jena find some. They are listed below.';

/** @type {Content} */
export const concepts = {
  show(root, params, signal) {
    const search = input(params.get('search') ?? '', { type: 'search', maxlength: 255, placeholder: 'name, label or synonym' });
    let offeredOnly = params.get('offered') === 'true';
    let selected = params.get('concept') ?? '';
    const save = () => remember('concepts', { search: search.value.trim(), offered: offeredOnly ? 'true' : '', concept: selected });
    const trouble = new Trouble();
    const treePane = h('section', { 'aria-label': 'Hierarchy' });
    const detailPane = h('section', { class: 'pane-main', 'aria-label': 'Selected concept' });

    const showDetails = restartable(signal, async own => details(selected, detailPane, own));
    const select = (/** @type {Concept} */ concept) => {
      selected = concept.iri;
      save();
      showDetails();
      // On a narrow screen, the details are below the tree.
      if (detailPane.offsetTop > treePane.offsetTop) {
        detailPane.scrollIntoView();
      }
    };
    const showTree = restartable(signal, async own => {
      const typed = search.value.trim();
      // A part of a name does not resolve, and is sought as it is.
      const [sought] = /[:<]/.test(typed) ? await resolve([typed], 'tag', own).catch(() => [typed]) : [typed];
      own.throwIfAborted();
      const filter = { search: sought, offeredOnly };
      const tree = new ConceptTree(filter, select, trouble, own);
      const note = h('p', { class: 'note' }, h('span', { class: 'loading' }, 'Loading…'));
      save();
      put(treePane, tree.element, note);
      await poll(own, POLL_MILLIS, async () => {
        const found = await tree.top.refresh();
        tree.element.hidden = found.total === 0;
        const text = found.degraded ? degradedNote(found.degradedReason) : 'A number counts the instances that are up and offer the concept or a narrower one, whatever their weight.';
        update(note, found.total === 0 ? nothingFound(filter) : text);
      }, problem => trouble.show(problem));
    });
    whenTyped(search, showTree);
    const offered = checkbox('Only concepts with instances', offeredOnly, checked => {
      offeredOnly = checked;
      showTree();
    });
    root.append(form({ class: 'line', role: 'search' }, () => showTree(), field('Find a concept', search), offered), trouble.element,
      h('div', { class: 'panes' }, treePane, detailPane));
    showTree();
    if (selected) {
      showDetails();
    }
  },
};

/** @param {ConceptFilter} filter */
function nothingFound({ search, offeredOnly }) {
  return search || offeredOnly ? ['No concept matches.']
    : ['There are no concepts yet. ', h('a', { href: link('ontologies') }, 'Upload a taxonomy'), ' to group services by what they do.'];
}

/**
 * @param {string} iri
 * @param {HTMLElement} pane
 * @param {AbortSignal} signal
 */
function details(iri, pane, signal) {
  const trouble = new Trouble();
  const facts = h('div');
  const total = h('span');
  const scope = h('span');
  const heading = h('h3', null, total, scope);
  const lost = h('ul', { class: 'plain problems', 'aria-label': 'Lost services' });
  const cause = h('ul', { class: 'plain problems', 'aria-label': 'Why no instance is available' });
  const fallback = h('p');
  const table = new SortableTable('Instances', [
    { head: 'Instance', cell: (/** @type {Ranked} */ each) => instanceButton(each, signal, () => reload()), mark: namespaceOf, sort: each => each.id },
    { head: 'Service', cell: each => said(each.service), sort: each => each.service },
    ...PLACE_COLUMNS,
  ], each => each.id, NOT_OFFERED);
  let isSelected = false;
  let hasNoServices = false;
  // If the concept has services that are down, their callers are listed too, and may be finding other concepts instead.
  const showInference = () => {
    const isOnlyInferred = isSelected && hasNoServices;
    table.nothing = isOnlyInferred ? ONLY_INFERRED : NOT_OFFERED;
    update(scope, isOnlyInferred && ' without a reasoner');
    cause.hidden = isOnlyInferred;
    if (total.hasChildNodes()) {
      table.show(table.items);
    }
  };
  const callers = calledBy({ concept: iri }, signal, rows => {
    isSelected = rows.some(each => each.infers && each.services.length > 0);
    showInference();
  });
  let limit = PAGE;
  const more = button('More', () => {
    limit += PAGE;
    reload();
  }, { class: 'more', hidden: true });
  const refresh = async (/** @type {AbortSignal} */ own) => {
    /** @type {Concepts} */
    const { concepts: [concept] } = await get('/v1/concepts', { concept: iri, counts: 'false' }, own);
    await loadLabels(concept?.parents ?? [], own);
    update(facts, concept && describe(concept));
    /** @type {QueryResult} */
    const result = await get('/v1/query', { all: iri, limit }, own);
    put(total, instanceCount(result));
    update(fallback, fallbackNote(result.instances));
    table.show(result.instances);
    more.hidden = result.total <= limit;
    /** @type {Summary | null} */
    const summary = await get('/v1/summary', { concept: iri, limit: PAGE }, own).catch(nullIfRejected);
    hasNoServices = result.total === 0 && !summary?.total;
    showInference();
    update(lost, (summary?.services ?? []).map(each => each.lost
      && h('li', null, h('a', { href: link('services', { service: each.name }) }, said(each.name)), '. ', lossNote(each.lost))));
    const isListedAsLost = (/** @type {string} */ sentence) => summary?.services.some(each => each.lost && sentence.includes(each.lost.cause));
    /** @type {QueryResult | null} */
    const explained = result.instances.some(each => each.weight > 0) ? null : await get('/v1/query', { all: iri, explain: true, limit: 1 }, own);
    update(cause, (explained?.diagnostics ?? []).filter(each => !isListedAsLost(each)).map(each => h('li', null, said(each))));
  };
  const reload = restartable(signal, own => poll(own, POLL_MILLIS, () => refresh(own), problem => trouble.show(problem)));
  put(pane, facts, trouble.element, cause, lost, heading, fallback, table.element, more, callers);
  reload();
}

/** @param {QueryResult} result */
function instanceCount({ total, instances }) {
  if (total > instances.length) {
    return `${plural(total, 'instance')} up, the first ${instances.length} shown`;
  }
  const zeroWeight = instances.filter(each => each.weight === 0).length;
  return plural(total - zeroWeight, 'available instance') + (zeroWeight > 0 ? `, ${zeroWeight} with weight 0` : '');
}

/** @param {Concept} concept */
function describe({ iri, name, label, synonyms = [], parents }) {
  const facts = [
    ['Label', label && label !== name ? [said(label)] : []],
    ['Also called', synonyms.length > 0 ? [said(synonyms.join(', '))] : []],
    ['Is a', parents.flatMap((parent, i) => [i > 0 ? ', ' : '', h('a', { href: link('concepts', { concept: parent }), title: parent }, said(short(parent)))])],
    ['IRI', [said(iri, 'code')]],
  ];
  return [h('h2', null, said(name)),
    h('dl', { class: 'facts' }, definitions(facts.filter(([, content]) => content.length > 0))),
    h('p', null, h('a', { href: link('query', { all: iri }) }, 'Why do these match?'))];
}

/**
 * Returns the IRI in angle brackets if the term is the name of exactly one concept, and otherwise the term.
 * @param {string} term
 * @param {AbortSignal} signal
 */
export async function resolved(term, signal) {
  const name = term.replace(/^<([^<>]*)>$/, '$1');
  if (/[\s/]/.test(name)) {
    return term;
  }
  /** @type {Concepts | null} */
  const found = await get('/v1/concepts', { concept: name, counts: 'false' }, signal).catch(() => null);
  return found?.total === 1 ? `<${found.concepts[0].iri}>` : term;
}
