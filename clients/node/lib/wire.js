// SPDX-License-Identifier: Apache-2.0
'use strict';

// The code that is generated from the IDL. It has no type declarations.

/** @type {any} */
const Discovery = require('../generated/Discovery.js');
/** @type {any} */
const types = require('../generated/tagbahn_types.js');

module.exports = { Discovery, types };
