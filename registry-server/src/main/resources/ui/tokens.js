// SPDX-License-Identifier: Apache-2.0
// The token page: lists, creates and revokes tokens.

import { call, get, namespace, poll } from './api.js';
import { Refusal, confirm } from './confirm.js';
import { field, h, pill, put, said } from './dom.js';
import { button, checkbox, input, restartable } from './forms.js';
import { SortableTable } from './table.js';
import { resolve } from './terms.js';
import { Trouble, protect } from './ui.js';

const POLL_MILLIS = 10_000;
const MILLIS_PER_DAY = 86_400_000;
const DAYS_MAX = 3_650;
const SCOPES = ['read', 'register', 'operate', 'ontology'];

/** A rule's limits, the usual ones first. `key` is the spelling of `tagbahn token create --allow`. */
const LIMITS = [
  { name: 'namespaces', key: 'namespace', label: 'Namespaces', placeholder: '* for all' },
  { name: 'names', key: 'name', label: 'Service names', placeholder: 'no limit' },
  { name: 'concepts', key: 'concept', label: 'Concepts', placeholder: 'no limit' },
  { name: 'tags', key: 'tag', label: 'Plain tags' },
  { name: 'namePrefixes', key: 'name-prefix', label: 'Name prefixes' },
  { name: 'tagPrefixes', key: 'tag-prefix', label: 'Tag prefixes' },
];
const USUAL_LIMITS = 3;

/** @type {Content} */
export const tokens = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const secrets = h('div');
    protect(signal, () => secrets.hasChildNodes() && 'The new token cannot be shown again. Have you copied it?');
    const table = new SortableTable('Tokens', columns(() => reload()), each => each.id, 'There are no tokens.');
    table.sortBy(3, true);
    const reload = restartable(signal, own => poll(own, POLL_MILLIS,
      async () => table.show((await get('/v1/tokens', {}, own)).tokens), problem => trouble.show(problem)));
    const create = button('Create token…', () => openDialog(created => secrets.append(secretSection(created)), () => reload()), { class: 'main' });
    root.append(h('div', { class: 'buttons' }, create), secrets, trouble.element, table.element);
    reload();
  },
};

/**
 * @param {() => void} changed
 * @returns {Column<Token>[]}
 */
function columns(changed) {
  const date = (/** @type {number} */ millis) => new Date(millis).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
  const revoke = (/** @type {Token} */ { id, note }) => confirm({
    title: 'Revoke the token?',
    text: ['Requests with ', said(note ? `${id} (${note})` : id), ' will be denied. This cannot be undone.'],
    button: 'Revoke',
    danger: true,
    act: async () => {
      const { notToldYet } = await call('DELETE', '/v1/tokens/' + encodeURIComponent(id));
      return `Revoked ${id}.` + (notToldYet.length > 0 ? ` These nodes have not confirmed it yet: ${notToldYet.join(', ')}.` : '');
    },
    changed,
  });
  return [
    { head: 'Token', cell: each => [said(each.note ?? ''), said(each.id, 'code whole')], mark: () => '', sort: each => each.note ?? '' },
    { head: 'Allows', cell: describe, mark: () => '' },
    { head: 'Status', cell: each => pill(state(each)), sort: state },
    { head: 'Created', cell: each => date(each.createdMillis), sort: each => each.createdMillis },
    { head: 'Expires', cell: each => (each.expiresMillis ? date(each.expiresMillis) : 'never') },
    {
      head: 'Actions',
      cell: each => state(each) === 'active' && button('Revoke…', () => revoke(each), { class: 'link danger', 'aria-label': 'Revoke ' + each.id }),
      mark: state,
    },
  ];
}

/** @param {Token} token */
function state({ revokedMillis, expiresMillis = Infinity }) {
  if (revokedMillis) {
    return 'revoked';
  }
  return expiresMillis <= Date.now() ? 'expired' : 'active';
}

/** @param {Token} token */
function describe(token) {
  return h('ul', { class: 'plain' }, (token.rules ?? [token]).map(({ scopes, limits }) => h('li', null, said(scopes.join(', ')), ' ',
    LIMITS.flatMap(({ name, key }) => (limits[name] ?? []).map(value => said(`${key}=${value}`, 'chip'))))));
}

/** @param {NewToken} created */
function secretSection({ token, info, warnings }) {
  const text = input(token, { readonly: true, class: 'code', focus: () => text.select() });
  const done = button('Done', () => {
    section.remove();
    document.getElementById('view')?.focus({ preventScroll: true });
  });
  const section = h('section', { class: 'secret' }, h('p', null, 'Copy the token', info.note && [' for ', said(info.note)], ' now. It cannot be shown again.'),
    h('div', { class: 'line' }, field('New token', text), done),
    describe(info), warnings.map(each => h('p', { class: 'warnings' }, said(each))));
  return section;
}

