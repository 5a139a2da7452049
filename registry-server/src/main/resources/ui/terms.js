// SPDX-License-Identifier: Apache-2.0
// Terms of RDF as people write and read them. The node resolves what is typed, and abbreviates what is shown.

import { Problem, call } from './api.js';

const TERM = /<[^<>]*>|"(?:[^"\\]|\\.)*"(?:@[A-Za-z0-9-]+|\^\^(?:<[^<>]*>|\S+))?|\S+/g;

const TEXTS_PER_REQUEST_MAX = 1_000;
const LABELS_MAX = 50_000;

/** @type {Map<string, { label: string, provider: string }>} */
const labels = new Map();
// A change of the ontologies can change a label.
addEventListener('hashchange', () => labels.clear());

/**
 * The terms of a statement, an axiom or a tag.
 * @param {string} text
 * @returns {string[]}
 */
export function terms(text) {
  return text.match(TERM) ?? [];
}

/**
 * Writes out the short and prefixed names in texts.
 * @param {string[]} texts
 * @param {'tag' | 'query'} as what they are needed for
 * @param {AbortSignal} [signal]
 * @param {string} [field] the name under which a mistake is reported
 * @returns {Promise<string[]>}
 */
export async function resolve(texts, as, signal, field) {
  try {
    return texts.length === 0 ? [] : (await call('POST', '/v1/tags', { query: { as }, json: { tags: texts }, signal })).tags;
  } catch (error) {
    if (error instanceof Problem) {
      error.field = field;
    }
    throw error;
  }
}

/**
 * Fetches the labels of tags, patterns or axioms, and of their terms, for `short` and `providerOf`.
 * @param {(string | undefined)[]} texts
 * @param {AbortSignal} signal
 */
export async function loadLabels(texts, signal) {
  if (labels.size > LABELS_MAX) {
    labels.clear();
  }
  const all = new Set(texts.flatMap(text => (text ? [text, ...terms(text)] : [])).map(bare));
  const missing = [...all].filter(text => text.includes(':') && !labels.has(text));
  try {
    for (let from = 0; from < missing.length; from += TEXTS_PER_REQUEST_MAX) {
      const tags = missing.slice(from, from + TEXTS_PER_REQUEST_MAX);
      const found = await call('POST', '/v1/tags', { query: { as: 'label' }, json: { tags }, signal });
      tags.forEach((tag, i) => labels.set(tag, { label: found.labels[i], provider: found.providers[i] }));
    }
  } catch (error) {
    // Without its label, a text is shown in full.
    if (!(error instanceof Problem)) {
      throw error;
    }
  }
}

/** @param {string} text a term or a tag whose label has been loaded */
export function short(text) {
  return labels.get(bare(text))?.label ?? text;
}

/**
 * Returns the generated IRI of the provider whose description owns a tag, or undefined for any other tag.
 * @param {string} tag its label has been loaded
 */
export function providerOf(tag) {
  return labels.get(tag)?.provider || undefined;
}

/** @param {string} term an IRI without its brackets, anything else as it is */
export function bare(term) {
  return /^<[^<>]*>$/.test(term) ? term.slice(1, -1) : term;
}
