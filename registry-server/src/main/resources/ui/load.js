// SPDX-License-Identifier: Apache-2.0
// How busy the node is, and what it turns away.

import { connection, get, poll } from './api.js';
import { Table, count, definitions, h, pill, put, s, update } from './dom.js';
import { read } from './figures.js';
import { Trouble } from './ui.js';

const FIGURES_MILLIS = 3_000;
const KEPT = 60;

/** @typedef {import('./figures.js').Figures} Figures */

/**
 * What is shown as a line: a rate, of something that only grows, or a state.
 * @type {{ name: string, unit: string, rate?: boolean, warns?: boolean, of: (figures: Figures) => number }[]}
 */
const LINES = [
  { name: 'Calls served', unit: '/s', rate: true, of: f => f.value('tagbahn_calls_total') },
  { name: 'Calls in flight', unit: '', of: f => f.value('tagbahn_calls_in_flight') },
  { name: 'Calls shed', unit: '/s', rate: true, warns: true, of: f => f.value('tagbahn_signals_total') },
  { name: 'Access denied', unit: '/s', rate: true, warns: true, of: f => f.value('tagbahn_denials_total') },
  { name: 'HTTP requests', unit: '/s', rate: true, of: f => f.value('tagbahn_http_requests_total') },
  { name: 'Leases expired', unit: '/s', rate: true, warns: true, of: f => f.value('tagbahn_leases_expired_total') },
  { name: 'Writes queued', unit: '', of: f => f.value('tagbahn_writes_waiting') },
  { name: 'Semantic queries', unit: '/s', rate: true, of: f => f.value('tagbahn_inference_questions_total') },
];

/** @type {Record<string, string>} */
const DECISIONS = {
  admitted: 'admitted',
  shed: 'shed: over capacity',
  late: 'shed: queued too long',
  crowded: 'shed: concurrency limit reached',
  over_quota: 'rejected: caller over quota',
  expired: 'dropped: deadline exceeded',
};

/** @type {import('./ui.js').Content} */
export const load = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const verdict = h('p', { class: 'verdict', 'aria-live': 'polite' }, 'Loading…');
    const cards = LINES.map(each => ({ line: each, value: h('strong', null, '–'), chart: h('div') }));
    const doors = new Table('Admission decisions', [
      { head: 'Decision', cell: (/** @type {Door} */ each) => DECISIONS[each.decision] ?? each.decision },
      { head: 'Per second', cell: each => rate(each.perSecond) },
      { head: 'Since startup', cell: each => count(each.total) },
    ], each => each.decision, 'No metrics are available.');
    const facts = h('dl', { class: 'facts' });
    /** @type {Figures[]} */
    const kept = [];
    root.append(trouble.element, verdict,
      h('div', { class: 'cards' }, cards.map(each => h('div', { class: 'card' }, h('span', null, each.line.name), each.value, each.chart))),
      h('section', null, h('h2', null, 'Admission control'), doors.element), h('section', null, h('h2', null, 'Node'), facts));
    /** @type {any} the page's header keeps it up to date */
    let status;
    connection.addEventListener('status', event => { status = /** @type {CustomEvent} */ (event).detail; }, { signal });
    void poll(signal, FIGURES_MILLIS, async () => {
      const figures = await read(signal);
      status ??= await get('/v1/status', {}, signal);
      if (!figures) {
        update(verdict, 'Cannot read this node’s metrics. They are disabled or require a token.');
        doors.show([]);
        return;
      }
      kept.push(figures);
      kept.splice(0, kept.length - KEPT);
      const before = kept[kept.length - 2];
      update(verdict, ...judged(figures, before));
      for (const { line, value, chart } of cards) {
        const points = values(line, kept);
        const last = points[points.length - 1];
        put(value, last === undefined ? '–' : rate(last) + line.unit);
        value.className = line.warns && last ? 'warns' : '';
        put(chart, spark(points));
      }
      doors.show(byDecision(figures, before));
      update(facts, definitions([
        ['Connections', [...figures.by('tagbahn_connections', 'port')].map(([port, n]) => `${count(n)} on the ${port} port`).join(', ') + `, ${count(figures.value('tagbahn_http_connections'))} on the HTTP port`],
        ['Concurrency limits', [...figures.by('tagbahn_admission_waiting_limit', 'calls')].map(([calls, n]) => `${count(n)} ${calls}`).join(', ')],
        ['Watches', `${count(figures.value('tagbahn_watch_readers'))} watchers of ${count(figures.value('tagbahn_watch_questions'))} queries, ${count(figures.value('tagbahn_http_streams'))} HTTP streams`],
        ['Ontologies', `${count(figures.value('tagbahn_ontologies'))}, compiled in ${(figures.value('tagbahn_inference_compile_seconds') * 1000).toFixed(1)} ms`],
        ['Anti-entropy', [...figures.by('tagbahn_repair_rounds_total', 'outcome')].map(([outcome, n]) => `${count(n)} rounds ${outcome}`).join(', ')],
        ['On this node', `${status.tags < 0 ? 'unknown' : `${count(status.tags)} entries, ${count(status.instances)} instances`}; replication factor ${status.replicas}`],
      ]));
    }, problem => {
      trouble.show(problem);
      verdict.hidden = problem !== null;
    });
  },
};

