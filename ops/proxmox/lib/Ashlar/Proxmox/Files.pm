package Ashlar::Proxmox::Files;

# Reads and writes small files: attributes in sysfs, the host's NQN, and tokens.

use strict;
use warnings;

use Exporter qw(import);
use Fcntl    qw(O_CREAT O_TRUNC O_WRONLY);

our @EXPORT_OK = qw(read_line read_text write_file);

# Returns the bytes of a file, or an empty string if it cannot be read.
sub read_text {
    my ($path) = @_;
    open my $file, '<:raw', $path or return q{};
    my $text = do { local $/ = undef; <$file> } // q{};
    close $file or return q{};
    return $text;
}

# Returns the first line of an ASCII text that is neither empty nor a comment, or an empty string if
# there is none or the file cannot be read. An editor may have saved it as UTF-16, or with a byte-order mark.
sub read_line {
    my ($path) = @_;
    my $text = read_text($path);
    $text =~ s/\A (?: \xEF\xBB\xBF | \xFF\xFE | \xFE\xFF )//x;
    $text =~ tr/\r\0/\n/d;
    my ($line) = $text =~ /^\h*([^#\s].*?)\h*$/m;
    return $line // q{};
}

# Returns false on failure, with the cause in $!. Only its owner can read a new file.
sub write_file {
    my ($path, $text) = @_;
    sysopen my $file, $path, O_WRONLY | O_CREAT | O_TRUNC, oct 600 or return;
    print {$file} $text or return;
    return close $file;
}

1;
