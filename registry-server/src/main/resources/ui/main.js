// SPDX-License-Identifier: Apache-2.0
// The page around the views: which one is shown, how the node is, the search, the keys.

import { connection, get, keepToken, poll, token } from './api.js';
import { duration, h, icon, pill, put, said, update } from './dom.js';
import { offerNamespaces } from './namespaces.js';
import { askToken, go, guardDialogs, isWorking, link, losses, mayLeave, route, signInForm } from './ui.js';
import { MENU, VIEWS, deniedViews, redirect } from './views.js';

const STATUS_MILLIS = 3_000;

/** @param {string} id */
const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {Map<string, HTMLElement>} */
const banners = new Map();
let shown = new AbortController();
let lostAt = '';
let nodeId = '';

/**
 * @param {string} name
 * @param {(Node | string)[] | null} content null takes it away
 */
function banner(name, content) {
  const there = banners.get(name);
  if (!content) {
    there?.remove();
    banners.delete(name);
  } else if (there) {
    put(there, ...content);
  } else {
    const fresh = h('div', { class: 'banner ' + name }, ...content);
    banners.set(name, fresh);
    byId('banners').append(fresh);
  }
}

function showTokenButton() {
  byId('token').hidden = false;
  put(byId('token'), token() ? 'Sign out' : 'Sign in');
}

/** Returns true if drawing another view would lose something. */
function mustStay() {
  return isWorking() || losses().length > 0;
}

/** Returns true if a change of the token must leave the view alone. The dialog of a change needs its view for the result. */
function isInUse() {
  return mustStay() || document.querySelector('dialog[open] .fields') !== null;
}

/** @param {HashChangeEvent} event has no addresses if the same view is asked for again */
async function navigate({ oldURL }) {
  if (mustStay()) {
    // The address has already changed. It names the namespace, so it must go back while the view stays.
    if (oldURL) {
      history.pushState(null, '', new URL(oldURL).hash || '#');
    }
    if (!await mayLeave()) {
      return;
    }
    if (oldURL) {
      history.back();
      return;
    }
  }
  // A dialog that stayed open would act on the namespace of the new address.
  document.querySelectorAll('dialog').forEach(each => each.close());
  show(true);
}

/** @param {boolean} moved whether the user went there, rather than the page being opened */
function show(moved) {
  history.replaceState(null, '', redirect(route()));
  const { path, params } = route();
  const view = VIEWS.find(each => each.id === path) ?? VIEWS[0];
  shown.abort();
  shown = new AbortController();
  document.title = view.title + ' · Tagbahn';
  byId('brand').setAttribute('href', link('services'));
  byId('menu').setAttribute('aria-expanded', 'false');
  showTokenButton();
  for (const each of byId('views').querySelectorAll('a')) {
    each.href = link(each.dataset.view ?? '');
    if (each.dataset.view === view.id) {
      each.setAttribute('aria-current', 'page');
    } else {
      each.removeAttribute('aria-current');
    }
  }
  const root = byId('view');
  const sameView = root.dataset.view === view.id;
  root.dataset.view = view.id;
  put(root, h('h1', null, view.title));
  view.show(root, params, shown.signal);
  if (moved && !sameView) {
    root.focus({ preventScroll: true });
    scrollTo(0, 0);
  } else if (moved && document.activeElement === document.body) {
    root.focus({ preventScroll: true });
  }
}

/** Replaces the view with the sign-in form. A view that must stay offers to sign in beside its error. */
function showSignIn() {
  const root = byId('view');
  if (root.dataset.view === 'sign-in' || isInUse()) {
    return;
  }
  shown.abort();
  root.dataset.view = 'sign-in';
  byId('token').hidden = !token();
  put(root, h('h1', null, 'Sign in'),
    token() ? h('p', { class: 'trouble', role: 'alert' }, 'The token is invalid, expired or revoked.') : h('p', null, 'A token is required.'), signInForm());
  byId('token-text').focus();
}

