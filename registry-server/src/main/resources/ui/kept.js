// SPDX-License-Identifier: Apache-2.0
// What the browser keeps. Where it keeps nothing, the page does until it is left.

/**
 * @param {() => Storage} storage
 * @param {string} name
 */
function kept(storage, name) {
  let own = '';
  return {
    /** @returns {string} empty where nothing is kept */
    get() {
      try {
        return storage().getItem(name) ?? '';
      } catch {
        return own;
      }
    },
    /** @param {string} text empty to forget it */
    set(text) {
      own = text;
      try {
        if (text) {
          storage().setItem(name, text);
        } else {
          storage().removeItem(name);
        }
      } catch {
        // it is kept above
      }
    },
  };
}

/** Until the tab is closed. */
export const keptToken = kept(() => sessionStorage, 'tagbahn.token');
