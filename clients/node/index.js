// SPDX-License-Identifier: Apache-2.0
'use strict';

const { Client } = require('./lib/client.js');
const { InvalidArgument, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable } = require('./lib/errors.js');

module.exports = { Client, InvalidArgument, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable };
