package PVE::Storage;

# A stand-in for Proxmox's storage library, with one storage. Its functions have the names and
# arguments of the real ones, so the tests also run with those.

use strict;
use warnings;

use Symbol qw(qualify_to_ref);

use PVE::Storage::Custom::AshlarPlugin;

my $PLUGIN = 'PVE::Storage::Custom::AshlarPlugin';
my $ID     = 'ashlar';

sub APIVER { return 15 }

# Each gets the storage's settings, and the other arguments with disk names in place of volume IDs.
my %FUNCTIONS = (
    activate_storage   => sub { $PLUGIN->activate_storage($ID, shift) },
    activate_volumes   => sub { $PLUGIN->activate_volume($ID, @_) },
    deactivate_volumes => sub { $PLUGIN->deactivate_volume($ID, @_) },
    path               => sub { $PLUGIN->path(@_[0, 1], $ID, $_[2]) },
    vdisk_alloc        => sub { "$ID:" . $PLUGIN->alloc_image(@_[1, 0, 2 .. 5]) },
    vdisk_clone        => sub { "$ID:" . $PLUGIN->clone_image($_[0], $ID, @_[1 .. 3]) },
    vdisk_create_base  => sub { "$ID:" . $PLUGIN->create_base($ID, @_) },
    vdisk_free         => sub { $PLUGIN->free_image($ID, @_) },
    vdisk_list         => sub { +{ $ID => $PLUGIN->list_images(@_[1, 0, 2]) } },
    storage_info       => sub {
        my %status;
        @status{qw(total avail used active)} = $PLUGIN->status($ID, shift);
        return { $ID => \%status };
    },
);
for my $method (qw(rename_volume volume_export volume_import volume_resize volume_size_info),
    qw(volume_snapshot volume_snapshot_delete volume_snapshot_info volume_snapshot_rollback))
{
    $FUNCTIONS{$method} = sub { $PLUGIN->$method($_[0], $ID, @_[1 .. $#_]) };
}

for my $name (keys %FUNCTIONS) {
    *{ qualify_to_ref($name) } = sub {
        my ($config, @arguments) = map { ref eq 'ARRAY' ? @$_ : $_ } @_;
        return $FUNCTIONS{$name}->($config->{ids}{$ID}, map { defined && /\A$ID:(.*)/ ? $1 : $_ } @arguments);
    };
}

1;
