package Ashlar::Proxmox::Reachability;

# Finds the servers that accept no TCP connection, all at the same time. Linux connects one NVMe
# controller at a time, so an attempt at a dead server would delay every disk of the node.

use strict;
use warnings;

use IO::Select;
use IO::Socket::IP;
use List::Util qw(all max min);

use Ashlar::Proxmox::Api;

# How long the others get once one server has answered: enough to repeat a lost SYN, unless they
# did not answer the last time either.
my $GRACE_SECONDS  = 1.2;
my $REPEAT_SECONDS = 0.1;

my %was_silent;

# Takes addresses as HOST:PORT, and returns a hash with the error of each that cannot be reached.
sub unreachable {
    my ($seconds, @addresses) = @_;
    my (%errors, %pending, $answered_at);
    for my $address (@addresses) {
        my $socket = IO::Socket::IP->new(PeerAddr => $address, Blocking => 0);
        if   ($socket && defined $socket->fileno) { $pending{$address} = $socket }
        else                                      { $errors{$address}  = $@ || "$!" }
    }
    my $deadline = Ashlar::Proxmox::Api::now() + $seconds;
    while (%pending) {
        my $grace = (all { $was_silent{$_} } keys %pending) ? $REPEAT_SECONDS : $GRACE_SECONDS;
        $deadline = min($deadline, $answered_at + $grace) if defined $answered_at;
        my $wait  = max(0, $deadline - Ashlar::Proxmox::Api::now());
        my %ready = map { $_ => 1 } IO::Select->new(values %pending)->can_write($wait);
        for my $address (grep { $ready{ $pending{$_} } } keys %pending) {
            if    ($pending{$address}->connect) { $answered_at //= Ashlar::Proxmox::Api::now() }
            elsif ($!{EINPROGRESS})             { next }    # the name has another address
            else                                { $errors{$address} = "$!" }
            delete $pending{$address};
        }
        last if !$wait;
    }
    $was_silent{$_} = exists $pending{$_} for @addresses;
    return (%errors, map { $_ => 'no answer' } keys %pending);
}

1;
