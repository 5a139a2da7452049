// SPDX-License-Identifier: Apache-2.0
// What is wrong: services that are down or failing in any readable namespace, and nodes that do not respond.

import { Problem, get, namespace, poll } from './api.js';
import { h, put, said } from './dom.js';
import { plural } from './labels.js';
import { lossNote, nullIfRejected } from './service.js';
import { link } from './ui.js';

const POLL_MILLIS = 10_000;

/** Each namespace takes a request. */
const NAMESPACES_MAX = 100;
const SERVICES_PER_NAMESPACE_MAX = 10;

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
    const items = [...await silentNodes(signal), ...await troubledServices(signal)];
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
async function troubledServices(signal) {
  /** @type {Namespaces} */
  const { namespaces } = await get('/v1/namespaces', {}, signal);
  const items = [];
  const used = [];
  let isEmpty = false;
  for (const { name } of namespaces.slice(0, NAMESPACES_MAX)) {
    /** @type {Summary | null} */
    const summary = await get('/v1/summary', { ns: name, limit: SERVICES_PER_NAMESPACE_MAX + 1 }, signal).catch(error => {
      if (error instanceof Problem && error.status > 404) {
        items.push(h('li', null, namespaceLink(name), ' could not be checked: ', said(error.message)));
        return null;
      }
      return nullIfRejected(error);
    });
    isEmpty ||= name === namespace() && summary?.total === 0;
    if (summary?.total) {
      used.push(name);
    }
    items.push(...(summary?.services ?? []).filter(each => ['DOWN', 'FAILING'].includes(each.health))
      .map((each, i) => (i < SERVICES_PER_NAMESPACE_MAX ? item(each, name) : h('li', null, 'More services need attention in ', namespaceLink(name)))));
  }
  if (isEmpty && used.length > 0) {
    items.push(h('li', null, 'This namespace is empty, but these have services: ', used.map(namespaceLink)));
  }
  if (namespaces.length > NAMESPACES_MAX) {
    items.push(h('li', null, `Only the first ${NAMESPACES_MAX} namespaces are checked here.`));
  }
  return items;
}

/** @param {string} name */
function namespaceLink(name) {
  return h('a', { class: 'chip', href: link('services', {}, name) }, said(name));
}

/**
 * @param {Service} service
 * @param {string} ns
 */
function item({ name, health, counts, lost }, ns) {
  const others = Object.entries({ 'with weight 0': counts.zeroWeight ?? 0, failing: counts.failing, draining: counts.draining, 'out of service': counts.outOfService })
    .filter(([, number]) => number > 0).map(([status, number]) => `, ${number} ${status}`);
  const numbers = `${counts.up} of ${plural(counts.instances, 'instance')} up${others.join('')}.`;
  return h('li', null, h('a', { href: link('services', { service: name }, ns) }, said(name), ` is ${health.toLowerCase()} in `, said(ns)),
    '. ', lost ? lossNote(lost) : numbers);
}
