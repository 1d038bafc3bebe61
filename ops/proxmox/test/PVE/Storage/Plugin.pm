package PVE::Storage::Plugin;

# A stand-in for the base class of Proxmox's plugins, with the methods that ours inherits and the tests use.

use strict;
use warnings;

sub check_config {
    my ($class, $storeid, $settings) = @_;
    $class->options->{$_} or die "unknown option $_\n" for grep { $_ ne 'type' } keys %$settings;
    return $settings;
}

sub find_free_diskname {
    my ($class, $storeid, $scfg, $vmid) = @_;
    my %taken  = map { ($_->{volid} =~ s/.*-disk-//r) => 1 } $class->list_images($storeid, $scfg, $vmid)->@*;
    my $number = 0;
    $number++ while $taken{$number};
    return "vm-$vmid-disk-$number";
}

sub cluster_lock_storage {
    my ($class, $storeid, $shared, $timeout, $work) = @_;
    return $work->();
}

1;
