// SPDX-License-Identifier: Apache-2.0
// The namespace selector, and the note on results from a fallback namespace.

import { DEFAULT_NAMESPACE, connection, get, namespace, poll } from './api.js';
import { h, put, said } from './dom.js';
import { restartable } from './forms.js';
import { go, link, route } from './ui.js';

const POLL_MILLIS = 15_000;

/**
 * Keeps the selector filled with the namespaces that the token may use. It is hidden while there is only `default`.
 * @param {HTMLSelectElement} selector
 */
export function offerNamespaces(selector) {
  /** @type {string[]} */
  let usable = [];
  const draw = () => {
    const names = [...new Set([...usable, namespace()])];
    if (names.join() !== [...selector.options].map(option => option.value).join()) {
      put(selector, names.map(name => h('option', { value: name }, name)));
    }
    selector.value = namespace();
    selector.parentElement?.toggleAttribute('hidden', names.join() === DEFAULT_NAMESPACE);
  };
  const reload = restartable(new AbortController().signal, signal => poll(signal, POLL_MILLIS, async () => {
    /** @type {Namespaces} */
    const found = await get('/v1/namespaces', {}, signal);
    usable = found.namespaces.map(each => each.name);
    if (!route().params.has('ns') && usable.length > 0 && !usable.includes(DEFAULT_NAMESPACE)) {
      location.replace(currentPageIn(usable[0]));
    }
    draw();
  }, () => {}));
  selector.addEventListener('change', () => go(currentPageIn(selector.value)));
  addEventListener('hashchange', draw);
  connection.addEventListener('token', () => {
    usable = [];
    draw();
    reload();
  });
  draw();
  reload();
}

/** @param {string} name of a namespace */
function currentPageIn(name) {
  const { path, params } = route();
  // In another namespace, the same id is another instance.
  params.delete('instance');
  return link(path || 'services', [...params], name);
}

/** @param {InNamespace} instance */
export function namespaceOf(instance) {
  return instance.namespace ?? DEFAULT_NAMESPACE;
}

/**
 * Says that a lookup's result comes from a fallback namespace. Returns nothing if it does not.
 * @param {InNamespace[]} instances
 */
export function fallbackNote(instances) {
  const source = instances.map(namespaceOf).find(name => name !== namespace());
  return source !== undefined && h('span', { class: 'fallback' }, 'No instance is available in ', said(namespace()),
    ', so lookups return those of the fallback namespace ', h('strong', null, said(source)), '.');
}