/** @typedef {{ decision: string, total: number, perSecond: number }} Door */

/** @param {number} number */
function rate(number) {
  return number >= 100 || Number.isInteger(number) ? count(Math.round(number)) : number.toFixed(1);
}

/**
 * @param {{ rate?: boolean, of: (figures: Figures) => number }} line
 * @param {Figures[]} kept
 */
function values(line, kept) {
  if (!line.rate) {
    return kept.map(line.of);
  }
  return kept.slice(1).map((each, i) => perSecond(line.of(each) - line.of(kept[i]), each, kept[i]));
}

/**
 * @param {number} more
 * @param {Figures} now
 * @param {Figures} before
 */
function perSecond(more, now, before) {
  // Counts begin anew where the node has started again.
  return Math.max(0, more) * 1000 / Math.max(1, now.atMillis - before.atMillis);
}

/**
 * @param {Figures} now
 * @param {Figures | undefined} before
 * @returns {Door[]}
 */
function byDecision(now, before) {
  const earlier = before?.by('tagbahn_admission_total', 'decision');
  return [...now.by('tagbahn_admission_total', 'decision')].map(([decision, total]) => ({
    decision,
    total,
    perSecond: before && earlier ? perSecond(total - (earlier.get(decision) ?? 0), now, before) : 0,
  })).sort((one, other) => Object.keys(DECISIONS).indexOf(one.decision) - Object.keys(DECISIONS).indexOf(other.decision));
}

/**
 * @param {Figures} now
 * @param {Figures | undefined} before
 * @returns {(Node | string)[]}
 */
function judged(now, before) {
  const away = before ? now.value('tagbahn_signals_total') - before.value('tagbahn_signals_total') : 0;
  if (now.value('tagbahn_ready') === 0) {
    return [pill('not ready'), ' The node is not serving lookups yet.'];
  }
  if (now.value('tagbahn_leases_held') > 0) {
    return [pill('self-preservation'), ' Lease expiry is paused because many leases lapsed at once or a node was overloaded.'];
  }
  if (before && away > 0) {
    const signals = [...now.by('tagbahn_signals_total', 'signal')].map(([signal, n]) => [signal, n - (before.by('tagbahn_signals_total', 'signal').get(signal) ?? 0)])
      .filter(each => Number(each[1]) > 0).map(each => `${each[1]} ${String(each[0]).replaceAll('_', ' ')}`).join(', ');
    return [pill('overloaded'), ` The node is shedding load: ${signals} since the last refresh.`];
  }
  return [pill('healthy'), ' The node is serving all calls.'];
}

/** @param {number[]} points */
function spark(points) {
  const most = Math.max(1, ...points);
  const step = 120 / (KEPT - 1);
  const path = points.map((each, i) => `${((KEPT - points.length + i) * step).toFixed(1)} ${(27 - 25 * each / most).toFixed(1)}`).join('L');
  return s('svg', { class: 'spark', viewBox: '0 0 120 28', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    points.length > 1 ? s('path', { d: 'M' + path }) : null);
}
