// SPDX-License-Identifier: Apache-2.0
// Explanations as a graph: what was asked, the axioms that were used, the tags that they lead to.

import { s } from './dom.js';
import { bare, short, terms } from './terms.js';

/**
 * @typedef {{ id: string, kind: 'asked' | 'term' | 'tag', text: string, title: string, layer: number, x: number, y: number, width: number }} Box
 * @typedef {{ from: string, to: string, label: string, kind: 'axiom' | 'part', title: string }} Line
 * @typedef {{ tag: string, degree: string, explanation?: string[] }} Explained
 */

const MATCHES_MAX = 12;
const BOXES_MAX = 60;
const TEXT_MAX = 34;
const LETTER = 7;
const ROW = 46;
const HEIGHT = 28;
const EDGE = 12;

const VERBS = new Map([
  ['a', 'is a'], ['rdfs:subClassOf', 'is a'], ['rdfs:subPropertyOf', 'is a kind of'],
  ['skos:broader', 'is narrower than'], ['skos:narrower', 'is broader than'],
  ...['owl:sameAs', 'owl:equivalentClass', 'owl:equivalentProperty', 'skos:exactMatch'].map(each => /** @type {const} */ ([each, 'is the same as'])),
]);

/**
 * What there is to draw, without places.
 * @param {string} asked a concept or statement in full
 * @param {Explained[]} matches
 * @returns {{ root: string, boxes: Map<string, Box>, lines: Line[], left: number }}
 */
export function graph(asked, matches) {
  /** @type {Map<string, Box>} */
  const boxes = new Map();
  /** @type {Map<string, Line>} */
  const lines = new Map();
  /**
   * @param {string} id
   * @param {Box['kind']} kind
   * @param {string} text
   * @param {string} title
   */
  const box = (id, kind, text, title) => {
    if (!boxes.has(id)) {
      const cut = text.length > TEXT_MAX ? text.slice(0, TEXT_MAX - 1) + '…' : text;
      boxes.set(id, { id, kind, text: cut, title, layer: -1, x: 0, y: 0, width: cut.length * LETTER + 22 });
    }
  };
  /**
   * @param {string} from
   * @param {string} to
   * @param {Line['kind']} kind
   * @param {string} label
   * @param {string} title
   */
  const line = (from, to, kind, label, title) => lines.set(JSON.stringify([from, to, label]), { from, to, kind, label, title });

  const askedTerms = new Set(terms(asked).map(bare));
  // A concept is a term itself; a statement has terms.
  const root = askedTerms.size === 1 ? 'term ' + bare(asked) : 'asked';
  box(root, 'asked', short(bare(asked)), asked);
  // The author of a taxonomy wrote "is-a", and need not know RDF.
  const isTaxonomy = matches.some(match => match.explanation?.some(each => each.startsWith('<urn:tagbahn:')));
  let drawn = 0;
  for (const match of matches) {
    if (drawn >= MATCHES_MAX || boxes.size >= BOXES_MAX) {
      break;
    }
    drawn++;
    const tag = 'tag ' + match.tag;
    box(tag, 'tag', short(match.tag), match.tag);
    const tagTerms = new Set((match.tag.startsWith('<') ? terms(match.tag) : [match.tag]).map(bare));
    /** @type {Set<string>} */
    const used = new Set();
    // A taxonomy's axioms call a plain name by a URN, which is drawn as the tag itself.
    const isTag = (/** @type {string} */ term) => !tagTerms.has(term) && /^urn:tagbahn:(service|tag):/.test(term) && !askedTerms.has(term);
    const id = (/** @type {string} */ term) => (isTag(term) ? tag : 'term ' + term);
    for (const text of match.explanation ?? []) {
      const [subject, predicate, object] = terms(text).map(bare);
      if (object === undefined) {
        continue;
      }
      for (const each of [subject, object]) {
        used.add(each);
        box(id(each), 'term', short(each), each);
      }
      line(id(subject), id(object), 'axiom', isTaxonomy && short(predicate) === 'rdfs:subClassOf' ? 'is a' : short(predicate), text);
    }
    const begins = [...used].filter(each => askedTerms.has(each));
    const both = [...used].filter(each => tagTerms.has(each));
    const ends = both.filter(each => !askedTerms.has(each));
    for (const each of root === 'asked' ? begins : []) {
      line(root, 'term ' + each, 'part', '', each);
    }
    for (const each of ends.length > 0 ? ends : both) {
      line('term ' + each, tag, 'part', '', each);
    }
    if (begins.length === 0 || (both.length === 0 && ![...used].some(isTag))) {
      line(root, tag, 'part', used.size === 0 ? 'same' : '', match.degree);
    }
  }
  return { root, boxes, lines: [...lines.values()], left: matches.length - drawn };
}

/**
 * Gives each box a layer, by how many lines it is away from what was asked; tags come last.
 * @param {string} root
 * @param {Map<string, Box>} boxes
 * @param {Line[]} lines
 * @returns {Box[][]}
 */
