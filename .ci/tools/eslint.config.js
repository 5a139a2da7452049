// SPDX-License-Identifier: Apache-2.0
import js from '@eslint/js';
import globals from 'globals';

const BROWSER = ['**/src/main/resources/**'];

export default [
  js.configs.recommended,
  { rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { files: BROWSER, languageOptions: { globals: globals.browser } },
  { ignores: BROWSER, languageOptions: { globals: globals.node } },
  // Browser tests run in Node.js and pass functions to the page.
  { files: ['**/src/test/console/**'], languageOptions: { globals: globals.browser } },
];
