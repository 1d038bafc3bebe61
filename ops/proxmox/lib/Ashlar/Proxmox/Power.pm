package Ashlar::Proxmox::Power;

# Delays the guests of a booting node until their disks are available, and the end of a node's
# shutdown until the guests of all other nodes that shut down have stopped. Those guests may need
# this node's server and metadata peer. Each such node has a file in a directory that all share.

use strict;
use warnings;

use File::Basename qw(basename);
use File::stat     qw(stat);
use Time::HiRes    qw(sleep);

use Ashlar::Proxmox::Api;
use Ashlar::Proxmox::Files qw(write_file);

my $POLL_SECONDS = 1;

# An older file is that of a node that has lost power or quorum during its shutdown.
my $NOTICE_SECONDS = 900;

# The settings are directory and node.
sub new {
    my ($class, %settings) = @_;
    return bless { %settings, notice => "$settings{directory}/$settings{node}" }, $class;
}

# Repeats a check until it does not die, or dies with its last error.
sub _await {
    my ($seconds, $check) = @_;
    my $deadline = Ashlar::Proxmox::Api::now() + $seconds;
    while (!eval { $check->(); 1 }) {
        chomp(my $error = $@);
        die "$error; no longer waiting after $seconds s\n" if Ashlar::Proxmox::Api::now() >= $deadline;
        sleep $POLL_SECONDS;
    }
    return;
}

sub await_storage {
    my ($self, $seconds, $check) = @_;
    _await($seconds, $check);
    unlink $self->{notice};
    return;
}

sub announce_shutdown {
    my ($self) = @_;
    mkdir $self->{directory};
    write_file($self->{notice}, "stopping\n") or die "Ashlar: cannot write $self->{notice}: $!\n";
    return;
}

sub _is_recent {
    my ($notice) = @_;
    my $status = stat $notice;
    return $status && time - $status->mtime < $NOTICE_SECONDS;
}

sub _check_guests {
    my ($self) = @_;
    my @nodes = map { basename($_) } grep { $_ ne $self->{notice} && _is_recent($_) } glob "$self->{directory}/*";
    die "Ashlar: guests are still stopping on @nodes\n" if @nodes;
    return;
}

sub await_guests {
    my ($self, $skew_seconds, $seconds) = @_;
    unlink $self->{notice};
    sleep $skew_seconds;
    return _await($seconds, sub { $self->_check_guests });
}

1;