function layers(root, boxes, lines) {
  /** @type {Map<string, string[]>} */
  const next = new Map();
  for (const each of lines) {
    next.set(each.from, [...next.get(each.from) ?? [], each.to]);
    next.set(each.to, [...next.get(each.to) ?? [], each.from]);
  }
  let border = [root];
  for (let layer = 0; border.length > 0; layer++) {
    /** @type {string[]} */
    const beyond = [];
    for (const id of border) {
      const box = boxes.get(id);
      if (box && box.layer < 0) {
        box.layer = layer;
        if (box.kind !== 'tag') {
          beyond.push(...next.get(id) ?? []);
        }
      }
    }
    border = beyond;
  }
  const deepest = Math.max(0, ...[...boxes.values()].filter(each => each.kind !== 'tag').map(each => each.layer));
  /** @type {Box[][]} */
  const all = [];
  for (const box of boxes.values()) {
    box.layer = box.kind === 'tag' || box.layer < 0 ? deepest + 1 : box.layer;
    (all[box.layer] ??= []).push(box);
  }
  const columns = [...all].map(each => each ?? []);
  const place = (/** @type {Box} */ box, /** @type {Box[]} */ others) => {
    const near = next.get(box.id) ?? [];
    const at = others.flatMap((each, i) => (near.includes(each.id) ? [each.y || i] : []));
    return at.length ? at.reduce((sum, each) => sum + each, 0) / at.length : box.y;
  };
  // Forward, so that lines cross little; then back, so that each box is in the middle of those that it leads to.
  for (let i = 1; i < columns.length; i++) {
    const order = new Map(columns[i].map(each => [each, place(each, columns.slice(0, i).flat())]));
    columns[i].sort((one, other) => (order.get(one) ?? 0) - (order.get(other) ?? 0));
    columns[i].forEach((each, k) => { each.y = k + 1; });
  }
  for (let i = columns.length - 1; i >= 0; i--) {
    let least = HEIGHT / 2 + EDGE;
    const wanted = columns[i].map(each => (i === columns.length - 1 ? each.y * ROW : place(each, columns.slice(i + 1).flat())));
    columns[i].forEach((each, k) => {
      each.y = Math.max(least, wanted[k]);
      least = each.y + ROW;
    });
  }
  return columns;
}

/**
 * Draws the explanations of matches.
 * @param {string} asked
 * @param {Explained[]} matches
 * @returns {{ svg: SVGElement, left: number }} how many are left out
 */
export function explanation(asked, matches) {
  const { root, boxes, lines, left } = graph(asked, matches);
  const columns = layers(root, boxes, lines);
  const label = Math.max(0, ...lines.map(each => each.label.length));
  const gap = Math.max(48, label * 6.2 + 34);
  let x = EDGE;
  for (const column of columns) {
    const width = Math.max(0, ...column.map(each => each.width));
    for (const each of column) {
      each.x = x + (each.kind === 'tag' ? 0 : (width - each.width) / 2);
    }
    x += width + gap;
  }
  const top = Math.min(...[...boxes.values()].map(each => each.y)) - HEIGHT / 2 - EDGE;
  for (const each of boxes.values()) {
    each.y -= top;
  }
  const width = Math.ceil(x - gap + EDGE);
  const height = Math.ceil(Math.max(...[...boxes.values()].map(each => each.y)) + HEIGHT / 2 + EDGE);
  const axioms = lines.filter(each => each.kind === 'axiom').map(each => terms(each.title).map(short).join(' '));
  const svg = s('svg', {
    class: 'graph', width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', tabindex: 0,
    'aria-label': `Explanation. Query: ${short(bare(asked))}. Axioms used: ${axioms.join('; ') || 'none'}. Tags: ${[...boxes.values()].filter(each => each.kind === 'tag').map(each => each.text).join('; ')}.`,
  }, arrowhead(),
  ...lines.map(each => drawnLine(each, boxes)), ...[...boxes.values()].map(drawnBox));
  return { svg, left };
}

/**
 * Says what the drawing of one match shows.
 * @param {Explained} match
 */
export function sentence({ explanation: axioms = [] }) {
  // The node lists the axioms from the term to the tag.
  const clauses = axioms.toReversed().map(terms).filter(each => each.length >= 3).map(([subject, predicate, object]) =>
    `${short(subject)} ${VERBS.get(short(predicate)) ?? short(predicate)} ${short(object)}`);
  return clauses.length > 0 ? `It matches because ${new Intl.ListFormat('en').format(clauses)}.` : 'The instance is registered with this name or tag.';
}

export function arrowhead() {
  return s('defs', null, s('marker', { id: 'arrow', viewBox: '0 0 8 8', refX: 7, refY: 4, markerWidth: 8, markerHeight: 8, orient: 'auto' },
    s('path', { d: 'M0 0.5 8 4 0 7.5z', class: 'arrow' })));
}

/** @param {PlacedText & { kind: string, title?: string }} box */
export function drawnBox(box) {
  return s('g', { class: 'box ' + box.kind }, box.title && s('title', null, box.title),
    s('rect', { x: box.x, y: box.y - HEIGHT / 2, width: box.width, height: HEIGHT, rx: box.kind === 'term' ? HEIGHT / 2 : 5 }),
    s('text', { x: box.x + box.width / 2, y: box.y + 4 }, box.text));
}

/**
 * @param {Line} line
 * @param {Map<string, Box>} boxes
 */
function drawnLine(line, boxes) {
  const from = /** @type {Box} */ (boxes.get(line.from));
  const to = /** @type {Box} */ (boxes.get(line.to));
  const right = from.layer < to.layer;
  const same = from.layer === to.layer;
  const x1 = right || same ? from.x + from.width : from.x;
  const x2 = right ? to.x : to.x + to.width;
  const bend = same ? 40 : Math.max(18, Math.abs(x2 - x1) / 3) * (right ? 1 : -1);
  const middle = same ? Math.max(x1, x2) + 30 : (x1 + x2) / 2;
  return s('g', { class: 'line-' + line.kind }, s('title', null, line.title),
    s('path', { d: `M${x1} ${from.y}C${x1 + bend} ${from.y} ${same ? x2 + bend : x2 - bend} ${to.y} ${x2} ${to.y}`, 'marker-end': line.kind === 'axiom' ? 'url(#arrow)' : null }),
    line.label ? s('text', { x: middle, y: (from.y + to.y) / 2 - 5 }, line.label) : null);
}
