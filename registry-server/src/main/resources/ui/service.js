// SPDX-License-Identifier: Apache-2.0
// The top of a service's page: the concepts that it offers, why it was lost, and where lookups go while it is unavailable.

import { Problem, get, namespace } from './api.js';
import { h, put, said, update } from './dom.js';
import { fallbackNote } from './namespaces.js';
import { link } from './ui.js';

/** The node finds services by any part of their names. */
const SEARCH_LIMIT = 1_000;

/**
 * @param {string} service
 * @param {AbortSignal} signal
 */
export function serviceSummary(service, signal) {
  const concepts = h('p', { class: 'offers' });
  const loss = h('p', { class: 'problems' });
  const fallback = h('p');
  let shown = '';

  /** @param {Registration[]} instances */
  const refresh = async instances => {
    /** @type {Summary | null} */
    const found = await get('/v1/summary', { search: service, concepts: true, limit: SEARCH_LIMIT }, signal).catch(nullIfRejected);
    const listed = found?.services.find(each => each.name === service);
    update(loss, listed?.lost && lossNote(listed.lost));
    if (shown !== JSON.stringify(listed?.concepts)) {
      shown = JSON.stringify(listed?.concepts);
      put(concepts, listed && 'Concepts: ', listed?.concepts?.length === 0 && 'none', listed?.concepts?.map(conceptChip));
    }
    const isAvailable = instances.some(each => each.status === 'UP' && each.weight > 0);
    update(fallback, !isAvailable && fallbackNote(await lookUp(service, namespace(), signal)));
  };
  return { element: h('div', null, loss, concepts, fallback), refresh };
}

/**
 * Returns at most one instance that a caller of a service gets, which may come from a fallback namespace.
 * @param {string} service
 * @param {string} ns
 * @param {AbortSignal} signal
 */
export async function lookUp(service, ns, signal) {
  /** @type {QueryResult | null} */
  const result = await get('/v1/query', { all: service, service, ns, limit: 1 }, signal).catch(nullIfRejected);
  return result?.instances ?? [];
}

/** @param {Loss} loss */
export function lossNote({ at, cause }) {
  return h('span', null, 'Lost at ', h('time', { datetime: at }, new Date(at).toLocaleTimeString()), ': ', said(cause), '.');
}

/** @param {ConceptName} concept */
export function conceptChip({ iri, name }) {
  return h('a', { class: 'chip', href: link('concepts', { concept: iri }), title: iri }, said(name));
}

/**
 * The node rejects a term that no ontology mentions, and one that the token may not look up.
 * @param {unknown} error
 */
export function nullIfRejected(error) {
  if (error instanceof Problem && [400, 403, 404].includes(error.status)) {
    return null;
  }
  throw error;
}
