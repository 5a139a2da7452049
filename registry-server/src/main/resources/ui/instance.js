// SPDX-License-Identifier: Apache-2.0
// One instance: all that is known of it, and the operator's word on it.

import { poll, token } from './api.js';
import { confirm } from './confirm.js';
import { bar, definitions, duration, field, h, pill, put, said, update } from './dom.js';
import { button, input } from './forms.js';
import { checkText, hostPort, metadataEntries, overrideText, state, statusText, weightText } from './labels.js';
import { InstanceChange, read } from './operate.js';
import { Trouble, dialog, link } from './ui.js';
import { weightForm } from './weight.js';

/**
 * @typedef {{ id: string, service: string, host: string, port: number, namedPorts?: Record<string, number>,
 *   locality?: { node?: string, zone?: string, region?: string }, weight: number, metadata?: Record<string, string>, status: string,
 *   namespace?: string, check?: { kind: string, path?: string, grpcService?: string, portName?: string, tls?: boolean, intervalMillis?: number } }} Instance
 * @typedef {Instance & { ownStatus: string, operatorStatus?: string, operatorReason?: string, tags: string[], generation: number,
 *   leaseMillis: number, leaseLeftMillis: number, persistent?: boolean, health?: string, healthReason?: string,
 *   operatorChangedBy?: string, operatorChangedAtMillis?: number, failingSinceMillis?: number, actions?: string[],
 *   description?: string, otherTags?: string[], revision?: string,
 *   weightOverride?: { ownWeight: number, reason?: string, changedBy?: string } }} Registration
 */

const AGAIN_MILLIS = 3_000;
const PAGE = 100;

/** @type {Record<string, { verb: string, effect: string }>} */
export const OVERRIDES = {
  draining: { verb: 'Drain', effect: 'Lookups stop returning the instance. Calls in progress can finish.' },
  'out-of-service': { verb: 'Take out of service', effect: 'Lookups stop returning the instance.' },
  up: { verb: 'Resume', effect: 'Clears the override. Lookups return the instance again if its own status is up and it is healthy.' },
};

/**
 * Says whether to offer an action. Without a token all are offered, and ask for one.
 * @param {Registration} instance
 * @param {'setStatus' | 'deregister'} action
 */
export function allows(instance, action) {
  return !token() || (instance.actions?.includes(action) ?? true);
}

/**
 * Shows it in a dialog.
 * @param {string} id
 * @param {AbortSignal} signal closes it
 * @param {() => unknown} [changed]
 */
export async function details(id, signal, changed) {
  const trouble = new Trouble();
  const facts = h('dl', { class: 'facts' }, h('dt', { class: 'loading' }, 'Loading…'));
  const metadata = h('div');
  const description = h('div');
  const tags = h('div');
  const closed = new AbortController();
  let most = PAGE;
  let shownTags = '';
  const show = async () => {
    const found = await read(id, closed.signal);
    operate.show(found, allows(found, 'setStatus'));
    weigh.show(found, allows(found, 'setStatus'));
    update(facts, ...told(found));
    update(metadata, ...entries(found.metadata ?? {}));
    const mark = JSON.stringify([found.tags, most]);
    if (mark !== shownTags) {
      shownTags = mark;
      const listed = found.otherTags ?? found.tags;
      put(description, ...(found.description ? [h('h3', null, 'Description'), h('pre', { tabindex: 0 }, found.description)] : []));
      put(tags, h('h3', null, `${found.description ? 'Other tags' : 'Tags'} (${listed.length})`), h('ul', { class: 'plain' },
        listed.slice(0, most).map(each => h('li', null, h('a', { href: link('query', { all: each }), title: each }, said(each, 'code'))))),
      listed.length > most && button('More', () => {
        most += PAGE;
        void show();
      }, { class: 'more' }));
    }
  };
  const refresh = async () => {
    await show();
    await changed?.();
  };
  const operate = statusForm(refresh);
  const weigh = weightForm(refresh);
  const open = dialog(id, [trouble.element, facts, operate.element, weigh.element, metadata, description, tags], 'details');
  open.addEventListener('close', () => closed.abort());
  signal.addEventListener('abort', () => open.close());
  await poll(closed.signal, AGAIN_MILLIS, show, problem => trouble.show(problem));
}

