package PVE::Storage::Custom::AshlarPlugin;

# The storage type 'ashlar' of Proxmox VE. It translates the storage interface into calls of
# Ashlar::Proxmox::Disk.

use strict;
use warnings;

use parent 'PVE::Storage::Plugin';

use List::Util  qw(any min);
use POSIX       qw(ceil);
use Time::Local qw(timegm);

use Ashlar::Proxmox::Api;
use Ashlar::Proxmox::Disk;
use Ashlar::Proxmox::Nvme;
use Ashlar::Proxmox::Stream;
use Ashlar::Proxmox::Token;

my $NEWEST_TESTED_INTERFACE = 15;

# Proxmox polls the status every 10 s, and aborts a call that holds the storage's lock after 60 s.
my $STATUS_SECONDS = 5;
my $LIST_SECONDS   = 15;
my $CHANGE_SECONDS = 40;

my $DISK_NAME = qr/(vm|base)-(\d+)-[\w.-]+/a;
my $STREAM    = 'raw+size';

# The label of a volume whose import has not ended. Its value is the name that was asked for.
my $IMPORTING = 'proxmox.ashlar.io/importing';

# What can be done with a disk, a template and a snapshot.
my %FEATURES = (
    disk     => [qw(snapshot template copy sparseinit rename)],
    template => [qw(clone copy sparseinit)],
    snapshot => [qw(snapshot clone copy)],
);

# ---- configuration

sub api { return min(PVE::Storage->APIVER, $NEWEST_TESTED_INTERFACE) }

sub type { return 'ashlar' }

sub plugindata {
    return {
        content                => [{ images => 1, rootdir => 1 }, { images => 1 }],
        format                 => [{ raw => 1 }, 'raw'],
        'sensitive-properties' => { password => 1 },
    };
}

sub properties {
    return {
        'ashlar-api' => {
            description => "The URLs of Ashlar's API instances, separated by commas.",
            type        => 'string',
        },
        'ashlar-auth' => {
            description => 'Whether each node connects with its host key.',
            type        => 'boolean',
            default     => 0,
        },
        'ashlar-ca' => {
            description => "The PEM file with the authority of the API's certificates.",
            type        => 'string',
        },
        'ashlar-prefix' => {
            description => "The beginning of the names of this storage's volumes.",
            type        => 'string',
            pattern     => '[A-Za-z0-9][A-Za-z0-9._-]{0,47}',
        },
        'ashlar-mirrors' => {
            description => 'The number of copies of a new disk.',
            type        => 'integer',
            minimum     => 1,
            maximum     => 8,
            default     => 3,
        },
        'ashlar-device-class' => {
            description => 'The class of the devices for a new disk.',
            type        => 'string',
        },
    };
}

sub options {
    return {
        'ashlar-api'    => {},
        'ashlar-prefix' => { fixed => 1 },
        map { $_ => { optional => 1 } } qw(ashlar-auth ashlar-ca ashlar-mirrors ashlar-device-class),
        qw(password nodes disable content shared bwlimit),
    };
}

sub _api {
    my ($storeid, $scfg, $seconds, $token) = @_;
    $token //= Ashlar::Proxmox::Token::load($storeid);
    return Ashlar::Proxmox::Api->new(
        addresses => $scfg->{'ashlar-api'},
        ca_file   => $scfg->{'ashlar-ca'},
        token     => $token,
        seconds   => $seconds,
    );
}

sub _disk {
    my ($class, $storeid, $scfg, $volname, $seconds) = @_;
    $seconds //= $CHANGE_SECONDS;
    return Ashlar::Proxmox::Disk->new(
        api     => _api($storeid, $scfg, $seconds),
        storeid => $storeid,
        prefix  => $scfg->{'ashlar-prefix'},
        auth    => $scfg->{'ashlar-auth'},
        name    => ($class->parse_volname($volname))[1],
    );
}

