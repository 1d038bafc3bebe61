package Ashlar::Proxmox::Disk;

# One disk of Proxmox: its volume, its snapshots, and its attachment to this host. Repeating a method
# completes what a killed call has left.

use strict;
use warnings;

use File::Path    qw(make_path);
use Sys::Hostname qw(hostname);

use Ashlar::Proxmox::Api;
use Ashlar::Proxmox::Guests;
use Ashlar::Proxmox::Nvme;

# The prefix keeps Proxmox's snapshots apart from those of schedules and backups.
my $SNAPSHOT_PREFIX = 'pve-';
my $TEMPLATE        = 'template';

# The fields are api, storeid, prefix, name, and auth if the host connects with its key.
sub new {
    my ($class, %fields) = @_;
    my $url = '/volumes/' . Ashlar::Proxmox::Api::escape($fields{prefix} . $fields{name});
    return bless { %fields, url => $url }, $class;
}

# Proxmox asks for this path before a disk exists, so it is a link that activation creates.
sub link_path {
    my ($storeid, $name, $snapshot) = @_;
    my ($path) = ("$storeid/$name" . ($snapshot ? "\@$snapshot" : q{})) =~ m{\A(\w[\w.-]*/\w[\w.@-]*)\z}a
        or die "Ashlar: invalid name of a disk or snapshot\n";
    return "/dev/ashlar/$path";
}

# Returns the name of this node's temporary snapshots. No snapshot of Proxmox has a dot in its name.
sub export_snapshot {
    my ($node) = hostname() =~ /\A([\w-]*)/a;
    return "export.$node";
}

sub _host {
    my ($self) = @_;
    return $self->{auth} ? Ashlar::Proxmox::Nvme::authenticated_nqn() : Ashlar::Proxmox::Nvme::host_nqn();
}

sub _link {
    my ($self, $snapshot) = @_;
    return link_path($self->@{qw(storeid name)}, $snapshot);
}

sub _request {
    my ($self, $method, $below, %options) = @_;
    return $self->{api}->request($method, $self->{url} . $below, %options);
}

sub _snapshot {
    my ($name) = @_;
    return Ashlar::Proxmox::Api::escape($SNAPSHOT_PREFIX . $name);
}

sub _query {
    my ($snapshot) = @_;
    return $snapshot ? '?snapshot=' . _snapshot($snapshot) : q{};
}

sub show {
    my ($self) = @_;
    return $self->_request(GET => q{});
}

sub find {
    my ($self) = @_;
    return $self->_request(GET => q{}, ignore => 'NOT_FOUND');
}

sub create {
    my ($self, %fields) = @_;
    return $self->{api}
        ->request(POST => '/volumes', body => { %fields, name => $self->{prefix} . $self->{name} });
}

sub remove_label {
    my ($self, $key) = @_;
    return $self->_request(PATCH => '/labels', body => { remove => [$key] });
}

# The publication is shared, because a migration activates the disk on two hosts.
sub _publish {
    my ($self, $snapshot, %fields) = @_;
    return $self->_request(
        POST => '/publications' . _query($snapshot),
        body => { node => $self->_host, shared => \1, %fields });
}

