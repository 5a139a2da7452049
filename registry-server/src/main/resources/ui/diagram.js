// SPDX-License-Identifier: Apache-2.0
// Draws a topology: a frame for each node with its router and pipeline, and the shared services beside the frames.

import { s } from './dom.js';
import { arrowhead, drawnBox } from './graph.js';

const LETTER = 7;
const ROW = 40;
const GAP = 48;
const MARGIN = 12;
const TITLE = 26;

/**
 * Groups the pinned services by their number of hops from the entry. Those that it does not reach come last.
 * @param {Topology} topology
 */
function layers({ entry, services }) {
  const left = new Set(Object.keys(services));
  const all = [];
  for (let layer = [entry].filter(name => left.delete(name)); layer.length > 0;) {
    all.push(layer);
    layer = layer.flatMap(name => services[name].calls ?? []).filter(name => left.delete(name));
  }
  return [...all, [...left]].map(layer => layer.filter(name => !services[name].shared)).filter(layer => layer.length > 0);
}

/**
 * Places a column of boxes around a vertical centre.
 * @param {string[]} texts
 * @param {number} x
 * @param {number} centre
 * @returns {PlacedText[]}
 */
function column(texts, x, centre) {
  const width = Math.max(...texts.map(text => text.length)) * LETTER + 24;
  return texts.map((text, i) => ({ x, y: centre + (i - (texts.length - 1) / 2) * ROW, width, text }));
}

/** @param {Topology} topology */
export function diagram(topology) {
  const { entry, services, nodes } = topology;
  const label = (/** @type {string} */ name) => ((services[name].replicas ?? 1) > 1 ? `${name} ×${services[name].replicas}` : name);
  const pinned = layers(topology);
  const sharedNames = Object.keys(services).filter(name => services[name].shared);
  const frameHeight = TITLE + Math.max(1, ...pinned.map(layer => layer.length)) * ROW + MARGIN;
  const height = Math.max(nodes.length * (frameHeight + MARGIN), (sharedNames.length + 1) * ROW) + MARGIN;

  const frames = nodes.map((node, i) => {
    const top = MARGIN + i * (frameHeight + MARGIN);
    const centre = top + (frameHeight + TITLE) / 2;
    const [router] = column(['router'], 2 * MARGIN, centre);
    /** @type {Map<string, PlacedText>} */
    const boxes = new Map();
    let right = router.x + router.width;
    for (const layer of pinned) {
      const placed = column(layer.map(label), right + GAP, centre);
      layer.forEach((name, k) => boxes.set(name, placed[k]));
      right += GAP + placed[0].width;
    }
    const title = [node.hostname, node.provider, node.region, node.zone].filter(Boolean).join(' · ');
    return { top, router, boxes, title, right: Math.max(right, 2 * MARGIN + title.length * LETTER) + MARGIN };
  });
  const right = Math.max(...frames.map(frame => frame.right));
  const beside = column([...sharedNames.map(label), 'registry'], right + GAP, height / 2);
  const shared = new Map(sharedNames.map((name, i) => [name, beside[i]]));
  const width = right + GAP + beside[0].width + GAP;

  const arrows = frames.flatMap(({ router, boxes }, i) => {
    const find = (/** @type {string} */ name) => /** @type {PlacedText} */ (boxes.get(name) ?? shared.get(name));
    const callers = i === 0 ? [...boxes, ...shared] : [...boxes];
    return [arrow(router, find(entry)), ...callers.flatMap(([name, from]) => (services[name].calls ?? []).map(callee => arrow(from, find(callee))))];
  });
  const summary = `Each of the nodes ${nodes.map(node => node.hostname).join(', ')} runs a router and ${pinned.flat().join(', ') || 'nothing else'}. `
    + `Shared: ${[...sharedNames, 'the registry'].join(', ')}.`;
  return s('svg', { class: 'graph', width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', tabindex: 0, 'aria-label': summary },
    arrowhead(),
    frames.map(({ top, title }) => s('g', { class: 'frame' },
      s('rect', { x: MARGIN, y: top, width: right - MARGIN, height: frameHeight, rx: 8 }), s('text', { x: 2 * MARGIN, y: top + 20 }, title))),
    arrows,
    frames.flatMap(({ router, boxes }) => [drawnBox({ ...router, kind: 'asked' }), ...[...boxes.values()].map(box => drawnBox({ ...box, kind: 'term' }))]),
    beside.map((box, i) => drawnBox({ ...box, kind: i < sharedNames.length ? 'tag' : 'asked' })));
}

/**
 * @param {PlacedText} from
 * @param {PlacedText} to
 */
function arrow(from, to) {
  const start = to.x < from.x ? from.x : from.x + from.width;
  const end = to.x > from.x ? to.x : to.x + to.width;
  const bend = GAP * 0.6;
  const out = start + (to.x < from.x ? -bend : bend);
  const into = end + (to.x > from.x ? -bend : bend);
  return s('g', { class: 'line-axiom' }, s('path', { d: `M${start} ${from.y}C${out} ${from.y} ${into} ${to.y} ${end} ${to.y}`, 'marker-end': 'url(#arrow)' }));
}
