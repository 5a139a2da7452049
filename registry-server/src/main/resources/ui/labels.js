// SPDX-License-Identifier: Apache-2.0
// Plain words for the API's values.

import { count, h, said } from './dom.js';

const WEIGHT_DEFAULT = 100;

/** The metadata keys that the registry adds for its other APIs and for imports. */
const RESERVED_KEY = /^(consul|eureka|tagbahn)\./;

const RELATIONS = new Map([['EXACT', 'same'], ['SPECIALISES', 'narrower'], ['GENERALISES', 'broader'], ['OVERLAP', 'overlapping']]);

/** @param {string} degree how a tag relates to the term of a query */
export function relation(degree) {
  return h('span', { class: 'pill ' + degree.toLowerCase(), title: degree.toLowerCase() }, RELATIONS.get(degree) ?? degree.toLowerCase());
}

/**
 * @param {number} number
 * @param {string} noun with a regular plural
 */
export function plural(number, noun) {
  return `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
}

/**
 * Returns the one name that every page uses for an instance's state.
 * @param {Registration} instance
 */
export function state({ health, status }) {
  return health === 'FAILING' && status === 'OUT_OF_SERVICE' ? 'FAILING' : status;
}

/**
 * Returns the status that an instance or an operator has set, which a failing check hides in `status`.
 * @param {Registration} instance
 */
export function declaredStatus({ ownStatus, operatorStatus }) {
  return ['OUT_OF_SERVICE', 'DRAINING'].find(each => each === ownStatus || each === operatorStatus) ?? 'UP';
}

/**
 * Joins the node's messages, which may be clauses or sentences.
 * @param {string[]} messages
 */
export function sentences(messages) {
  return messages.map(text => text.replace(/^(?:the|an?|no|this)\b/, word => word[0].toUpperCase() + word.slice(1)).replace(/(?<![.?])$/, '.')).join(' ');
}

/** @param {string} status */
export function statusText(status) {
  return status.toLowerCase().replaceAll(/[_-]/g, ' ');
}

/**
 * Describes the status override. Returns an empty text if there is none.
 * @param {Registration} instance
 */
export function overrideText({ operatorStatus, operatorChangedBy, operatorReason }) {
  return operatorStatus ? `${statusText(operatorStatus)}, set by ${operatorChangedBy ?? 'an operator'}${operatorReason ? ': ' + operatorReason : ''}` : '';
}

/**
 * Describes the weight that applies and, if it is an operator's, the instance's own.
 * @param {Registration} instance
 */
export function weightText({ weight, weightOverride }) {
  if (!weightOverride) {
    return String(weight);
  }
  const { ownWeight, reason, changedBy } = weightOverride;
  return `${weight}, set by ${changedBy ?? 'an operator'}${reason ? ': ' + reason : ''}; the instance's own weight is ${ownWeight}`;
}

/** @param {Instance} instance */
export function checkText({ check }) {
  if (!check) {
    return 'none';
  }
  const target = [check.kind === 'GRPC' ? 'gRPC' : check.kind, check.path, check.grpcService, check.portName && 'on port ' + check.portName, check.tls && 'over TLS'];
  return `${target.filter(Boolean).join(' ')} every ${(check.intervalMillis ?? 10_000) / 1000} s`;
}

/** @param {Instance} instance */
export function hostPort({ host, port }) {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * Sorts metadata by key, with the application's own entries first.
 * @param {Record<string, string>} metadata
 */
export function metadataEntries(metadata) {
  const entries = Object.entries(metadata).sort();
  return [...entries.filter(([key]) => !RESERVED_KEY.test(key)), ...entries.filter(([key]) => RESERVED_KEY.test(key))];
}

/** @param {Pick<Registration, 'weight' | 'weightOverride'>} instance */
function weightNote({ weight, weightOverride }) {
  return (weight !== WEIGHT_DEFAULT || weightOverride !== undefined) && h('small', { class: 'whole' },
    weight === 0 ? h('strong', null, 'weight 0: gets no calls') : `weight ${weight}`,
    weightOverride && h('span', { class: 'whole' }, 'operator override', weightOverride.reason && [': ', said(weightOverride.reason)]));
}

/**
 * The columns that say where an instance is, with its weight unless that is the default.
 * @type {Column<Instance>[]}
 */
export const PLACE_COLUMNS = [
  { head: 'Address', cell: each => [said(hostPort(each), 'code'), weightNote(each)], sort: hostPort },
  { head: 'Zone', cell: each => said(each.locality?.zone ?? '–'), sort: each => each.locality?.zone ?? '' },
];