# Lets this node keep its new publication only if no other node may write to the disk. Each node
# publishes before it looks, so at least one of two sees the other.
sub _exclude_others {
    my ($self) = @_;
    return if $self->{name} =~ /\Abase-/;    # a template is only read
    my @others = grep { $_->{node} ne $self->_host && !$_->{readOnly} } $self->{api}->list("$self->{url}/publications");
    return if !@others || ($self->show->{labels}{access} // q{}) eq 'shared';
    my $claim = Ashlar::Proxmox::Guests::claim($self->@{qw(storeid name)});
    return if $claim eq 'join' && @others == 1;
    return $self->_publish(undef, only => \1) if $claim eq 'take';
    $self->deactivate;
    die "Ashlar: $self->{name} is active on the node $others[0]{node}: stop its guest there, or fence that node with"
        . " 'ashlar volume unpublish $self->{prefix}$self->{name}'\n";
}

# Returns the path.
sub activate {
    my ($self, $snapshot) = @_;
    my $link   = $self->_link($snapshot);
    my $target = $self->_publish($snapshot)->{nvme};
    my $is_new = !Ashlar::Proxmox::Nvme::is_connected($target->{subsystem});
    $self->_exclude_others if $is_new && !$snapshot;
    my $device = Ashlar::Proxmox::Nvme::attach($target, $self->{auth});
    Ashlar::Proxmox::Nvme::declare_new($device) if $is_new && !$snapshot;

    # The link may be left from an earlier disk of this name.
    make_path($link =~ s{/[^/]+\z}{}r);
    symlink $device, "$link~$$" or die "Ashlar: cannot create $link: $!\n";
    rename "$link~$$", $link or die "Ashlar: cannot replace $link: $!\n";
    return $link;
}

# With 'discard', the disk's content is no longer needed, and is not flushed.
sub deactivate {
    my ($self, $snapshot, %options) = @_;
    my $own = '/publications/'
        . Ashlar::Proxmox::Api::escape($self->_host)
        . _query($snapshot);
    my $durable = 1;

    # The publication identifies the device. The link might lead to a disk that has been renamed.
    if (my $publication = $self->_request(GET => $own, ignore => 'NOT_FOUND')) {
        Ashlar::Proxmox::Nvme::check_unused($publication->{nvme}{device});
        $durable = Ashlar::Proxmox::Nvme::flush($publication->{nvme}) if !$snapshot && !$options{discard};
        Ashlar::Proxmox::Nvme::detach($publication->{nvme}{subsystem});
        $self->_request(DELETE => $own, ignore => 'NOT_FOUND');
    }
    unlink $self->_link($snapshot);
    die "Ashlar: $self->{name} is deactivated, but its last writes may be lost: the flush has failed\n"
        if !$durable;
    return;
}

sub _deactivate_with_snapshots {
    my ($self, %options) = @_;
    $self->deactivate($_) for map { /@([\w.-]+)\z/a } glob $self->_link . '@*';
    return $self->deactivate(undef, %options);
}

sub remove {
    my ($self) = @_;
    my $volume = $self->find or return;
    die "Ashlar: $volume->{name} is protected from deletion: run 'ashlar volume unprotect $volume->{name}' first\n"
        if $volume->{deleteProtection};

    $self->_deactivate_with_snapshots(discard => 1);

    # Another host that sends no I/O would keep its paths to a deleted volume.
    $self->_request(DELETE => '/publications', ignore => 'NOT_FOUND') if !$volume->{rewrite};
    $self->_request(
        DELETE => '?force=true&snapshots=true',
        etag   => $volume->{etag},
        ignore => 'NOT_FOUND');
    return;
}

# Frees the old name, which Proxmox allocates again. The lease ends a moment after the last host has left.
sub rename_to {
    my ($self, $name) = @_;
    $self->_deactivate_with_snapshots;
    $self->_request(DELETE => '/publications');
    my @rename = (POST => '/rename', body => { name => $self->{prefix} . $name, force => \1 });
    return if $self->_request(@rename, retry => 'IN_USE', ignore => 'IN_USE');

    # A resync holds the lease. A publication shows that no NBD client, which needs the name, does.
    $self->_publish;
    $self->_request(@rename);
    ref($self)->new(%$self, name => $name)->deactivate;
    return;
}

sub grow {
    my ($self, $bytes) = @_;
    $self->_request(POST => '/grow', body => { size => int $bytes });
    Ashlar::Proxmox::Nvme::await_size($self->activate, $bytes) if -b $self->_link;
    return;
}

# Returns the snapshots of Proxmox by their names.
sub snapshots {
    my ($self) = @_;
    return { map { $_->{name} =~ /\A\Q$SNAPSHOT_PREFIX\E([^.]+)\z/ ? ($1 => $_) : () }
            $self->{api}->list("$self->{url}/snapshots") };
}

sub show_snapshot {
    my ($self, $name) = @_;
    return $self->_request(GET => '/snapshots/' . _snapshot($name));
}

sub take_snapshot {
    my ($self, $name) = @_;
    $self->_request(POST => '/snapshots', body => { name => $SNAPSHOT_PREFIX . $name });
    return;
}

sub delete_snapshot {
    my ($self, $name) = @_;
    $self->deactivate($name);
    $self->_request(DELETE => '/snapshots/' . _snapshot($name), ignore => 'NOT_FOUND');
    return;
}

sub roll_back {
    my ($self, $name) = @_;
    my $api    = $self->{api};
    my $volume = $self->show_snapshot($name)->{volume};
    $self->deactivate;
    $api->await_job($_) for grep { ($_->{volume} // q{}) eq $volume } $api->list('/jobs');

    # This fences a dead host. An interrupted revert has done that already.
    $self->_request(DELETE => '/publications') if !$self->show->{rewrite};
    $api->run_job("$self->{url}/snapshots/" . _snapshot($name) . '/revert?deletePrevious=true');
    return;
}

# Without a snapshot, this disk is a template. Its first clone takes the snapshot that all share.
sub clone_to {
    my ($self, $name, $snapshot, $policy) = @_;
    $self->_request(POST => '/snapshots', body => { name => $TEMPLATE }, ignore => 'ALREADY_EXISTS')
        if !$snapshot;
    $self->_request(
        POST => '/snapshots/' . ($snapshot ? _snapshot($snapshot) : $TEMPLATE) . '/clone',
        body => { name => $self->{prefix} . $name, policy => $policy });
    return;
}

# A disk that becomes a template may have been one before, with other content.
sub delete_template_snapshot {
    my ($self) = @_;
    $self->_request(DELETE => "/snapshots/$TEMPLATE", ignore => 'NOT_FOUND');
    return;
}

1;