/** Removes the views that the token cannot use from the menu. */
async function fitMenu() {
  const asked = token();
  const denied = await deniedViews();
  if (asked === token()) {
    byId('views').querySelectorAll('a').forEach(each => each.parentElement?.toggleAttribute('hidden', denied.includes(each.dataset.view ?? '')));
  }
}

async function status() {
  const node = await get('/v1/status');
  connection.dispatchEvent(new CustomEvent('status', { detail: node }));
  // The style sheet hides the controls that need a missing scope. Without a token they stay, and ask for one.
  document.body.dataset.lacks = token() && node.scopes ? ['register', 'ontology'].filter(each => !node.scopes.includes(each)).join(' ') : '';
  nodeId = node.id;
  update(byId('node'), said(nodeId), ' ', pill(node.ready ? 'ready' : 'not ready'),
    h('small', null, ` ${node.version} · up ${duration(node.uptimeMillis)}`));
  banner('unready', node.ready ? null : ['This node is not ready to serve lookups. Wait, or try another node.']);
}

function showUnknownStatus() {
  update(byId('node'), said(nodeId), ' ', pill(lostAt ? 'unreachable' : 'status unknown'));
  banner('unready', null);
}

function keys() {
  const search = /** @type {HTMLInputElement} */ (byId('search-text'));
  document.addEventListener('keydown', event => {
    const at = /** @type {HTMLElement} */ (event.target);
    const writes = at.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(at.tagName);
    if (event.key === '/' && !writes && !event.ctrlKey && !event.metaKey && !event.altKey && !document.querySelector('dialog[open]')) {
      event.preventDefault();
      search.focus();
      search.select();
    } else if (event.key === 'Escape' && at === search) {
      search.value = '';
      byId('view').focus({ preventScroll: true });
    }
  });
  byId('search').addEventListener('submit', event => {
    event.preventDefault();
    go(link('services', { search: search.value.trim() }));
    search.value = '';
    byId('view').focus({ preventScroll: true });
  });
  // The address holds the view: a link to the content would take it away.
  document.querySelector('.skip')?.addEventListener('click', event => {
    event.preventDefault();
    byId('view').focus();
  });
  byId('token').addEventListener('click', async () => (token() ? await mayLeave() && keepToken('') : askToken()));
  byId('menu').addEventListener('click', () => byId('menu').setAttribute('aria-expanded', String(byId('menu').ariaExpanded !== 'true')));
}

function connected() {
  connection.addEventListener('lost', () => {
    lostAt ||= new Date().toLocaleTimeString();
    document.body.classList.add('lost');
    showUnknownStatus();
    banner('gone', [`No connection to the node since ${lostAt}. The data shown may be stale. Reconnecting…`]);
  });
  connection.addEventListener('back', () => {
    lostAt = '';
    document.body.classList.remove('lost');
    banner('gone', null);
  });
  connection.addEventListener('denied', showSignIn);
  connection.addEventListener('token', () => (isInUse() ? showTokenButton() : show(false)));
  connection.addEventListener('token', fitMenu);
  connection.addEventListener('token', () => status().catch(() => {})); // the next poll reports a failure
}

for (const group of MENU) {
  byId('views').append(h('div', null, h('small', { 'aria-hidden': 'true' }, group.title), h('ul', { class: 'plain', 'aria-label': group.title },
    group.views.map(each => h('li', null, h('a', { 'data-view': each.id }, icon(each.id), each.title))))));
}
keys();
guardDialogs();
connected();
addEventListener('hashchange', navigate);
addEventListener('beforeunload', event => mustStay() && event.preventDefault());
offerNamespaces(/** @type {HTMLSelectElement} */ (byId('namespace')));
addEventListener('unhandledrejection', event => {
  // Leaving a view aborts the requests that it still has in flight.
  if (event.reason?.name === 'AbortError') {
    event.preventDefault();
    return;
  }
  banner('failed', ['Unexpected console error: ' + event.reason + '. Reload the page.']);
});
show(false);
void fitMenu();
void poll(new AbortController().signal, STATUS_MILLIS, status, problem => problem && showUnknownStatus());
