# SPDX-License-Identifier: Apache-2.0
# Prints the services that offer the concept `payment` on the node at the given port.
use strict;
use warnings;
use Tagbahn::Discovery;
use Thrift::BinaryProtocol;
use Thrift::FramedTransport;
use Thrift::Socket;

my $transport = Thrift::FramedTransport->new(Thrift::Socket->new('127.0.0.1', $ARGV[0]));
$transport->open();
my $registry = Tagbahn::DiscoveryClient->new(Thrift::BinaryProtocol->new($transport));
my $result = $registry->semanticDiscover(Tagbahn::SemanticQuery->new({pattern => 'payment'}));
print $_->peers->[0]->instance->serviceName, "\n" for @{$result->matches};
