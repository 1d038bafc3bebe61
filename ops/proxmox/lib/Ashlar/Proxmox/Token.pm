package Ashlar::Proxmox::Token;

# Keeps a storage's API token in the cluster file system, where only root can read it.

use strict;
use warnings;

use File::Path qw(make_path);

use Ashlar::Proxmox::Files qw(read_line write_file);

my $DIRECTORY = '/etc/pve/priv/storage';

sub _file {
    my ($storeid) = @_;
    my ($id) = $storeid =~ /\A(\w[\w.-]*)\z/a or die "Ashlar: invalid storage ID\n";
    return "$DIRECTORY/$id.pw";
}

sub parse {
    my ($text) = @_;
    my ($token) = ($text // q{}) =~ /\A\s*([!-~]+)\s*\z/
        or die "Ashlar: the storage needs a token from 'ashlar token create': set it with --password\n";
    return $token;
}

sub load {
    my ($storeid) = @_;
    return parse(read_line(_file($storeid)));
}

sub store {
    my ($storeid, $token) = @_;
    my $file = _file($storeid);
    make_path($DIRECTORY);
    write_file("$file.new", "$token\n") or die "Ashlar: cannot write $file.new: $!\n";
    rename "$file.new", $file or die "Ashlar: cannot replace $file: $!\n";
    return;
}

sub remove {
    my ($storeid) = @_;
    unlink _file($storeid) or $!{ENOENT} or die "Ashlar: cannot delete the token: $!\n";
    return;
}

1;
