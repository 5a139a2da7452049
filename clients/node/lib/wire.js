// SPDX-License-Identifier: Apache-2.0
'use strict';

// The Thrift library, and the code that the build generates from the IDL. Neither has type declarations.

// @ts-expect-error untyped
const thrift = require('thrift');
// @ts-expect-error untyped
const Discovery = require('../generated/Discovery.js');
// @ts-expect-error untyped
const types = require('../generated/tagbahn_types.js');

module.exports = { thrift, Discovery, types };
