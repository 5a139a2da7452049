// SPDX-License-Identifier: Apache-2.0
// Sends a change of one instance: only for the revision that the page has shown, and only if no caller is left without an instance.

import { Problem, call, get } from './api.js';
import { callerName } from './callers.js';
import { Refusal, isProblem, lacksMajority, onlyFor } from './confirm.js';
import { count, definitions, h, put, said } from './dom.js';
import { hostPort, overrideText, sentences, weightText } from './labels.js';
import { withoutFlags } from './ui.js';

const NAMES_SHOWN_MAX = 10;

/** @typedef {{ callers: string[], doubts: string[] }} Harm */

/**
 * The id goes in the query, because proxies decode slashes in a path.
 * @param {string} id
 */
export function path(id, below = '') {
  return '/v1/instances/-' + below + '?id=' + encodeURIComponent(id);
}

/**
 * Reads a registration with its revision.
 * @param {string} id
 * @param {AbortSignal} [signal]
 * @returns {Promise<Registration>}
 */
export function read(id, signal) {
  return get(path(id), { actions: true }, signal);
}

/**
 * Lists what a change could replace.
 * @param {Registration} instance
 */
export function presentState(instance) {
  const tags = instance.otherTags ?? instance.tags;
  const listed = [...instance.description ? ['a description'] : [], ...tags.slice(0, NAMES_SHOWN_MAX),
    ...tags.length > NAMES_SHOWN_MAX ? [`and ${count(tags.length - NAMES_SHOWN_MAX)} more`] : []];
  const facts = [['Service', instance.service], ['Address', hostPort(instance)], ['Tags', listed.join(', ') || 'none'],
    ['Status override', overrideText(instance) || 'none'], ['Weight', weightText(instance)]];
  return h('dl', { class: 'facts' }, definitions(facts.map(([name, text]) => [name, said(text)])));
}

/**
 * @param {Verdict} verdict
 * @returns {Harm}
 */
function harmOf({ strandedCallers, doubts }) {
  const callers = strandedCallers.map(each => `${callerName(each)} asks for ${each.query}`);
  return { callers: [...new Set(callers)], doubts: doubts.map(each => each.summary) };
}

/** @param {Harm} harm */
function describe({ callers, doubts }) {
  return [callers.length > 0 && h('div', { class: 'problems' }, h('strong', null, 'These callers would be left with no instance:'),
    h('ul', null, callers.slice(0, NAMES_SHOWN_MAX).map(each => h('li', null, said(each))),
      callers.length > NAMES_SHOWN_MAX && h('li', null, `and ${count(callers.length - NAMES_SHOWN_MAX)} more`))),
  doubts.length > 0 && h('p', { class: 'warnings' }, 'Not all callers are known. ', said(withoutFlags(sentences(doubts))))];
}

/** The requests behind a dialog that overrides or deregisters an instance. */
export class InstanceChange {
  /**
   * @param {Registration} shown
   * @param {{ method: string, below?: string, verb: string, report: (before: Registration) => string }} what
   */
  constructor(shown, what) {
    this.shown = shown;
    this.what = what;
    /** Shows the result of `preview`. It must be added to the dialog. */
    this.warning = h('div', { role: 'status' });
    this.previews = 0;
  }

  /**
   * Warns of the harm that the change would do now.
   * @param {unknown} [json]
   */
  async preview(json) {
    const turn = ++this.previews;
    const harm = await this.assess(json);
    if (turn === this.previews) {
      put(this.warning, describe(harm));
    }
  }

  forgetPreview() {
    this.previews++;
    put(this.warning);
  }

  /**
   * @param {unknown} json
   * @returns {Promise<Harm>}
   */
  async assess(json) {
    try {
      return harmOf(await call(this.what.method, path(this.shown.id, this.what.below), { json, query: { dryRun: true } }));
    } catch (error) {
      if (!(error instanceof Problem)) {
        throw error;
      }
      return { callers: [], doubts: [error.message] };
    }
  }

  /**
   * @param {unknown} [json]
   * @returns {Promise<string>} the message that reports the change
   */
  async send(json, ifSafe = true) {
    const { id, revision, generation } = this.shown;
    const { method, below, verb, report } = this.what;
    try {
      // The nodes agree on a generation, so a deregistration cannot hit one that is being registered elsewhere.
      await call(method, path(id, below), { json, query: { ifSafe, generation: !below && generation }, headers: onlyFor(revision) });
      return report(this.shown);
    } catch (error) {
      if (isProblem(error, 'precondition-failed', 'stale-generation')) {
        const current = await read(id);
        throw new Refusal(`${id} has changed since this page showed it. It is now as follows.`, [presentState(current)],
          'Overwrite and ' + verb.toLowerCase(), () => {
            this.shown = current;
            return this.send(json);
          });
      }
      if (isProblem(error, 'unsafe-change')) {
        throw this.refusal(json, harmOf(error.body));
      }
      // Only the deregistration of a lease can do without a majority.
      if (ifSafe && !below && !this.shown.persistent && error instanceof Problem && await lacksMajority(error)) {
        throw this.refusal(json, { callers: [], doubts: ['This node cannot reach a majority of the cluster.'] });
      }
      throw error;
    }
  }

  /**
   * @param {unknown} json
   * @param {Harm} harm
   * @returns {Refusal}
   */
  refusal(json, harm) {
    this.forgetPreview();
    return new Refusal('The change could harm callers.', describe(harm), this.what.verb + ' anyway', async () => {
      const now = await this.assess(json);
      if (now.callers.some(each => !harm.callers.includes(each))) {
        throw this.refusal(json, now);
      }
      return this.send(json, false);
    });
  }
}
