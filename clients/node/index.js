// SPDX-License-Identifier: Apache-2.0
'use strict';

const { Client } = require('./lib/client.js');
const { InvalidArgument, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable } = require('./lib/errors.js');
const { Iri } = require('./lib/selection.js');

module.exports = { Client, InvalidArgument, Iri, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable };
