// SPDX-License-Identifier: Apache-2.0
// The ontologies in force; putting one, on trial or for good; taking one out.

import { call, poll, get, text } from './api.js';
import { count, field, h, put, said, select } from './dom.js';
import { button, input } from './forms.js';
import { SortableTable, paged } from './table.js';
import { Trouble, confirm, dialog } from './ui.js';

/** @typedef {{ iri: string, contentHash: string, version: number, triples: number, concepts: number, properties: number,
 *   changedBy?: string, changedAtMillis?: number }} Info */

const ONTOLOGIES_MILLIS = 5_000;
const PAGE = 100;
const SHOWN_MAX = 200_000;

/** @type {[string, string][]} */
const TYPES = [['application/octet-stream', 'Detect'], ['text/turtle', 'Turtle'], ['application/n-triples', 'N-Triples'], ['application/rdf+xml', 'RDF/XML'], ['application/ld+json', 'JSON-LD'], ['application/yaml', 'Taxonomy (YAML)']];

/** @type {Record<string, string>} */
const ENDINGS = { ttl: TYPES[1][0], nt: TYPES[2][0], rdf: TYPES[3][0], jsonld: TYPES[4][0], yaml: TYPES[5][0], yml: TYPES[5][0] };

/** The line of a taxonomy that names its IRI. */
const TAXONOMY_IRI = /^ontology:[ \t]+["']?([^\s"']+)/m;
const TAXONOMY_EXAMPLE = 'ontology: http://example.org/shop\nprefix: shop\nconcepts:\n  payment:\n    label: Takes a payment\n  card-payment:\n    is-a: payment\n    services: [cards]';

/** @param {string} iri */
function path(iri) {
  return '/v1/ontologies/-?iri=' + encodeURIComponent(iri);
}

/** @type {import('./ui.js').Content} */
export const ontologies = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const refresh = async () => show((await get('/v1/ontologies', {}, signal)).ontologies);
    const table = new SortableTable('Ontologies', [
      { head: 'IRI', cell: (/** @type {Info} */ each) => button(said(each.iri), () => void document_(each.iri, signal), { class: 'link' }), mark: () => '', sort: each => each.iri },
      { head: 'Version', cell: each => String(each.version) },
      { head: 'Uploaded', cell: each => [each.changedAtMillis ? new Date(each.changedAtMillis).toLocaleString() : '–', each.changedBy && h('small', { class: 'whole' }, 'by ', said(each.changedBy))] },
      { head: 'Triples', cell: each => count(each.triples), sort: each => each.triples },
      { head: 'Concepts', cell: each => count(each.concepts), sort: each => each.concepts },
      { head: 'Properties', cell: each => count(each.properties), sort: each => each.properties },
      { head: 'Content hash', cell: each => said(each.contentHash.slice(0, 12), 'code') },
      { head: 'Remove', cell: each => button('Remove…', () => remove(each, refresh), { class: 'quiet danger', 'data-needs': 'ontology', 'aria-label': 'Remove ' + each.iri }), mark: () => '' },
    ], each => each.iri, 'No ontologies are loaded, so tags only match exactly.');
    const { show, more } = paged(table);
    root.append(trouble.element, h('section', { 'aria-label': 'Loaded ontologies' }, table.element, more), form(refresh, signal));
    void poll(signal, ONTOLOGIES_MILLIS, refresh, problem => trouble.show(problem));
  },
};

/**
 * @param {Info} info
 * @param {() => Promise<void>} refresh
 */
async function remove(info, refresh) {
  const { shown, ifSafe } = await preview(call('DELETE', path(info.iri), { query: { dryRun: true } }));
  confirm({
    title: 'Remove the ontology?',
    text: [said(info.iri), `: its axioms about ${count(info.concepts)} concepts and ${count(info.properties)} properties will no longer apply. Tags stay registered, but may match fewer queries.`],
    fields: [shown],
    button: 'Remove',
    danger: true,
    act: async () => {
      await call('DELETE', path(info.iri), { query: { ifSafe } });
      await refresh();
      return 'Removed ' + info.iri + '.';
    },
  });
}

/**
 * @param {string} iri
 * @param {AbortSignal} signal
 */
async function document_(iri, signal) {
  const trouble = new Trouble();
  const content = h('pre', { tabindex: 0 }, 'Loading…');
  dialog(iri, [trouble.element, content], 'details');
  try {
    const whole = await text('GET', path(iri), { accept: '*/*', signal });
    put(content, whole.length > SHOWN_MAX ? whole.slice(0, SHOWN_MAX) + '\n… and ' + count(whole.length - SHOWN_MAX) + ' more characters' : whole);
  } catch (error) {
    put(content);
    trouble.show(error);
  }
}

/**
 * @param {() => Promise<void>} refresh
 * @param {AbortSignal} signal
 */
