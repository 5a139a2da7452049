// SPDX-License-Identifier: Apache-2.0
// Changes as they come.

import { Problem, follow, get, poll } from './api.js';
import { count, field, h, pill, put, said, select } from './dom.js';
import { button, form, input } from './forms.js';
import { declaredStatus, state as stateOf } from './labels.js';
import { fallbackNote } from './namespaces.js';
import { path } from './operate.js';
import { nullIfRejected } from './service.js';
import { loadLabels, providerOf, resolve, short, terms } from './terms.js';
import { Trouble, go, link } from './ui.js';

/** @typedef {{ tag: string, instances: { id: string, namespace?: string }[] }} Found */

const LINES_MAX = 500;
const STATUS_MILLIS = 3_000;

/** The most instances of each status that are compared. */
const COMPARED_MAX = 1_000;

/** Each instance that seems to be up again takes a request, so any further ones wait for the next round. */
const CHECKED_MAX = 20;

/** @type {import('./ui.js').Content} */
export const changes = {
  show(root, params, signal) {
    const what = params.get('what') ?? 'all';
    const q = params.get('q') ?? '';
    const trouble = new Trouble();
    const state = h('p', { class: 'note', 'aria-live': 'polite' }, 'Connecting…');
    const log = h('ol', { class: 'log', 'aria-label': 'Changes, newest first', role: 'log', 'aria-live': 'off', tabindex: 0 });
    root.append(chooser(what, q, params.get('mode') ?? 'specialise'), trouble.element, state, log);

    let paused = false;
    /** @type {HTMLElement[]} the lines that wait for the end of a pause, oldest first */
    const held = [];
    const flush = () => {
      log.prepend(...held.splice(0).reverse());
      if (log.childElementCount > LINES_MAX) {
        [...log.children].slice(LINES_MAX).forEach(each => each.remove());
        log.append(h('li', { class: 'note' }, `Only the last ${LINES_MAX} changes are kept.`));
      }
    };
    const add = (/** @type {string} */ sign, /** @type {(Node | string)[]} */ ...content) => {
      held.push(h('li', null, h('time', null, new Date().toLocaleTimeString()), pill(sign), h('span', null, ...content)));
      held.splice(0, held.length - LINES_MAX - 1);
      if (!paused) {
        flush();
      }
    };
    const pauseButton = button('Pause', () => {
      paused = !paused;
      pauseButton.setAttribute('aria-pressed', String(paused));
      flush();
    }, { 'aria-pressed': 'false' });
    log.before(h('div', { class: 'buttons' }, pauseButton, button('Clear', () => put(log), { class: 'quiet' })));

    let isConnected = false;
    const told = (/** @type {Problem | null} */ problem) => {
      if (what === 'all' && problem?.status === 403) {
        // A token with limits may not list all entries, but it may watch its own.
        location.replace(link('changes', { what: 'tag' }));
        return;
      }
      trouble.show(problem);
      if (problem) {
        put(state, 'Not connected.');
      }
      if (problem && isConnected) {
        add('gap', 'The connection was lost. Changes until it is back may be missing, or be listed late.');
      }
      isConnected = !problem;
    };
    if (what === 'all') {
      void follow('/v1/catalog', {}, signal, catalogue(state, add, signal), told);
      const gap = h('p', { class: 'warnings' });
      state.after(gap);
      void poll(signal, STATUS_MILLIS, statuses(add, signal), problem => put(gap, problem ? 'Changes of status may be missing: ' + problem.message : null));
    } else if (q) {
      const watch = async () => {
        // A plain word may be a tag that nobody has registered yet, even if a statement has a term of that name.
        const [full] = what === 'tag' && !/[:\s<]/.test(q) ? [q] : await resolve([q], 'query', signal);
        const isPattern = terms(full).length === 3 && (what !== 'tag' || terms(full).includes('*'));
        const kind = isPattern ? 'statement' : what === 'tag' ? 'tag' : 'concept';
        await follow('/v1/watch', { [kind]: full, mode: kind !== 'tag' && (params.get('mode') ?? 'specialise') }, signal, answers(state, add, signal), told);
        ended.abort();
      };
      const ended = new AbortController();
      // The watch lasts until it is refused, so only a failed resolution is repeated.
      void poll(AbortSignal.any([signal, ended.signal]), STATUS_MILLIS, watch, told);
    } else {
      put(state, 'Enter a tag, concept or statement to watch.');
    }
  },
};

/**
 * @param {string} what
 * @param {string} q
 * @param {string} mode
 */
function chooser(what, q, mode) {
  const kind = select('what', [['all', 'all entries'], ['tag', 'a tag or name'], ['concept', 'a concept'], ['statement', 'a statement']], what);
  const text = input(q, { id: 'watched' });
  const how = select('mode', [['specialise', 'same or narrower'], ['cover', 'same or broader'], ['any', 'any related']], mode);
  const fields = [field('Query', text), field('Mode', how)];
  const fit = () => {
    fields[0].hidden = kind.value === 'all';
    fields[1].hidden = kind.value === 'all' || kind.value === 'tag';
  };
  kind.addEventListener('change', fit);
  fit();
  const watch = () => go(link('changes', kind.value === 'all' ? {} : { what: kind.value, q: text.value.trim(), mode: kind.value === 'tag' ? '' : how.value }));
  return form({ class: 'line' }, watch, field('Watch', kind), ...fields, h('button', { class: 'main' }, 'Watch'));
}

