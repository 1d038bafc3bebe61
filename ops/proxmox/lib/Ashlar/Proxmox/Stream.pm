package Ashlar::Proxmox::Stream;

# The format raw+size: the size as 64 bits in little-endian order, then the disk's content.

use strict;
use warnings;

use Fcntl qw(O_RDONLY O_WRONLY SEEK_END SEEK_SET);
use IO::Handle;
use List::Util qw(min);

my $HEADER_BYTES = 8;
my $CHUNK_BYTES  = 64 * 1024;

sub _read {
    my ($file, $bytes) = @_;
    my $data = q{};
    while (length $data < $bytes) {
        my $count = sysread $file, $data, $bytes - length $data, length $data;
        next                                   if !defined $count && $!{EINTR};
        die "Ashlar: a read has failed: $!\n"  if !defined $count;
        die "Ashlar: the image is truncated\n" if !$count;
    }
    return $data;
}

sub _write {
    my ($file, $data) = @_;
    while (length $data) {
        my $count = syswrite $file, $data;
        die "Ashlar: a write has failed: $!\n" if !defined $count && !$!{EINTR};
        substr $data, 0, $count // 0, q{};
    }
    return;
}

sub _seek {
    my ($disk, $offset, $whence) = @_;
    return sysseek($disk, $offset, $whence) || die "Ashlar: a seek has failed: $!\n";
}

sub send_disk {
    my ($stream, $path) = @_;
    sysopen my $disk, $path, O_RDONLY or die "Ashlar: cannot open $path: $!\n";
    my $remaining = _seek($disk, 0, SEEK_END);
    _seek($disk, 0, SEEK_SET);
    _write($stream, pack 'Q<', $remaining);
    while ($remaining > 0) {
        _write($stream, _read($disk, min($remaining, $CHUNK_BYTES)));
        $remaining -= $CHUNK_BYTES;
    }
    return;
}

sub read_size {
    my ($stream) = @_;
    return unpack 'Q<', _read($stream, $HEADER_BYTES);
}

# The disk must be new, because zeros are skipped.
sub receive_disk {
    my ($stream, $path, $bytes) = @_;
    sysopen my $disk, $path, O_WRONLY or die "Ashlar: cannot open $path: $!\n";
    my $offset = 0;
    while ($offset < $bytes) {
        my $data = _read($stream, min($bytes - $offset, $CHUNK_BYTES));
        if ($data ne "\0" x length $data) {
            _seek($disk, $offset, SEEK_SET);
            _write($disk, $data);
        }
        $offset += length $data;
    }
    die "Ashlar: the image is longer than its header says\n" if sysread $stream, my $extra, 1;
    $disk->sync or die "Ashlar: cannot flush $path: $!\n";
    return;
}

1;
