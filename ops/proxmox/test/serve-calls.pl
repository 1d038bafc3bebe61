#!/usr/bin/perl -T

# Runs one function of the storage library for each line of JSON, in a child process, and prints one
# line. A line can ask for the child to be killed after a number of changes through the API.

use strict;
use warnings;

use HTTP::Tiny;
use IO::File;
use IO::Socket::SSL;
use JSON::XS qw(decode_json encode_json);
use POSIX    qw(_exit);

use PVE::Storage;

my $PLUGIN = 'PVE::Storage::Custom::AshlarPlugin';

sub call {
    my ($call) = @_;
    my $scfg = $PLUGIN->check_config('ashlar', $call->{settings}, 1, 1);
    $scfg->{content} = { images => 1 };
    my @arguments =
        map { ref eq 'HASH' ? IO::File->new($_->{file}, $_->{mode}) : $_ } $call->{arguments}->@*;

    local $SIG{__WARN__} = sub { print {*STDERR} grep { !/request redefined/ } @_ };
    my $request = \&HTTP::Tiny::request;
    local *HTTP::Tiny::request = sub {
        my $response = $request->(@_);
        kill KILL => $$ if $_[1] ne 'GET' && $response->{success} && --$call->{killAfter} == 0;
        return $response;
    };
    if ($call->{function} eq 'add') {
        $PLUGIN->on_add_hook('ashlar', $scfg, password => @arguments);
        return $scfg->{shared};
    }
    return PVE::Storage->can($call->{function})->({ ids => { ashlar => $scfg } }, @arguments);
}

STDOUT->autoflush;
while (my ($line) = (readline(*STDIN) // q{}) =~ /(.+)/) {
    my $child = fork // die "cannot fork: $!\n";
    if (!$child) {
        my $answer = eval { +{ result => scalar call(decode_json($line)) } } // { error => "$@" };
        print encode_json($answer), "\n";
        _exit(0);
    }
    waitpid $child, 0;
    print encode_json({ error => "killed by signal $?" }), "\n" if $?;
}
