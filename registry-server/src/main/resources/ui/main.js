// SPDX-License-Identifier: Apache-2.0
// The page around the views: which one is shown, how the node is, the search, the keys.

import { connection, get, poll, token } from './api.js';
import { duration, h, icon, pill, put, said } from './dom.js';
import { askToken, go, link } from './ui.js';
import { VIEWS } from './views.js';

const STATUS_MILLIS = 3_000;

/** @param {string} id */
const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {Map<string, HTMLElement>} */
const banners = new Map();
let shown = new AbortController();
let lostAt = '';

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

/** @param {boolean} moved whether the user went there, rather than the page being opened */
function show(moved) {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?', 2);
  const view = VIEWS.find(each => each.id === path) ?? VIEWS[0];
  shown.abort();
  shown = new AbortController();
  document.title = view.title + ' · Tagbahn';
  for (const each of byId('views').querySelectorAll('a')) {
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
  view.show(root, new URLSearchParams(query ?? ''), shown.signal);
  if (moved && !sameView) {
    root.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
}

async function status() {
  const node = await get('/v1/status');
  put(byId('node'), said(node.id), ' ', pill(node.ready ? 'ready' : 'not ready'),
    h('small', null, ` ${node.version} · up ${duration(node.uptimeMillis)}`));
  banner('unready', node.ready ? null : ['This node is not ready to serve lookups. Wait, or try another node.']);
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
  byId('token').addEventListener('click', () => askToken());
}

function connected() {
  connection.addEventListener('lost', () => {
    lostAt ||= new Date().toLocaleTimeString();
    document.body.classList.add('lost');
    banner('gone', [`No connection to the node since ${lostAt}. The data shown may be stale. Reconnecting…`]);
  });
  connection.addEventListener('back', () => {
    lostAt = '';
    document.body.classList.remove('lost');
    banner('gone', null);
  });
  connection.addEventListener('denied', () => {
    banner('refused', [token() ? 'The token is invalid. ' : 'A token is required. ',
      h('button', { type: 'button', click: () => askToken() }, 'Token…')]);
  });
  connection.addEventListener('token', () => {
    banner('refused', null);
    byId('token').classList.toggle('kept', token() !== '');
    show(false);
  });
}

for (const each of VIEWS) {
  byId('views').append(h('li', null, h('a', { href: link(each.id), 'data-view': each.id }, icon(each.id), each.title)));
}
byId('token').classList.toggle('kept', token() !== '');
keys();
connected();
addEventListener('hashchange', () => show(true));
addEventListener('unhandledrejection', event => {
  // Leaving a view aborts the requests that it still has in flight.
  if (event.reason?.name === 'AbortError') {
    event.preventDefault();
    return;
  }
  banner('failed', ['Unexpected console error: ' + event.reason + '. Reload the page.']);
});
show(false);
void poll(new AbortController().signal, STATUS_MILLIS, status, () => {});