/**
 * Entries that come and go; what there was to begin with is only counted.
 * @param {HTMLElement} state
 * @param {(sign: string, ...content: (Node | string)[]) => void} add
 * @param {AbortSignal} signal
 */
function catalogue(state, add, signal) {
  let there = 0;
  let filling = true;
  return (/** @type {{ added: string[], removed: string[], more: boolean, reset: boolean }} */ page) => {
    if (page.reset) {
      if (!filling) {
        add('gap', 'The list of entries was read again. What was added or removed meanwhile is not listed.');
      }
      there = 0;
      filling = true;
    }
    there += page.added.length - page.removed.length;
    if (!filling) {
      const labelled = loadLabels([...page.added, ...page.removed].slice(-LINES_MAX).filter(each => each.startsWith('<')), signal);
      page.added.forEach(each => add('added', entry(each, labelled)));
      page.removed.forEach(each => add('removed', entry(each, labelled)));
    }
    filling &&= page.more;
    put(state, filling ? `Loading: ${count(there)} entries so far…` : `Watching ${count(there)} entries. Additions, removals and changes of an instance’s status appear below.`);
  };
}

/**
 * Returns a job that logs the changes of status since its last run. They change no entry, so the catalog does not report them.
 * @param {(sign: string, ...content: (Node | string)[]) => void} add
 * @param {AbortSignal} signal
 */
function statuses(add, signal) {
  /** @type {Map<string, string[]> | null} the states of the instances that are not up, by id */
  let before = null;
  const states = (/** @type {Registration} */ each) => [...new Set([stateOf(each), declaredStatus(each)])].filter(word => word !== 'UP');
  return async () => {
    /** @type {Registrations[]} */
    const pages = await Promise.all(['draining', 'out-of-service'].map(status => get('/v1/instances', { status, limit: COMPARED_MAX }, signal)));
    const found = new Map(pages.flatMap(page => page.instances).map(each => [each.id, each]));
    const known = before ?? new Map([...found].map(([id, each]) => [id, states(each)]));
    before = known;
    for (const id of [...known.keys()].filter(each => !found.has(each)).slice(0, CHECKED_MAX)) {
      /** @type {Registration | null} */
      const current = await get(path(id), {}, signal).catch(nullIfRejected);
      if (current) {
        found.set(id, current);
      } else {
        known.delete(id);
      }
    }
    for (const [id, instance] of found) {
      const now = states(instance);
      const earlier = known.get(id) ?? [];
      if (now.join() !== earlier.join()) {
        const sign = now.find(word => !earlier.includes(word)) ?? now[0] ?? 'UP';
        const reason = sign === 'FAILING' ? instance.healthReason : instance.operatorReason;
        add(sign, h('a', { href: link('services', { service: instance.service, instance: id }) }, said(id)), ...reason ? [': ', said(reason)] : []);
      }
      if (now.length > 0) {
        known.set(id, now);
      } else {
        known.delete(id);
      }
    }
    if (pages.some(page => page.nextCursor)) {
      throw new Problem(0, { detail: `only ${count(COMPARED_MAX)} instances of each status are compared.` });
    }
  };
}

/**
 * @param {string} tag
 * @param {Promise<void>} labelled loads its label, which replaces the generated IRIs of a description
 */
function entry(tag, labelled) {
  const text = said(tag);
  void labelled.then(() => providerOf(tag) && put(text, short(tag)));
  return h('a', { href: link('query', { all: tag }) }, text);
}

/**
 * Instances that come into an answer and leave it.
 * @param {HTMLElement} state
 * @param {(sign: string, ...content: (Node | string)[]) => void} add
 * @param {AbortSignal} signal
 */
function answers(state, add, signal) {
  /** @type {Map<string, { id: string, tag: string }> | null} */
  let before = null;
  return (/** @type {{ changed: boolean, tags?: Found[], matches?: Found[] }} */ told) => {
    /** @type {Map<string, { id: string, tag: string }>} */
    const now = new Map();
    for (const each of [...told.tags ?? [], ...told.matches ?? []]) {
      for (const instance of each.instances) {
        now.set(JSON.stringify([instance.namespace, instance.id, each.tag]), { id: instance.id, tag: each.tag });
      }
    }
    const instances = new Set([...now.values()].map(each => each.id)).size;
    put(state, `Watching ${count(instances)} ${instances === 1 ? 'instance' : 'instances'} under ${count(new Set([...now.values()].map(each => each.tag)).size)} tags. `,
      fallbackNote([...told.tags ?? [], ...told.matches ?? []].flatMap(each => each.instances)));
    if (before) {
      const labelled = loadLabels([...now.values(), ...before.values()].map(each => each.tag).filter(each => each.startsWith('<')), signal);
      for (const [key, each] of now) {
        if (!before.has(key)) {
          add('added', said(each.id), ' under ', entry(each.tag, labelled));
        }
      }
      for (const [key, each] of before) {
        if (!now.has(key)) {
          add('removed', said(each.id), ' from ', entry(each.tag, labelled));
        }
      }
    }
    before = now;
  };
}
