package Ashlar::Proxmox::Api;

# A client of the management API for one call of the plugin. It tries every instance, and repeats a
# change with its idempotency key. All its requests share one deadline.

use strict;
use warnings;

use HTTP::Tiny;
use List::Util  qw(any max min);
use Time::HiRes qw(CLOCK_MONOTONIC clock_gettime sleep);

use Ashlar::Proxmox::Files qw(read_line);

# The time for one instance to answer. It grows with each round over the instances.
my $READ_SECONDS   = 2;
my $CHANGE_SECONDS = 15;

my $PAUSE_SECONDS = 0.25;
my $RETRY_SECONDS = 5;
my $JOB_ATTEMPTS  = 3;
my $NO_RESPONSE   = 599;    # the status that HTTP::Tiny reports then
my %TRANSIENT     = map { $_ => 1 } 408, 429, 502, 503, 504, $NO_RESPONSE;

my $HOST = qr/[\w.-]+ | \[[\da-f:]+\]/aix;
my $JSON = (eval { require JSON::XS; JSON::XS->new } // do { require JSON::PP; JSON::PP->new })
    ->utf8->canonical;

# When each instance last failed in this process. Proxmox's daemons then try it last.
my %failed_at;

sub now { return clock_gettime(CLOCK_MONOTONIC) }

sub escape {
    my ($text) = @_;
    return $text =~ s/([^\w.-])/sprintf '%%%02X', ord $1/ager;
}

# The settings are addresses, token, seconds, and optionally ca_file.
sub new {
    my ($class, %settings) = @_;
    my @urls = map { _url($_) } grep { length } split /[\s,;]+/, $settings{addresses};
    die "Ashlar: ashlar-api has no address\n" if !@urls;
    my $http = HTTP::Tiny->new(
        agent        => 'ashlar-proxmox',
        max_redirect => 0,
        verify_SSL   => 1,
        SSL_options  => { $settings{ca_file} ? (SSL_ca_file => $settings{ca_file}) : () },
        map { $_ => undef } qw(proxy http_proxy https_proxy),
    );
    return bless { %settings, urls => \@urls, http => $http, began => now() }, $class;
}

sub _url {
    my ($address) = @_;
    my ($scheme, $host, $rest) =
        $address =~ m{\A (https?) :// ($HOST) ((?::\d+)? (?:/[\w.~-]+)*) /? \z}aix
        or die "Ashlar: '$address' is not a URL such as https://10.0.0.1:10881\n";
    die "Ashlar: $address would send the token unencrypted: use https\n"
        if lc $scheme eq 'http' && $host !~ /\A (?: localhost | 127[.\d]+ | \[::1\] ) \z/ix;
    return lc($scheme) . "://$host$rest";
}

# Starts the time limit again, after work that takes as long as its data needs.
sub restart_timer {
    my ($self) = @_;
    $self->{began} = now();
    return;
}

sub _seconds_left {
    my ($self) = @_;
    return $self->{began} + $self->{seconds} - now();
}

sub _new_key { return read_line('/proc/sys/kernel/random/uuid') }

# Returns the decoded answer. The options are:
#   body     the request's fields
#   etag     the value of If-Match
#   ignore   an error code for which to return nothing instead of dying
#   retry    an error code after which to try again for a few seconds
sub request {
    my ($self, $method, $path, %options) = @_;
    my %headers = (authorization => "Bearer $self->{token}", 'content-type' => 'application/json');
    $headers{'idempotency-key'} = $options{key} // _new_key() if $method ne 'GET';
    $headers{'if-match'}        = $options{etag}              if $options{etag};
    my %message = (headers => \%headers);
    $message{content} = $JSON->encode($options{body}) if $options{body};

    my ($succeeded, $answer) = $self->_exchange($method, $path, \%message);
    my $until = now() + $RETRY_SECONDS;
    while (!$succeeded && _is($answer, $options{retry}) && now() < $until) {
        sleep $PAUSE_SECONDS;
        ($succeeded, $answer) = $self->_exchange($method, $path, \%message);
    }
    return $answer if $succeeded;
    return         if _is($answer, $options{ignore});
    die 'Ashlar: ' . _describe($answer) . "\n";
}

# It compares the type, because an unknown route has the code of a missing volume.
sub _is {
    my ($problem, $code) = @_;
    return $code && $problem->{type} eq "urn:ashlar:error:$code";
}

sub _describe {
    my ($problem) = @_;
    my $advice = _is($problem, 'NOT_FOUND:route') ? '; check ashlar-api, or upgrade Ashlar' : q{};
    return _one_line("$problem->{detail} ($problem->{code})$advice");
}

sub _one_line {
    my ($text) = @_;
    return $text =~ s/[^!-~]+/ /gr =~ s/ \z//r;
}

# Returns whether the request succeeded, and its answer or problem document.
sub _exchange {
    my ($self, $method, $path, $message) = @_;
    my (%errors, %untrusted, $timeout);
    while ($self->_seconds_left > 0 && any { !$untrusted{$_} } $self->{urls}->@*) {
        $timeout += $method eq 'GET' ? $READ_SECONDS : $CHANGE_SECONDS;
        for my $url (sort { ($failed_at{$a} // 0) <=> ($failed_at{$b} // 0) } $self->{urls}->@*) {
            last if $self->_seconds_left <= 0;
            $self->{http}->timeout(max($PAUSE_SECONDS, min($timeout, $self->_seconds_left)));
            my $response = $self->{http}->request($method, "$url/v1$path", $message);
            my $answer   = _decode($response);
            return ($response->{success}, $answer) if $answer && !$TRANSIENT{ $response->{status} };

            $failed_at{$url} = now();
            $errors{$url}    = $answer ? _describe($answer) : _cause($response);
            $untrusted{$url} = $errors{$url} =~ /certificate verify|hostname verif|SSL_ca_file/;
        }
        sleep $PAUSE_SECONDS;
    }
    my $causes = join '; ', map { "$_: $errors{$_}" } sort keys %errors;
    $causes .= '; check ashlar-ca and the certificate' if any { $_ } values %untrusted;
    die 'Ashlar: the API is unavailable: ' . ($causes || 'the time limit has passed') . "\n";
}

# Returns nothing for a response that is not from Ashlar, such as the error page of a proxy.
sub _decode {
    my ($response) = @_;
    return {} if $response->{status} == 204;
    my $answer = eval { $JSON->decode($response->{content}) };
    return if ref $answer ne 'HASH';
    return if !$response->{success} && ($answer->{type} // q{}) !~ /\Aurn:ashlar:/;
    return $answer;
}

sub _cause {
    my ($response) = @_;
    return _one_line($response->{content}) if $response->{status} == $NO_RESPONSE;
    return "HTTP status $response->{status}, without an answer of Ashlar";
}

# Returns the items of all pages.
sub list {
    my ($self, $path, %query) = @_;
    my @items;
    @query{qw(limit cursor)} = (500, q{});
    while (defined $query{cursor}) {
        my $page = $self->request(GET => "$path?" . $self->{http}->www_form_urlencode(\%query));
        push @items, $page->{items}->@*;
        $query{cursor} = $page->{next};
    }
    return @items;
}

# Runs a job to its end, and starts it again if its instance dies.
sub run_job {
    my ($self, $path) = @_;
    my $key = _new_key();
    for (1 .. $JOB_ATTEMPTS) {
        my $job = $self->await_job($self->_start_job($path, $key));
        return                                           if $job->{state} eq 'succeeded';
        die 'Ashlar: ' . _describe($job->{error}) . "\n" if $job->{error};
        last                                             if $job->{cancelled};
    }
    die "Ashlar: the job was interrupted; see 'ashlar job list'\n";
}

# Waits while the token has its maximum number of jobs.
sub _start_job {
    my ($self, $path, $key) = @_;
    my $job;
    while (!($job = $self->request(POST => $path, key => $key, ignore => 'IN_USE'))) {
        my ($running) = grep { $_->{state} eq 'running' } $self->list('/jobs');
        return $self->request(POST => $path, key => $key) if !$running;
        $self->await_job($running);
    }
    return $job;
}

sub await_job {
    my ($self, $job) = @_;
    while ($job->{state} eq 'running') {
        sleep $PAUSE_SECONDS;
        $self->restart_timer;
        $job = $self->request(GET => "/jobs/$job->{id}");
    }
    return $job;
}

1;
