// SPDX-License-Identifier: Apache-2.0
// Terms of RDF as people write and read them.

import { keptPrefixes } from './kept.js';

const TYPE = 'http://www.w3.org/1999/02/22-rdf-syntax-ns#type';
const XSD = 'http://www.w3.org/2001/XMLSchema#';

/** A literal that Turtle writes without quotes. */
const UNQUOTED = /^"(?:(-?\d+)"\^\^xsd:integer|(-?\d+\.\d+)"\^\^xsd:decimal|(true|false)"\^\^xsd:boolean)$/;

/** The same as a user types it, with the name of its datatype. */
const TYPED_UNQUOTED = /^(?:(?<integer>[+-]?\d+)|(?<decimal>[+-]?\d*\.\d+)|(?<boolean>true|false))$/;

const UNNAMED_PROVIDER = /^urn:tagbahn:provider(?:-r(.*))?$/;

/** An IRI that a description has generated, as OwnedIri.java defines it. */
const OWNED = /^(.+)(?:~d|\/~h)[0-9a-f]{20}-\d+(?:-(b\d+)|-r([\w.*%-]*))?$/;

/** @type {[string, string][]} */
const KNOWN = [
  ['rdf', 'http://www.w3.org/1999/02/22-rdf-syntax-ns#'],
  ['rdfs', 'http://www.w3.org/2000/01/rdf-schema#'],
  ['owl', 'http://www.w3.org/2002/07/owl#'],
  ['xsd', XSD],
  ['skos', 'http://www.w3.org/2004/02/skos/core#'],
];

const TERM = /<[^<>]*>|"(?:[^"\\]|\\.)*"(?:@[A-Za-z0-9-]+|\^\^(?:<[^<>]*>|\S+))?|\S+/g;

/** The prefixes as the user has written them. */
export function prefixText() {
  return keptPrefixes.get();
}

/** @param {string} text `prefix=IRI`, separated by blanks */
export function keepPrefixes(text) {
  keptPrefixes.set(text.trim());
}

/** @returns {[string, string][]} */
export function prefixes() {
  /** @type {[string, string][]} */
  const own = [];
  for (const each of prefixText().split(/\s+/)) {
    const at = each.indexOf('=');
    if (at >= 0 && at < each.length - 1) {
      own.push([each.slice(0, at).replace(/:$/, ''), each.slice(at + 1).replace(/^<|>$/g, '')]);
    }
  }
  return [...own, ...KNOWN];
}

/**
 * The terms of a statement, an axiom or a tag.
 * @param {string} text
 * @returns {string[]}
 */
export function terms(text) {
  return text.match(TERM) ?? [];
}

/**
 * A term in full: prefixes are replaced, what is known already stays.
 * @param {string} term
 * @returns {string}
 */
export function expanded(term) {
  if (term.startsWith('"')) {
    return term.replace(/(?<="\^\^)[^<"]+$/, expanded);
  }
  if (/^[<*]/.test(term) || term.startsWith('_:')) {
    return term;
  }
  for (const [prefix, iri] of prefixes()) {
    if (term.startsWith(prefix + ':') && !term.startsWith(prefix + '://')) {
      return '<' + iri + term.slice(prefix.length + 1) + '>';
    }
  }
  return /^[A-Za-z][A-Za-z0-9+.-]*:/.test(term) ? '<' + term + '>' : term;
}

/**
 * @param {string} text
 * @param {(term: string) => string} expand
 * @returns {string} with a dot at its end gone
 */
function statement(text, expand) {
  const parts = terms(text.trim().replace(/\s\.$/, ''));
  const full = parts.map((each, i) => (i === 1 && each === 'a' ? '<' + TYPE + '>' : expand(each)));
  const datatype = Object.entries(TYPED_UNQUOTED.exec(parts[2])?.groups ?? {}).find(([, value]) => value)?.[0];
  // Three plain words may be a plain tag.
  if (datatype && parts[1] !== 'a' && full[1].startsWith('<')) {
    full[2] = `"${parts[2]}"^^<${XSD}${datatype}>`;
  }
  return full.join(' ');
}

/**
 * Expands the statement of a query. It leaves unknown prefixes to the node, which knows those of the ontologies.
 * @param {string} text
 */
export function expandedStatement(text) {
  return statement(text, term => (/^(?!urn:)[\w-]+:[\w.-]+$/.test(term) && expanded(term) === `<${term}>` ? term : expanded(term)));
}

/** @param {string} text a term of a query */
export function expandedTerm(text) {
  return terms(text).length >= 3 ? expandedStatement(text) : expandedTag(text);
}

/** @param {string} text a name, a concept or a statement */
export function expandedTag(text) {
  const trimmed = text.trim();
  if (terms(trimmed).length >= 3) {
    return statement(trimmed, expanded);
  }
  const term = expanded(trimmed);
  return term.startsWith('<') && term.endsWith('>') ? term.slice(1, -1) : trimmed;
}

/**
 * A term for the eye: by its prefix, or by what comes last in its IRI.
 * @param {string} term bare or in brackets
 * @returns {string}
 */
export function short(term) {
  if (term.startsWith('"')) {
    return term.replace(/(?<="\^\^)<[^<>]*>$/, short).replace(UNQUOTED, '$1$2$3');
  }
  if (term === '*' || term.startsWith('_:')) {
    return term;
  }
  const iri = term.replace(/^<|>$/g, '');
  if (iri === TYPE) {
    return 'a';
  }
  const [, provider, blank, relative] = OWNED.exec(iri) ?? [];
  if (provider) {
    return blank ? '_:' + blank : relative === undefined ? short(provider) : reference(relative);
  }
  const unnamed = UNNAMED_PROVIDER.exec(iri);
  if (unnamed) {
    return reference(unnamed[1] ?? '');
  }
  for (const [prefix, start] of prefixes()) {
    if (iri.startsWith(start) && iri.length > start.length) {
      return prefix + ':' + iri.slice(start.length);
    }
  }
  const last = /[#/:]([^#/:]+)[#/:]?$/.exec(iri);
  return last && iri !== last[1] ? last[1] : iri;
}

/**
 * Returns the generated IRI of the provider whose description owns a tag, or undefined for any other tag.
 * @param {string} tag
 */
export function providerOf(tag) {
  const subject = /^<([^<>]*)> /.exec(tag)?.[1] ?? '';
  return OWNED.test(subject) ? subject.replace(/(~\w+-\d+)[^~]*$/, '$1') : undefined;
}

/** @param {string} encoded a percent-encoded relative IRI */
function reference(encoded) {
  try {
    return '<' + decodeURIComponent(encoded) + '>';
  } catch {
    return '<' + encoded + '>';
  }
}

/**
 * @param {string} tag
 * @returns {string}
 */
export function shortTag(tag) {
  const parts = terms(tag);
  return parts.length === 3 && tag.startsWith('<') ? parts.map(short).join(' ') : short(tag);
}

/** @param {string} term an IRI without its brackets, anything else as it is */
export function bare(term) {
  return /^<[^<>]*>$/.test(term) ? term.slice(1, -1) : term;
}
