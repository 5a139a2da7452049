// SPDX-License-Identifier: Apache-2.0
// What is wrong: services that are down or failing in any readable namespace, callers that find no instance, and nodes that do not respond.

import { Problem, get, namespace, poll } from './api.js';
import { callerName } from './callers.js';
import { h, put, said } from './dom.js';
import { plural } from './labels.js';
import { namespaceOf } from './namespaces.js';
import { lookUp, lossNote, nullIfRejected } from './service.js';
import { link } from './ui.js';

const POLL_MILLIS = 10_000;

/** Each namespace takes a request. */
const NAMESPACES_MAX = 100;
const ITEMS_PER_NAMESPACE_MAX = 10;

/**
 * Returns a section that keeps itself current. It is hidden while nothing is wrong.
 * @param {AbortSignal} signal
 */
export function problems(signal) {
  const list = h('ul', { class: 'plain' });
  const section = h('section', { class: 'problems', 'aria-label': 'Needs attention', hidden: true }, h('h2', null, 'Needs attention'), list);
  let shown = '';
  // The list of services on the same page reports failed requests.
  void poll(signal, POLL_MILLIS, async () => {
    const found = [...await silentNodes(signal), ...await namespaceProblems(signal)];
    // A caller is listed for each interface that it uses, and in each namespace that it falls back to.
    const items = [...new Map(found.map(each => [each.textContent, each])).values()];
    // Replacing equal items would take the focus from their links.
    const texts = items.map(item => item.textContent).join('\n');
    if (texts !== shown) {
      shown = texts;
      section.hidden = items.length === 0;
      put(list, items);
    }
  }, () => {});
  return section;
}

/** @param {AbortSignal} signal */
async function silentNodes(signal) {
  /** @type {Members | null} */
  const found = await get('/v1/members', {}, signal).catch(nullIfRejected);
  return (found?.members ?? []).filter(each => ['SUSPECT', 'DEAD'].includes(each.state))
    .map(each => h('li', null, 'The node ', said(each.id), ' does not respond.'));
}

/** @param {AbortSignal} signal */
async function namespaceProblems(signal) {
  /** @type {Namespaces} */
  const { namespaces } = await get('/v1/namespaces', {}, signal);
  const items = [];
  const used = [];
  let isEmpty = false;
  for (const { name, fallback } of namespaces.slice(0, NAMESPACES_MAX)) {
    try {
      /** @type {Summary | null} */
      const summary = await get('/v1/summary', { ns: name, limit: ITEMS_PER_NAMESPACE_MAX + 1 }, signal).catch(nullIfRejected);
      isEmpty ||= name === namespace() && summary?.total === 0;
      if (summary?.total) {
        used.push(name);
      }
      const troubled = (summary?.services ?? []).filter(each => ['DOWN', 'FAILING'].includes(each.health));
      for (const service of troubled.slice(0, ITEMS_PER_NAMESPACE_MAX)) {
        const found = service.health === 'DOWN' && fallback.length > 0 ? await lookUp(service.name, name, signal).catch(() => []) : [];
        items.push(item(service, name, found.map(namespaceOf).find(each => each !== name)));
      }
      if (troubled.length > ITEMS_PER_NAMESPACE_MAX) {
        items.push(h('li', null, 'More services need attention in ', namespaceLink(name)));
      }
      // A listing of callers asks every node, which is too much to do for each healthy namespace.
      if (name === namespace() || troubled.length > 0) {
        items.push(...await unmetCallers(name, signal));
      }
    } catch (error) {
      if (!(error instanceof Problem) || error.status <= 404) {
        throw error;
      }
      items.push(h('li', null, namespaceLink(name), ' could not be checked: ', said(error.message)));
    }
  }
  if (isEmpty && used.length > 0) {
    items.push(h('li', null, 'This namespace is empty, but these have services: ', used.map(namespaceLink)));
  }
  if (namespaces.length > NAMESPACES_MAX) {
    items.push(h('li', null, `Only the first ${NAMESPACES_MAX} namespaces are checked here.`));
  }
  return items;
}

/**
 * @param {string} ns
 * @param {AbortSignal} signal
 */
async function unmetCallers(ns, signal) {
  /** @type {Callers | null} */
  const found = await get('/v1/callers', { ns, unmet: true, limit: ITEMS_PER_NAMESPACE_MAX }, signal).catch(nullIfRejected);
  const items = (found?.callers ?? []).filter(each => !each.interactive).map(each => h('li', null,
    h('a', { href: link('dependencies', { service: callerName(each, ns) }, ns) }, said(each.caller), ' finds no instance in ', said(each.namespace)),
    '. It asks for ', said(each.query), '.'));
  return found && found.total > found.callers.length ? [...items, h('li', null, 'More callers find no instance in ', namespaceLink(ns))] : items;
}

/** @param {string} name */
function namespaceLink(name) {
  return h('a', { class: 'chip', href: link('services', {}, name) }, said(name));
}

/**
 * @param {Service} service
 * @param {string} ns
 * @param {string} [fallback] the namespace whose instances its callers get instead
 */
function item({ name, health, counts, lost }, ns, fallback) {
  const others = Object.entries({ 'with weight 0': counts.zeroWeight ?? 0, failing: counts.failing, draining: counts.draining, 'out of service': counts.outOfService })
    .filter(([, number]) => number > 0).map(([status, number]) => `, ${number} ${status}`);
  const numbers = `${counts.up - (counts.zeroWeight ?? 0)} of ${plural(counts.instances, 'instance')} can take calls${others.join('')}.`;
  return h('li', null, h('a', { href: link('services', { service: name }, ns) }, said(name), ` is ${health.toLowerCase()} in `, said(ns)),
    '. ', lost ? lossNote(lost) : numbers, fallback && [' Its callers use the fallback namespace ', said(fallback), '.']);
}
