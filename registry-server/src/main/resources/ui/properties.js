// SPDX-License-Identifier: Apache-2.0
// The properties and values that providers state, as help for writing a selector.

import { Problem, call, get, namespace } from './api.js';
import { h, put, said, update } from './dom.js';

const PROPERTIES_MAX = 100;
const VALUES_MAX = 12;
const TYPE = 'http://www.w3.org/1999/02/22-rdf-syntax-ns#type';
const XSD = 'http://www.w3.org/2001/XMLSchema#';
const TEXT_ORDER = new Intl.Collator('en', { numeric: true });

/** The registry names the nodes of a description after its digest. */
export const GENERATED = /~[dh][0-9a-f]{20}-\d/;

/**
 * @param {string} ns
 * @param {string} query
 * @param {AbortSignal} signal
 * @returns {Promise<Record<string, RdfTerm>[]>}
 */
async function rowsOf(ns, query, signal) {
  const body = 'PREFIX tb: <https://tagbahn.io/ns#> ' + query;
  const options = { query: ns === namespace() ? {} : { ns }, body, type: 'application/sparql-query', accept: 'application/sparql-results+json', signal };
  try {
    return (await call('POST', '/v1/sparql', options)).results.bindings;
  } catch (error) {
    throw error instanceof Problem && error.type === 'no-such-path'
      ? new Problem(error.status, { title: 'SPARQL is turned off', detail: 'Start the node with sparql.enabled=true.' })
      : error;
  }
}

/**
 * Returns the most frequent properties of a namespace, with a row for each of their first values.
 * @param {string} ns
 * @param {AbortSignal} signal
 * @returns {Promise<Record<string, RdfTerm>[]>}
 */
async function statedIn(ns, signal) {
  const properties = await rowsOf(ns, `SELECT ?p { [] tb:predicate ?p FILTER (?p != <http://www.w3.org/ns/prov#specializationOf>) }
    GROUP BY ?p ORDER BY DESC(COUNT(*)) ?p LIMIT ${PROPERTIES_MAX + 1}`, signal);
  const parts = properties.map(({ p }) => `{ SELECT DISTINCT (<${p.value}> AS ?p) ?o { [] tb:predicate <${p.value}> ; tb:object ?o } LIMIT ${VALUES_MAX + 1} }`);
  return parts.length === 0 ? [] : rowsOf(ns, `SELECT ?p ?o { ${parts.join(' UNION ')} }`, signal);
}

/**
 * Reads the properties of the selected namespace, and of those of its fallbacks that the token may read.
 * @param {AbortSignal} signal
 * @returns {Promise<Property[]>}
 */
export async function readProperties(signal) {
  const rows = await statedIn(namespace(), signal);
  /** @type {Namespaces} */
  const { namespaces } = await get('/v1/namespaces', {}, signal);
  for (const ns of namespaces.find(each => each.name === namespace())?.fallback ?? []) {
    try {
      rows.push(...await statedIn(ns, signal));
    } catch (error) {
      if (!(error instanceof Problem && error.status === 403)) {
        throw error;
      }
    }
  }
  return [...new Set(rows.map(row => row.p.value))].map(iri => ({ iri, values: rows.filter(row => row.p.value === iri).map(row => row.o) }));
}

/**
 * Returns a first query about the providers that are registered.
 * @param {Property[]} properties
 */
export function startingQuery(properties) {
  const type = properties.find(each => each.iri === TYPE)?.values[0].value ?? '';
  const [, prefix, name] = /^(.*[#/])(\w[\w-]*)$/.exec(type) ?? [];
  return name ? `PREFIX : <${prefix}>\nSELECT ?provider {\n  ?provider a :${name}\n}` : '';
}

/**
 * @param {string} iri
 * @param {(iri: string) => string} short
 */
function iriInTurtle(iri, short) {
  return short(iri) === iri ? `<${iri}>` : short(iri);
}

/**
 * @param {RdfTerm} term
 * @param {(iri: string) => string} short
 */
function inTurtle({ type, value, datatype = XSD + 'string', 'xml:lang': language }, short) {
  if (type === 'uri') {
    return GENERATED.test(value) ? '[ … ]' : iriInTurtle(value, short);
  }
  if (['integer', 'decimal', 'boolean'].some(name => datatype === XSD + name)) {
    return value;
  }
  return JSON.stringify(value) + (language ? '@' + language : datatype === XSD + 'string' ? '' : '^^' + iriInTurtle(datatype, short));
}

/**
 * Lists properties with their values, written as the query needs them.
 * @param {HTMLElement} root
 * @param {HTMLDataListElement} suggestions gets the values
 * @param {Property[]} properties
 * @param {(iri: string) => string} short
 */
export function showProperties(root, suggestions, properties, short) {
  const written = properties.slice(0, PROPERTIES_MAX).map(({ iri, values }) => ({
    name: iri === TYPE ? 'a' : iriInTurtle(iri, short),
    texts: [...new Set(values.map(each => inTurtle(each, short)))].sort((one, other) => Number(one) - Number(other) || TEXT_ORDER.compare(one, other)),
  })).sort((one, other) => Number(other.name === 'a') - Number(one.name === 'a') || TEXT_ORDER.compare(one.name, other.name));
  update(root,
    written.length === 0
      ? h('p', { class: 'empty' }, 'No provider has registered a description.')
      : h('dl', { class: 'facts' }, written.flatMap(({ name, texts }) => [h('dt', null, said(name, 'code')),
        h('dd', null, texts.slice(0, VALUES_MAX).map(each => said(each, 'code chip')), texts.length > VALUES_MAX && 'and others')])),
    properties.length > PROPERTIES_MAX && h('p', { class: 'note' }, `These are the ${PROPERTIES_MAX} most frequent properties.`));
  put(suggestions, [...new Set(written.flatMap(each => each.texts))].filter(each => !each.startsWith('[')).map(value => h('option', { value })));
}