/**
 * Says how a rule lets its holder change every service. Returns nothing for a rule that does not.
 * @param {Rule} rule
 */
function unlimitedAccess({ scopes, limits }) {
  const changing = scopes.filter(scope => ['register', 'operate'].includes(scope));
  const isLimited = LIMITS.some(({ name }) => name !== 'namespaces' && limits[name]?.length);
  return changing.length > 0 && !isLimited ? [`It may ${changing.join(' and ')} every service.`] : [];
}

/**
 * @param {(token: NewToken) => void} created
 * @param {() => void} changed
 */
function openDialog(created, changed) {
  const note = input('', { name: 'note', placeholder: 'who uses it' });
  const days = input('', { name: 'ttlMillis', type: 'number', min: 1, max: DAYS_MAX, placeholder: 'never' });
  const expiry = h('p', { class: 'warnings' }, 'Without a number of days, the token never expires.');
  days.addEventListener('input', () => expiry.toggleAttribute('hidden', days.value !== ''));
  /** @type {Set<(index: number) => Rule>} */
  const readers = new Set();
  // A team usually looks up every service, and changes only its own.
  const editors = h('div', null, ruleEditor(['read'], readers), ruleEditor(['register', 'operate'], readers));
  const act = async () => {
    const rules = [...readers].map((read, index) => read(index));
    for (const [index, { limits }] of rules.entries()) {
      limits.concepts = await resolve(limits.concepts ?? [], 'tag', undefined, `rules[${index}].limits.concepts`);
    }
    const ttlMillis = days.value ? days.valueAsNumber * MILLIS_PER_DAY : undefined;
    const create = async () => {
      created(await call('POST', '/v1/tokens', { json: { rules, note: note.value.trim() || undefined, ttlMillis } }));
      return 'Created the token.';
    };
    const risks = new Set(rules.flatMap(unlimitedAccess));
    if (risks.size > 0) {
      throw new Refusal(['The token has no limits.', ...risks, ...ttlMillis ? [] : ['It never expires.'], 'Enter service names or concepts to limit it.'].join(' '),
        [], 'Create without limits', create);
    }
    return create();
  };
  confirm({
    title: 'Create a token', kind: 'rules', button: 'Create', act, changed,
    text: ['A request is allowed if one rule allows it. For a team, enter its services in the second rule. Separate values with commas.'],
    fields: [h('div', { class: 'line' }, field('Note', note), field('Expires after (days)', days)), expiry,
      editors, button('Add rule', () => editors.append(ruleEditor(['read'], readers)))],
  });
  note.focus();
}

/**
 * @param {string[]} initialScopes
 * @param {Set<(index: number) => Rule>} readers holds this rule's reader until the rule is removed
 */
function ruleEditor(initialScopes, readers) {
  const scopes = new Set(initialScopes);
  const controls = LIMITS.map(({ name, placeholder }) => input(name === 'namespaces' ? namespace() : '', { placeholder }));
  const values = (/** @type {HTMLInputElement} */ control) => control.value.split(',').map(each => each.trim()).filter(Boolean);
  const read = (/** @type {number} */ index) => {
    // The node's errors name a rule by its place in the request.
    editor.name = `rules[${index}].${scopes.size === 0 ? 'scopes' : 'limits'}`;
    put(legend, `Rule ${index + 1}`);
    LIMITS.forEach(({ name }, i) => controls[i].setAttribute('name', `rules[${index}].limits.${name}`));
    return { scopes: [...scopes], limits: Object.fromEntries(LIMITS.map(({ name }, i) => [name, values(controls[i])])) };
  };
  const fields = LIMITS.map(({ label }, i) => field(label, controls[i]));
  const remove = button('Remove rule', () => {
    editor.dispatchEvent(new Event('input', { bubbles: true }));
    readers.delete(read);
    editor.remove();
  }, { class: 'quiet' });
  const legend = h('legend', null, 'Rule');
  const editor = h('fieldset', { class: 'rule' }, legend,
    h('div', { class: 'line' }, SCOPES.map(scope => checkbox(scope, scopes.has(scope), checked => (checked ? scopes.add(scope) : scopes.delete(scope)))), remove),
    h('div', { class: 'line' }, fields.slice(0, USUAL_LIMITS)),
    h('details', null, h('summary', null, 'More limits'), h('div', { class: 'line' }, fields.slice(USUAL_LIMITS))));
  readers.add(read);
  return editor;
}
