// SPDX-License-Identifier: Apache-2.0
// The views in menu order. Only the first one is loaded with the page, so that it appears sooner.

import { Problem, text, token } from './api.js';
import { services } from './services.js';
import { link } from './ui.js';

/** The other views are loaded in the background after this time, so that they still open while the node is down. */
const PRELOAD_MILLIS = 2_000;

/**
 * @param {string} id
 * @param {string} title
 * @param {() => Promise<Record<string, unknown>>} load imports a module that exports the view under its id
 * @returns {View}
 */
function lazy(id, title, load) {
  setTimeout(() => load().catch(() => {}), PRELOAD_MILLIS); // a failure is reported when the view is opened
  return {
    id,
    title,
    async show(root, params, signal) {
      const view = /** @type {Content} */ ((await load())[id]);
      if (!signal.aborted) {
        view.show(root, params, signal);
      }
    },
  };
}

export const MENU = [
  { title: 'Operate', views: [
    services,
    lazy('instances', 'Instances', () => import('./instances.js')),
    lazy('dependencies', 'Dependencies', () => import('./dependencies.js')),
    lazy('changes', 'Changes', () => import('./changes.js')),
  ] },
  { title: 'Discover', views: [
    lazy('select', 'Select', () => import('./select.js')),
    lazy('concepts', 'Concepts', () => import('./concepts.js')),
    lazy('query', 'Query', () => import('./query.js')),
    lazy('ontologies', 'Ontologies', () => import('./ontologies.js')),
  ] },
  { title: 'Administer', views: [
    lazy('cluster', 'Cluster', () => import('./cluster.js')),
    lazy('load', 'Load', () => import('./load.js')),
    lazy('tokens', 'Tokens', () => import('./tokens.js')),
  ] },
];

/** Only users of Docker Swarm need the planner, so the page Cluster links to it instead of the menu. */
export const VIEWS = [...MENU.flatMap(group => group.views), lazy('planner', 'Planner', () => import('./planner.js'))];

/**
 * Returns the query page's address for a bookmark of `#/meaning` or `#/tags`, and null for any other.
 * @param {{ path: string, params: URLSearchParams }} route
 */
export function redirect({ path, params }) {
  const { q = '', mode = '', near = '', subjects = '', exact, contains } = Object.fromEntries(params);
  if (path === 'meaning' || (path === 'tags' && exact === 'true')) {
    return link('query', { all: q, mode, near, subjects });
  }
  return path === 'tags' ? link('query', { [contains === 'true' ? 'search' : 'prefix']: q }) : null;
}

/** The requests that some views cannot do without, and that a team's token is denied. */
const NEEDS = [
  { method: 'HEAD', path: '/metrics', views: ['cluster', 'load'] },
  { method: 'GET', path: '/v1/tokens', views: ['tokens'] },
];

/** Returns the ids of the views that the token cannot use. Without a token there are none, because those views ask for one. */
export async function deniedViews() {
  const denied = await Promise.all((token() ? NEEDS : []).map(({ method, path, views }) =>
    text(method, path, { accept: '*/*' }).then(() => [], error => (error instanceof Problem && error.status === 403 ? views : []))));
  return denied.flat();
}
