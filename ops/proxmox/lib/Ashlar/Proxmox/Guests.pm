package Ashlar::Proxmox::Guests;

# What the configurations of Proxmox's guests say about a disk that another node has active.

use strict;
use warnings;

use Sys::Hostname qw(hostname);

use Ashlar::Proxmox::Files qw(read_text);

my $DIRECTORY = '/etc/pve';

sub _files { return glob "$DIRECTORY/nodes/*/{qemu-server,lxc}/*.conf" }

# Returns the guests that have a disk, each with its node, its id and its present configuration.
sub _users {
    my ($storeid, $name) = @_;
    my @users;
    for my $file (_files()) {
        my ($node, $id) = $file =~ m{/nodes/([^/]+)/[^/]+/(\d+)[.]conf\z}a or next;
        my $config = read_text($file) =~ s/^\[.*//msr;    # without its snapshots
        push @users, { node => $node, id => $id, config => $config }
            if $config =~ m{^\w+: \h* (?:\S*[=,])? \Q$storeid\E: (?:[^\s,/]+/)? \Q$name\E (?:,|$)}mx;
    }
    return @users;
}

# Returns 'join' while the disk's guest is migrating, and 'take' if high availability has moved it to
# this node, which Proxmox does only after it has fenced the other one. Otherwise it returns 'refuse'.
sub claim {
    my ($storeid, $name) = @_;
    my ($guest, @others) = _users($storeid, $name);
    return 'refuse' if !$guest || @others;
    return 'join'   if $guest->{config} =~ /^lock:\s*migrate\s*$/m;
    my $is_here    = $guest->{node} eq hostname() =~ s/[.].*//sr;
    my $is_managed = read_text("$DIRECTORY/ha/resources.cfg") =~ /^(?:vm|ct):\s*$guest->{id}\s*$/m;
    return $is_here && $is_managed ? 'take' : 'refuse';
}

1;