/** @param {Registration} found */
function told(found) {
  const left = Math.max(0, found.leaseLeftMillis);
  const place = ['node', 'zone', 'region'].map(each => [each, found.locality?.[/** @type {'node' | 'zone' | 'region'} */ (each)]])
    .filter(each => each[1]).map(each => each.join(' ')).join(', ');
  const facts = [
    ['Service', [h('a', { href: link('services', { service: found.service }) }, said(found.service))]],
    ['Status', [pill(state(found)), found.operatorStatus
      ? h('span', null, ` operator override is ${found.operatorStatus.toLowerCase().replaceAll('_', ' ')}`, found.operatorReason ? [': ', said(found.operatorReason)] : null,
        `; the instance reports ${found.ownStatus.toLowerCase().replaceAll('_', ' ')}`)
      : found.status !== found.ownStatus ? ' because its health check does not pass' : ' reported by the instance']],
    ['Health', found.health ? [pill(found.health), ' ', said(found.healthReason ?? '')] : [said(found.healthReason ?? 'not checked')]],
    ['Check', [said(checkText(found))]],
    ['Address', [said(hostPort(found), 'code')]],
    ['Lease', [found.persistent ? 'none: persistent until it is deregistered' : h('span', { class: 'share' }, bar(left / Math.max(1, found.leaseMillis), 'lease remaining'), `${duration(left)} of ${duration(found.leaseMillis)} left`)]],
    ['Locality', [said(place || 'not set')]],
    ['Weight', [said(weightText(found))]],
    ['Generation', [String(found.generation)]],
  ];
  if (found.failingSinceMillis) {
    facts.splice(3, 0, ['Failing since', [new Date(found.failingSinceMillis).toLocaleString()]]);
  }
  if (found.operatorChangedAtMillis) {
    facts.splice(2, 0, ['Override set', [new Date(found.operatorChangedAtMillis).toLocaleString(),
      said(found.operatorChangedBy ? ' by ' + found.operatorChangedBy : '')]]);
  }
  const ports = Object.entries(found.namedPorts ?? {});
  if (ports.length > 0) {
    facts.push(['Ports', [said(ports.map(each => each.join(' ')).join(', '))]]);
  }
  return definitions(facts);
}

/** @param {Record<string, string>} metadata */
function entries(metadata) {
  const all = metadataEntries(metadata);
  return [h('h3', null, `Metadata (${all.length})`),
    h('dl', { class: 'facts' }, definitions(all.map(pair => pair.map(each => said(each)))))];
}

/**
 * Creates the buttons that override a status. They are hidden until `show` is called.
 * @param {() => Promise<void>} changed
 */
function statusForm(changed) {
  /** @type {Registration} */
  let current;
  const buttons = Object.fromEntries(Object.entries(OVERRIDES).map(([status, { verb }]) =>
    [status, button(verb + '…', () => override(current, status, changed))]));
  const element = h('fieldset', { class: 'operate', hidden: true }, h('legend', null, 'Status override'), h('div', { class: 'buttons' }, Object.values(buttons)));
  const show = (/** @type {Registration} */ instance, /** @type {boolean} */ allowed) => {
    current = instance;
    element.hidden = !allowed;
    buttons.up.disabled = !instance.operatorStatus;
  };
  return { element, show };
}

/**
 * Says what an override has done. The instance's own status and its health check can be stricter.
 * @param {Registration} before
 * @param {string} status a key of OVERRIDES
 */
function outcome({ id, operatorStatus, ownStatus, health }, status) {
  const strictness = (/** @type {string} */ each) => ['up', 'draining', 'out of service'].indexOf(statusText(each));
  const stays = strictness(ownStatus) > strictness(status) ? `It reports itself as ${statusText(ownStatus)}, and stays so.`
    : health === 'FAILING' && status !== 'out-of-service' && 'It stays out of service while its health check fails.';
  if (status === 'up') {
    return `${operatorStatus ? `Cleared the override of ${id}.` : `${id} had no override.`} ${stays || ''}`.trim();
  }
  return stays ? `Set the override of ${id} to ${statusText(status)}. ${stays}` : `${id} is ${statusText(status)}.`;
}

/**
 * Asks for confirmation and a reason, then overrides an instance's status.
 * @param {Registration} instance as the page has shown it
 * @param {string} status a key of OVERRIDES
 * @param {() => unknown} changed
 */
export function override(instance, status, changed) {
  const reason = input('', { id: 'reason', name: 'reason', maxlength: 200 });
  const { verb, effect } = OVERRIDES[status];
  const change = new InstanceChange(instance, { method: 'PUT', below: '/status', verb, report: before => outcome(before, status) });
  const replaced = h('p', { class: 'warnings' }, instance.operatorStatus && [`This ${status === 'up' ? 'ends' : 'replaces'} the override: `, said(overrideText(instance))]);
  confirm({
    title: verb + '?',
    text: [said(instance.id), ': ' + effect],
    fields: status === 'up' ? [replaced] : [replaced, change.warning, field('Reason', reason, 'Visible to anyone who can view the instance.')],
    button: verb,
    danger: status !== 'up',
    act: () => change.send({ status, reason: reason.value.trim() || undefined }),
    changed,
  });
  if (status !== 'up') {
    void change.preview({ status });
  }
}
