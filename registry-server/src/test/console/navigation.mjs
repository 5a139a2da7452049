// SPDX-License-Identifier: Apache-2.0
// A page shows the result of a change before the dialog closes, and cannot be left until then.

/** Waits until no dialog is making a change. */
export const settled = page => page.locator('dialog.working[open]').waitFor({ state: 'detached' });

/** Goes to an address as soon as the page may be left. */
export async function visit(page, url) {
  await settled(page);
  await page.goto(url);
}
