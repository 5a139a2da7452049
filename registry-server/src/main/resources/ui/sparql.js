// SPDX-License-Identifier: Apache-2.0
// What the console reads in a SPARQL query while it is being typed. Only the node parses it.

const VARIABLE = '[?$]([\\p{L}\\p{N}_][\\p{L}\\p{N}\\p{M}_]*)';
const IRI = '<([^<>"{}|^`\\\\\\s]*)>';

/** Strings, IRIs and comments are matched too, so that nothing within them is taken for a declaration or a variable. */
const TOKEN = new RegExp([`\\bPREFIX\\s+([^\\s:]*):\\s*${IRI}`, `(\\bAS\\s+)?${VARIABLE}`, IRI, '\\\\.', '#.*',
  ...['"""', "'''", '"', "'"].map(quote => `${quote}(?:\\\\.|[^\\\\])*?${quote}`)].join('|'), 'giu');

/**
 * Returns the variables that may get a value, starting with those that occur least often, because they are most likely to need one.
 * @param {string} query
 */
export function variablesOf(query) {
  const found = [...query.matchAll(TOKEN)].filter(each => each[4]);
  const computed = new Set(['provider', ...found.filter(each => each[3]).map(each => each[4])]);
  const names = found.map(each => each[4]).filter(name => !computed.has(name));
  const times = (/** @type {string} */ name) => names.filter(each => each === name).length;
  return [...new Set(names)].sort((one, other) => times(one) - times(other));
}

/**
 * Returns a function that writes an IRI with one of a query's prefixes, and returns any other text as it is.
 * @param {string} query
 * @returns {(text: string) => string}
 */
export function abbreviator(query) {
  const prefixes = new Map([...query.matchAll(TOKEN)].filter(each => each[2]).map(each => [each[1], each[2]]));
  return text => {
    const fitting = [...prefixes].find(([, iri]) => text.startsWith(iri) && /^\w[\w-]*$/.test(text.slice(iri.length)));
    return fitting ? `${fitting[0]}:${text.slice(fitting[1].length)}` : text;
  };
}
