<?php
// SPDX-License-Identifier: Apache-2.0
// Prints the services that offer the concept `payment` on the node at the given port.
// Debian's library has no folder for the namespace Thrift.
spl_autoload_register(fn ($class) => require preg_replace('#^Thrift/#', '', strtr($class, '\\', '/')) . '.php');

$socket = new Thrift\Transport\TSocket('127.0.0.1', (int) $argv[1]);
$socket->setSendTimeout(30000);
$socket->setRecvTimeout(30000);
$transport = new Thrift\Transport\TFramedTransport($socket);
$transport->open();
$registry = new Tagbahn\DiscoveryClient(new Thrift\Protocol\TBinaryProtocol($transport, true, true));
foreach ($registry->semanticDiscover(new Tagbahn\SemanticQuery(['pattern' => 'payment']))->matches as $match) {
    echo $match->peers[0]->instance->serviceName, "\n";
}