sub _policy {
    my ($scfg) = @_;
    return {
        mirrors     => int($scfg->{'ashlar-mirrors'} // properties()->{'ashlar-mirrors'}{default}),
        deviceClass => q{} . ($scfg->{'ashlar-device-class'} // 'any'),
    };
}

# With a token for another prefix, the storage would only appear empty.
sub _set_token {
    my ($storeid, $scfg, $password) = @_;
    my $secret = Ashlar::Proxmox::Token::parse($password);
    my $token  = _api($storeid, $scfg, $LIST_SECONDS, $secret)->request(GET => '/token');
    die "Ashlar: the token needs the role volumes\n" if $token->{role} eq 'viewer';
    die "Ashlar: ashlar-prefix must begin with the token's prefix, '$token->{prefix}'\n"
        if index($scfg->{'ashlar-prefix'}, $token->{prefix}) != 0;
    return Ashlar::Proxmox::Token::store($storeid, $secret);
}

sub on_add_hook {
    my ($class, $storeid, $scfg, %sensitive) = @_;
    $scfg->{shared} = 1;
    return _set_token($storeid, $scfg, $sensitive{password});
}

sub on_update_hook_full {
    my ($class, $storeid, $scfg, $update, $delete, $sensitive) = @_;
    return if !exists $sensitive->{password};
    my %next = (%$scfg, %$update);
    delete @next{ ($delete // [])->@* };
    return _set_token($storeid, \%next, $sensitive->{password});
}

# Before version 13, the hook gets only the changed settings, and cannot try the token.
sub on_update_hook {
    my ($class, $storeid, $update, %sensitive) = @_;
    return if !exists $sensitive{password};
    return Ashlar::Proxmox::Token::store($storeid, Ashlar::Proxmox::Token::parse($sensitive{password}));
}

sub on_delete_hook {
    my ($class, $storeid) = @_;
    return Ashlar::Proxmox::Token::remove($storeid);
}

# ---- the storage

sub activate_storage {
    my ($class, $storeid, $scfg) = @_;

    # Otherwise a migration would copy each disk within this storage, and locks would be local.
    die "Ashlar: the storage must be shared: run 'pvesm set $storeid --shared 1'\n" if !$scfg->{shared};
    Ashlar::Proxmox::Nvme::check_host();
    return 1;
}

sub deactivate_storage { return 1 }

# Dies unless the API answers, and all disks can be served. It is not part of Proxmox's interface.
sub check_available {
    my ($class, $storeid, $scfg) = @_;
    my @volumes = _api($storeid, $scfg, $LIST_SECONDS)->list('/volumes', prefix => $scfg->{'ashlar-prefix'});
    my ($first) = grep { ($_->{health} // q{}) eq 'unavailable' } @volumes;
    die "Ashlar: volume $first->{name} is unavailable\n" if $first;
    return;
}

sub get_identity {
    my ($class, $scfg, $storeid) = @_;
    return _api($storeid, $scfg, $LIST_SECONDS)->request(GET => '/cluster')->{id};
}

sub status {
    my ($class, $storeid, $scfg) = @_;
    my %query = (_policy($scfg)->%*, prefix => $scfg->{'ashlar-prefix'});
    my $query = join q{&}, map { "$_=" . Ashlar::Proxmox::Api::escape($query{$_}) } sort keys %query;
    my $pool  = _api($storeid, $scfg, $STATUS_SECONDS)->request(GET => "/capacity?$query");
    my ($free, $used) = map { _number($_) } $pool->@{qw(freeBytes usedBytes)};
    return ($free + $used, $free, $used, 1);
}

# Untaints a number, which Proxmox may pass to a command. An unknown one becomes 0.
sub _number {
    my ($value) = @_;
    return ($value // q{}) =~ /\A(\d+)\z/a ? int $1 : 0;
}

sub _parent {
    my ($scfg, $volume) = @_;
    my ($name) = ($volume->{parent} // q{}) =~ /\A\Q$scfg->{'ashlar-prefix'}\E($DISK_NAME)@/;
    return $name;
}

sub list_images {
    my ($class, $storeid, $scfg, $vmid, $vollist) = @_;
    my $prefix = $scfg->{'ashlar-prefix'};
    my $api    = _api($storeid, $scfg, $LIST_SECONDS);
    my @stems  = defined $vmid && !$vollist ? ("base-$vmid-", "vm-$vmid-") : (q{});
    my %wanted = map { $_ => 1 } ($vollist // [])->@*;
    my @images;
    for my $volume (map { $api->list('/volumes', prefix => $prefix . $_) } @stems) {
        my ($name, undef, $owner) = $volume->{name} =~ /\A\Q$prefix\E($DISK_NAME)\z/ or next;
        next if $vollist && !$wanted{"$storeid:$name"};
        push @images, {
            volid  => "$storeid:$name",
            vmid   => int $owner,
            format => 'raw',
            size   => _number($volume->{size}),
            used   => _number($volume->{usedBytes}),
            parent => _parent($scfg, $volume),
        };
    }
    return \@images;
}

# ---- disks

# As with LVM-thin, a linked clone does not name its template, which may be deleted before it.
sub parse_volname {
    my ($class, $volname) = @_;
    my ($name, $kind, $vmid) = $volname =~ /\A($DISK_NAME)\z/
        or die "Ashlar: a disk's name must have the form vm-ID-NAME or base-ID-NAME\n";
    return ('images', $name, $vmid, undef, undef, $kind eq 'base', 'raw');
}

sub _is_template {
    my ($class, $volname) = @_;
    return ($class->parse_volname($volname))[5];
}

sub path {
    my ($class, $scfg, $volname, $storeid, $snapname) = @_;
    my ($type, $name, $vmid) = $class->parse_volname($volname);
    my $path = Ashlar::Proxmox::Disk::link_path($storeid, $name, $snapname);
    return wantarray ? ($path, $vmid, $type) : $path;
}

sub qemu_blockdev_options {
    my ($class, $scfg, $storeid, $volname, $machine, $options) = @_;
    my $path = $class->path($scfg, $volname, $storeid, $options->{'snapshot-name'});
    return { driver => 'host_device', filename => $path };
}

sub volume_has_feature {
    my ($class, $scfg, $feature, $storeid, $volname, $snapname) = @_;
    my $kind = $snapname ? 'snapshot' : $class->_is_template($volname) ? 'template' : 'disk';
    return (any { $_ eq $feature } $FEATURES{$kind}->@*) ? 1 : 0;
}

sub alloc_image {
    my ($class, $storeid, $scfg, $vmid, $format, $name, $kib) = @_;
    die "Ashlar: disks have the format raw, not $format\n"  if $format ne 'raw';
    die "Ashlar: the disk's name must begin with vm-$vmid-\n" if $name && $name !~ /\Avm-\Q$vmid\E-/;
    $name ||= $class->find_free_diskname($storeid, $scfg, $vmid, 'raw');
    $class->_disk($storeid, $scfg, $name)->create(size => int(ceil($kib) * 1024), policy => _policy($scfg));
    return $name;
}

sub free_image {
    my ($class, $storeid, $scfg, $volname) = @_;
    return $class->_disk($storeid, $scfg, $volname)->remove;
}

sub volume_size_info {
    my ($class, $scfg, $storeid, $volname, $timeout) = @_;
    my $volume = $class->_disk($storeid, $scfg, $volname, $timeout || $LIST_SECONDS)->show;
    my $size   = _number($volume->{size});
    return wantarray ? ($size, 'raw', _number($volume->{usedBytes}), _parent($scfg, $volume)) : $size;
}

sub _complete {
    my ($class, $storeid, $scfg, $volname) = @_;
    my $disk = $class->_disk($storeid, $scfg, $volname);
    die "Ashlar: the import of $volname has not ended: repeat it, or remove the disk\n"
        if $disk->show->{labels}{$IMPORTING};
    return $disk;
}

sub activate_volume {
    my ($class, $storeid, $scfg, $volname, $snapname) = @_;
    $class->map_volume($storeid, $scfg, $volname, $snapname);
    return 1;
}

sub map_volume {
    my ($class, $storeid, $scfg, $volname, $snapname) = @_;
    return $class->_complete($storeid, $scfg, $volname)->activate($snapname);
}

sub deactivate_volume {
    my ($class, $storeid, $scfg, $volname, $snapname) = @_;
    $class->_disk($storeid, $scfg, $volname)->deactivate($snapname);
    return 1;
}

sub volume_resize {
    my ($class, $scfg, $storeid, $volname, $bytes, $running, $snapname) = @_;
    die "Ashlar: a snapshot cannot be resized\n" if $snapname;
    $class->_disk($storeid, $scfg, $volname)->grow($bytes);
    return 1;
}

sub rename_volume {
    my ($class, $scfg, $storeid, $volname, $vmid, $target) = @_;
    $target ||= $class->find_free_diskname($storeid, $scfg, $vmid, 'raw');
    my $disk = $class->_disk($storeid, $scfg, $volname);
    $disk->delete_template_snapshot if $class->_is_template($target);
    $disk->rename_to($target);
    return "$storeid:$target";
}

sub create_base {
    my ($class, $storeid, $scfg, $volname) = @_;
    die "Ashlar: $volname is a template already\n" if $class->_is_template($volname);
    my $base = $volname =~ s/\Avm-/base-/r;
    my ($before, $after) = map { $class->_disk($storeid, $scfg, $_, $LIST_SECONDS) } $volname, $base;
    $class->rename_volume($scfg, $storeid, $volname, undef, $base) if $before->find || !$after->find;
    return $base;
}

sub clone_image {
    my ($class, $scfg, $storeid, $volname, $vmid, $snapname) = @_;
    die "Ashlar: a linked clone needs a template or a snapshot\n"
        if !$snapname && !$class->_is_template($volname);
    my $name = $class->find_free_diskname($storeid, $scfg, $vmid, 'raw');
    $class->_complete($storeid, $scfg, $volname)->clone_to($name, $snapname, _policy($scfg));
    return $name;
}

# ---- snapshots

sub volume_qemu_snapshot_method { return 'storage' }

sub volume_snapshot_needs_fsfreeze { return 1 }

sub volume_snapshot {
    my ($class, $scfg, $storeid, $volname, $snapname) = @_;
    return $class->_complete($storeid, $scfg, $volname)->take_snapshot($snapname);
}

sub volume_snapshot_delete {
    my ($class, $scfg, $storeid, $volname, $snapname) = @_;
    return $class->_disk($storeid, $scfg, $volname)->delete_snapshot($snapname);
}

sub volume_rollback_is_possible {
    my ($class, $scfg, $storeid, $volname, $snapname) = @_;
    $class->_disk($storeid, $scfg, $volname)->show_snapshot($snapname);
    return 1;
}

sub volume_snapshot_rollback {
    my ($class, $scfg, $storeid, $volname, $snapname) = @_;
    return $class->_disk($storeid, $scfg, $volname)->roll_back($snapname);
}

sub volume_snapshot_info {
    my ($class, $scfg, $storeid, $volname) = @_;
    my $disk      = $class->_disk($storeid, $scfg, $volname);
    my $snapshots = $disk->find ? $disk->snapshots : {};
    return { map { $_ => _snapshot_info($snapshots->{$_}) } keys %$snapshots };
}

sub _snapshot_info {
    my ($snapshot) = @_;
    my ($year, $month, $day, @time) = $snapshot->{at} =~ /(\d+)/g;
    return {
        id             => $snapshot->{id},
        timestamp      => timegm(@time[2, 1, 0], $day, $month - 1, $year),
        'virtual-size' => $snapshot->{size},
    };
}

# ---- export and import

sub volume_export_formats {
    my ($class, $scfg, $storeid, $volname, $snapname, $base, $all) = @_;
    return defined $base || $all ? () : ($STREAM);
}

sub volume_import_formats {
    my ($class, @arguments) = @_;
    return $class->volume_export_formats(@arguments);
}

sub _check_stream {
    my ($format, $base, $all) = @_;
    die "Ashlar: a disk is transferred only as $STREAM, in full and without its snapshots\n"
        if $format ne $STREAM || defined $base || $all;
    return;
}

# A snapshot stays active, because a guest may use it. The next deactivation ends that.
sub volume_export {
    my ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, @history) = @_;
    _check_stream($format, @history);
    my $send = sub {
        my ($snapshot) = @_;
        Ashlar::Proxmox::Stream::send_disk($stream, $class->map_volume($storeid, $scfg, $volname, $snapshot));
        return 1;
    };
    if ($snapname) {
        $send->($snapname);
        return;
    }

    # A guest may write meanwhile. Each step gets a time limit of its own.
    my $disk      = sub { $class->_disk($storeid, $scfg, $volname) };
    my $temporary = Ashlar::Proxmox::Disk::export_snapshot();
    $class->_complete($storeid, $scfg, $volname)->delete_snapshot($temporary);    # of a killed export
    my $done = eval {
        local @SIG{qw(HUP INT PIPE TERM)} = (sub { die "Ashlar: the export was interrupted\n" }) x 4;
        $disk->()->take_snapshot($temporary);
        $send->($temporary);
    };
    chomp(my $error = $@);
    eval { $disk->()->delete_snapshot($temporary); 1 }
        or warn "Ashlar: the snapshot $temporary of $volname remains until its next export: $@\n";
    die "$error\n" if !$done;
    return;
}

sub volume_import {
    my ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, @options) = @_;
    my ($base, $all, $may_rename) = @options;
    _check_stream($format, $base, $all);
    my $bytes = Ashlar::Proxmox::Stream::read_size($stream);
    my $name  = $class->cluster_lock_storage($storeid, $scfg->{shared}, undef,
        sub { $class->_allocate_import($storeid, $scfg, $volname, $bytes, $may_rename) });

    # Each step gets a time limit of its own.
    my $disk = sub { $class->_disk($storeid, $scfg, $name) };
    my $done = eval {
        Ashlar::Proxmox::Stream::receive_disk($stream, $disk->()->activate, $bytes);
        $disk->()->deactivate;
        $disk->()->remove_label($IMPORTING);
    };
    return "$storeid:$name" if $done;
    chomp(my $error = $@);
    eval { $disk->()->remove; 1 } or $error .= "; the incomplete disk $name remains";
    die "$error\n";
}

# Replaces what an interrupted import of the same disk has left, and returns the new disk's name.
sub _allocate_import {
    my ($class, $storeid, $scfg, $volname, $bytes, $may_rename) = @_;
    my (undef, $name, $vmid) = $class->parse_volname($volname);
    my $prefix = $scfg->{'ashlar-prefix'};
    my @unfinished = _api($storeid, $scfg, $LIST_SECONDS)
        ->list('/volumes', prefix => $prefix, label => "$IMPORTING=$prefix$volname");
    $class->free_image($storeid, $scfg, substr $_->{name}, length $prefix) for @unfinished;

    if ($may_rename && $class->_disk($storeid, $scfg, $name)->find) {
        $name = $class->find_free_diskname($storeid, $scfg, $vmid, 'raw');
        $name =~ s/\Avm-/base-/ if $class->_is_template($volname);
    }
    $class->_disk($storeid, $scfg, $name)->create(
        size   => int(ceil($bytes / 512) * 512),
        policy => _policy($scfg),
        labels => { $IMPORTING => $prefix . $volname });
    return $name;
}

1;