function form(refresh, signal) {
  const trouble = new Trouble();
  const outcome = h('div', { class: 'outcome', 'aria-live': 'polite' });
  const iri = input('', { id: 'iri', placeholder: 'http://example.org/works', required: true });
  const type = select('type', TYPES);
  const content = h('textarea', { id: 'content', rows: 9, spellcheck: 'false', placeholder: TAXONOMY_EXAMPLE, required: true });
  const file = h('input', { id: 'file', type: 'file' });
  /** @type {File | null} */
  let chosen = null;
  const recognize = (/** @type {string} */ document) => {
    const declared = TAXONOMY_IRI.exec(document);
    if (declared) {
      iri.value = declared[1];
      type.value = TYPES[5][0];
    } else if (!chosen && type.value === TYPES[5][0]) {
      type.value = TYPES[0][0];
    }
  };
  content.addEventListener('input', () => recognize(content.value));
  file.addEventListener('change', () => {
    chosen = file.files?.[0] ?? null;
    type.value = ENDINGS[chosen?.name.split('.').pop()?.toLowerCase() ?? ''] ?? TYPES[0][0];
    content.required = chosen === null;
    content.disabled = chosen !== null;
    content.placeholder = chosen ? 'contents of ' + chosen.name : TAXONOMY_EXAMPLE;
    void chosen?.slice(0, SHOWN_MAX).text().then(recognize);
  });
  const send = (/** @type {{ dryRun?: boolean, ifSafe?: boolean }} */ query) =>
    /** @type {Promise<Receipt>} */ (call('PUT', path(iri.value.trim()), { query, body: chosen ?? content.value, type: type.value, signal }));
  const buttons = [h('button', { class: 'main', value: 'dry' }, 'Dry run'), h('button', { value: 'put', 'data-needs': 'ontology' }, 'Upload…')];
  return h('section', null, h('h2', null, 'Upload a taxonomy or an ontology'),
    h('form', { class: 'put', submit: async (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      trouble.show(null);
      put(outcome);
      if (/** @type {HTMLButtonElement | null} */ (event.submitter)?.value === 'put') {
        const { shown, ifSafe } = await preview(send({ dryRun: true }));
        confirm({
          title: 'Upload the ontology?',
          text: [said(iri.value.trim()), ' will take effect on all nodes and replace any ontology with this IRI.'],
          fields: [shown],
          button: 'Upload',
          act: async () => {
            put(outcome, ...told(await send({ ifSafe }), false));
            await refresh();
            return 'Uploaded ' + iri.value.trim() + '.';
          },
        });
        return;
      }
      buttons.forEach(each => { each.disabled = true; });
      try {
        put(outcome, ...told(await send({ dryRun: true }), true));
      } catch (error) {
        trouble.show(error);
      } finally {
        buttons.forEach(each => { each.disabled = false; });
      }
    } }, h('div', { class: 'line' }, field('IRI', iri), field('Format', type), field('File', file)), field('Or paste the document', content),
    trouble.element, h('div', { class: 'buttons' }, ...buttons)), outcome);
}

/**
 * @param {Receipt} receipt
 * @param {boolean} dry
 */
function told(receipt, dry) {
  const { info, warnings } = receipt;
  return [h('h3', null, dry ? 'Dry run result' : 'Upload result'),
    h('p', null, `${count(info.triples)} triples, ${count(info.concepts)} concepts, ${count(info.properties)} properties.`),
    report(receipt),
    warnings.length > 0 && h('h3', null, 'Warnings'),
    warnings.length > 0 && h('ul', { class: 'warnings' }, warnings.slice(0, PAGE).map(each => h('li', null, said(each))))];
}

/** @param {Receipt} receipt */
function report({ impact }) {
  const unlisted = impact.omitted + impact.hidden;
  return h('div', null, h('h3', null, verdict(impact)),
    h('ul', null,
      impact.incomplete.map(gap => h('li', { class: 'warnings' }, said(gap))),
      impact.changes.map(({ breaking, namespace, summary, remedy }) => h('li', breaking ? { class: 'warnings' } : null,
        said([namespace && `[${namespace}]`, summary, remedy].join(' ').trim()))),
      unlisted > 0 ? h('li', null, `Changes not shown: ${count(unlisted)}.`) : null));
}

/** @param {Receipt['impact']} impact */
function verdict({ breaking, changes, hidden }) {
  if (hidden > 0 || changes.some(each => each.breaking)) {
    return 'This change is breaking';
  }
  return breaking ? 'This change may be breaking' : 'No breaking change was found';
}

/**
 * Services can change while the user reads a preview. So the change is sent with `ifSafe`, unless the user has seen that it is not safe.
 * @param {Promise<Receipt>} dryRun
 */
function preview(dryRun) {
  return dryRun.then(
    receipt => ({ shown: report(receipt), ifSafe: !receipt.impact.breaking }),
    error => ({ shown: h('p', null, 'The impact is unknown: ', said(error.message)), ifSafe: true }));
}
