# The command that `incumbent run` runs under faults: perl command.pl LOG
#
# Two processes of one group each append a heartbeat line, TOKEN PID NANOS, to LOG, using the
# machine's monotonic clock. On SIGTERM the parent exits; the child ignores the signal.
use strict;
use warnings;
use Config ();

use constant MONOTONIC => 1;
use constant SECOND    => 1_000_000_000;
use constant PAUSE     => 0.02;

my %CLOCK_GETTIME = (x86_64 => 228, aarch64 => 113);
my ($machine) = $Config::Config{archname} =~ /^([^-]+)-linux/;
my $call = $CLOCK_GETTIME{$machine // ''} // die "no clock on this machine\n";

sub nanos {
    my $timespec = "\0" x 16;
    syscall($call, MONOTONIC, $timespec) == 0 or die "clock_gettime: $!\n";
    my ($seconds, $nanos) = unpack 'q2', $timespec;
    return $seconds * SECOND + $nanos;
}

open my $log, '>>', $ARGV[0] or die "$ARGV[0]: $!\n";
my $terminated = 0;
my $parent = fork // die "fork: $!\n";
$SIG{TERM} = $parent ? sub { $terminated = 1 } : 'IGNORE';
until ($terminated) {
    syswrite $log, "$ENV{INCUMBENT_TOKEN} $$ " . nanos() . "\n";
    select undef, undef, undef, PAUSE;
}
