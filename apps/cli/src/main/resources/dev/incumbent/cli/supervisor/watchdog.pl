# The watchdog of `incumbent run`: starts the command in its own process group and kills that group
# before the lease ends, even if the wrapper (the JVM that started this script) is paused or dead.
# It also kills the groups that the command's descendants create, unless they call setsid, and the
# sessions that su, runuser and sudo create for it.
# It requires Linux with /proc and the modules of Debian's essential package perl-base.
#
# From the wrapper, one per line. Times are nanoseconds on this script's monotonic clock:
#   arg HEX · env HEX (NAME=value)      before `start`; the bytes, in hexadecimal
#   start TERM KILL GRACE MARGIN LINGER starts the command, unless TERM has passed (`late`)
#   deadline TERM KILL                  a renewal; never moves anything backward
#   freeze                              from now on `deadline` does nothing
#   stop                                TERM now, KILL after GRACE or at KILL, whichever is first
#   signal NAME                         sent to the group
# To the wrapper:
#   hello PID CLOCK                     CLOCK is read before the line is sent
#   late · forked PGID STARTTIME · executing · refused ERRNO TEXT
#   lingering                           the command has ended by itself, and other processes remain
#   adopted [PGID STARTTIME]…           all other current groups that belong to the command
#   detached PID…                       processes that left these groups, and outlive a stopped command
#   stopping CAUSE · killing            CAUSE: deadline, wall, stop, wrapper or leftover
#   ended exit|signal N empty|occupied · stuck PID… · broken TEXT
#
# On each wake-up, this script checks the wall clock, then the wrapper's messages, then the
# deadline. So if the script is paused, it misses neither an expiry nor a renewal that was
# acknowledged meanwhile. A renewal never cancels a stop.
use strict;
use warnings;
use Config ();
use Errno  ();
use POSIX  ();
use Socket ();

use constant SECOND => 1_000_000_000;

# What survives SIGKILL for this long is reported as stuck.
use constant STUCK_AFTER  => 5 * SECOND;
use constant LONGEST_LINE => 1 << 20;
use constant {REALTIME => 0, MONOTONIC => 1};

# The fields that `stat_of` returns.
use constant {ALIVE => 0, START => 1, GROUP => 2, WAIT_STATUS => 3, SESSION => 4, PARENT => 5, NAME => 6};

die "perl without 64-bit integers\n" if length(pack 'j', 0) < 8;

# ---------------------------------------------------------------------------------------------
# Clocks. A reading is a pair (lower bound, upper bound). CLOCK_MONOTONIC is the clock of the JVM's
# System.nanoTime. Neither advances while the machine is suspended, so they never drift apart and
# one handshake is enough. A suspend is detected on the wall clock instead.

my %CLOCK_GETTIME = (
    x86_64      => 228,
    aarch64     => 113,
    riscv64     => 113,
    loongarch64 => 113,
    ppc64le     => 246,
    powerpc64le => 246,
    s390x       => 260,
);
my $LONG_BYTES = length pack 'l!', 0;
my ($MACHINE) = $Config::Config{archname} =~ /^([^-]+)-linux/;
my $GETTIME_CALL = syscall_number($MACHINE // '');
my $PRECISE      = is_precise();
my $TICK         = SECOND / POSIX::sysconf(POSIX::_SC_CLK_TCK());
my $FIRST_TICK   = (POSIX::times())[0];

sub syscall_number {
    my ($machine) = @_;
    return $CLOCK_GETTIME{$machine} if $LONG_BYTES == 8;
    # clock_gettime64 has the same number on these 32-bit architectures.
    return $machine =~ /^(?:i[3-6]86|arm|powerpc)$/ ? 403 : undef;
}

# Verifies that the system call is clock_gettime, by comparing its wall clock with Perl's.
sub is_precise {
    my $wall = defined $GETTIME_CALL ? clock_gettime(REALTIME) : undef;
    return defined $wall && abs($wall / SECOND - time) < 2;
}

sub clock_gettime {
    my ($clock) = @_;
    my $timespec = "\0" x 16;
    return undef if syscall($GETTIME_CALL, $clock, $timespec) != 0;
    my ($seconds, $nanos) = unpack 'q2', $timespec;
    return $seconds * SECOND + $nanos;
}

sub monotonic {
    if ($PRECISE) {
        my $now = clock_gettime(MONOTONIC);
        return ($now, $now);
    }
    my $ticks = (POSIX::times())[0] - $FIRST_TICK;
    $ticks &= 0xffff_ffff if $LONG_BYTES == 4;
    return ($ticks * $TICK, ($ticks + 1) * $TICK);
}

sub wall {
    if ($PRECISE) {
        my $now = clock_gettime(REALTIME);
        return ($now, $now);
    }
    my $seconds = time;
    return ($seconds * SECOND, ($seconds + 1) * SECOND);
}

# Wall clock minus monotonic clock: the smallest seen since the last renewal, so that setting the
# wall clock back extends nothing.
my $offset;

# Returns (time, gain): an upper bound of the monotonic clock, and how far the wall clock has run
# ahead of it since the last renewal. The wall clock is read between two monotonic readings, so a
# pause here cannot cause a false gain, and can hide a real one only until the next call.
sub look {
    my ($before) = monotonic();
    my ($wall_from, $wall_to) = wall();
    my (undef, $after) = monotonic();
    my $most = $wall_to - $before;
    $offset = $most if !defined $offset || $most < $offset;
    my $gain = $wall_from - $after - $offset;
    return ($after, $gain > 0 ? $gain : 0);
}

# The time to compare with deadlines. It follows whichever clock has advanced further.
sub now {
    my ($time, $gain) = look();
    return $time + $gain;
}

# ---------------------------------------------------------------------------------------------
# State. Times are on the clock of `now`.

my ($wrapper, $inbox) = (undef, '');
my $wrapper_group = getpgrp;
my ($own_start, $own_session) = (stat_of($$))[START, SESSION];
my (@arguments, %environment);
my ($term_at, $kill_at, $grace, $margin, $linger, $frozen);
my ($pid, $exec_status, $exec_error);    # The command: process and group id.
my ($interrupted, $linger_until, $stop_at, $killed_at);
my (@members, $terminal, $child_changed, $finished);
my %adopted;        # Id of a group or session => its leader's start time, or 0 if that has exited.
my %descendants;    # Process => start time.
my %unrelated;      # Process => group. A scan does not read these again.
my ($scan_at, $reported_adopted) = (0, 'adopted');

sub report {
    my ($line) = @_;
    # Never blocks: the few reports fit in the socket's buffer, even if the wrapper reads none.
    syswrite $wrapper, "$line\n" if $wrapper;
}

# ---------------------------------------------------------------------------------------------
# Signals. This process ignores everything but SIGKILL and SIGSTOP. A signal for the command reaches
# its group directly (from a terminal or service manager) or through the wrapper, and arrives once
# (under systemd, with KillMode=mixed). The command starts with the wrapper's original dispositions,
# so ignored signals stay ignored (nohup).

my @GUARDED = grep { exists $SIG{$_} }
    qw(HUP INT QUIT PIPE ALRM TERM USR1 USR2 TSTP TTIN TTOU XCPU XFSZ VTALRM PROF IO PWR STKFLT);
my @RESTORED = grep { ($SIG{$_} // '') ne 'IGNORE' } @GUARDED, 'CHLD';

sub guard_signals {
    # The JVM blocks some signals in its threads; a child inherits that.
    POSIX::sigprocmask(POSIX::SIG_SETMASK(), POSIX::SigSet->new);
    $SIG{$_}   = 'IGNORE' for @GUARDED;
    $SIG{CHLD} = sub { $child_changed = 1 };
}

sub signal_group {
    my ($name) = @_;
    # Also signal the group leader, which may have moved to another group. It is not reaped until
    # the group is empty, so neither id can have been reused.
    kill $name, -$pid;
    kill $name, $pid if getpgrp($pid) != $pid;
}

sub signal_adopted {
    my ($name) = @_;
    forget_reused();
    kill $name, map { -$_ } keys %adopted;
}

sub signal_all {
    signal_group(@_);
    signal_adopted(@_);
}

# ---------------------------------------------------------------------------------------------
# Descendants. A group that one creates, as `timeout` and `set -m` do, is adopted as part of the
# command. So is a session in which su, runuser or sudo runs its child. Only the child's parent shows
# that, and a signal can end both. So a scan precedes the first signal, and also runs periodically,
# for signals from elsewhere and for a late wake-up.

my %PRCTL = (
    (map { $_ => 157 } qw(x86_64)),
    (map { $_ => 167 } qw(aarch64 riscv64 loongarch64)),
    (map { $_ => 171 } qw(ppc64le powerpc64le powerpc)),
    (map { $_ => 172 } qw(s390x arm i386 i486 i586 i686)),
);
use constant PR_SET_CHILD_SUBREAPER => 36;
my $CHILDREN = "/proc/$$/task/$$/children";

# Becomes the parent of each descendant whose own parent exits, however soon after its start. Where
# that is not possible, an orphan is known only if a scan has seen it with its parent.
sub inherit_orphans {
    syscall $PRCTL{$MACHINE}, PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0 if $PRECISE && -r $CHILDREN;
}

# Waits for each by its id, because the command must stay a zombie.
sub reap_orphans {
    open my $file, '<', $CHILDREN or return;
    waitpid $_, POSIX::WNOHANG() for grep { $_ != $pid } split ' ', <$file> // '';
}

sub processes {
    opendir my $processes, '/proc' or return;
    return grep {/^\d+$/} readdir $processes;
}

sub is_member {
    my ($process, $stat) = @_;
    return $process == $pid || $stat->[GROUP] == $pid || grep { exists $adopted{$_} } @$stat[GROUP, SESSION];
}

# Unlike the command, an adopted leader is reaped by another process, so its id can be reused.
sub forget_reused {
    delete @adopted{ grep { ((stat_of($_))[START] // $adopted{$_}) != $adopted{$_} } keys %adopted };
}

# Gives up at the time $until, if there is one, so that it delays no signal that is due.
sub scan {
    my ($until) = @_;
    return if defined $until && now() >= $until;
    my (%table, %skipped);
    my @all = processes();
    forget_reused();
    for my $process (reverse @all) {
        if (exists $unrelated{$process} && $unrelated{$process} == getpgrp $process) {
            $skipped{$process} = $unrelated{$process};
            next;
        }
        return record_descendants(\%table) if defined $until && now() >= $until;
        my @stat = stat_of($process) or next;
        $table{$process} = \@stat;
    }
    record_descendants(\%table, \%skipped);
    my %used = map { $_ => 1 } map { @$_[GROUP, SESSION] } values %table;
    delete @adopted{ grep { !$used{$_} && !kill(0, -$_) && $!{ESRCH} } keys %adopted };
    delete @descendants{ grep { !$table{$_} } keys %descendants };
    # A descendant looks unrelated for one scan if its parent exits during that scan.
    my @settled = grep { $table{$_}[START] < $own_start || $table{$_}[SESSION] != $own_session } keys %table;
    %unrelated = (%skipped, map { $_ => $table{$_}[GROUP] } grep { !exists $descendants{$_} } @settled);
    # A millisecond for each process keeps the cost low on a large host.
    $scan_at = (monotonic())[0] + (@all > 200 ? @all : 200) * SECOND / 1000;
}

# $skipped has the groups of the processes that $table lacks. It is undefined if the scan gave up.
sub record_descendants {
    my ($table, $skipped) = @_;
    my (%children, %visited);
    push @{ $children{ $table->{$_}[PARENT] } }, $_ for keys %$table;
    my $known = keys %adopted;
    my @queue = grep { is_member($_, $table->{$_}) || ($descendants{$_} // -1) == $table->{$_}[START] } keys %$table;
    push @queue, @{ $children{$$} // [] };
    while (my $process = shift @queue) {
        next if $visited{$process}++;
        my ($start, $group, $session) = @{ $table->{$process} }[START, GROUP, SESSION];
        $descendants{$process} = $start;
        push @queue, @{ $children{$process} // [] };
        $adopted{$group} //= $start if $group == $process && $group != $pid && is_below_su($process, $table);
        # The group of a process that is exiting can be 0 or -1, which mean more to `kill`.
        $adopted{$group} //= (stat_of($group))[START] // 0 if exists $adopted{$session} && $group > 1;
    }
    adopt_groups($table, $skipped, \%visited);
    record_descendants($table, $skipped) if keys %adopted > $known;
}

# The caller's groups are in the command's session too, and a descendant can join one of them. So a
# group is adopted only if its leader is a descendant, or has exited and left only descendants.
sub adopt_groups {
    my ($table, $skipped, $is_descendant) = @_;
    my %foreign = map { $_ => 1 } values %{ $skipped // {} },
        map { $table->{$_}[GROUP] } grep { !$is_descendant->{$_} } keys %$table;
    for my $stat (grep { $_->[SESSION] == $own_session } @$table{ keys %$is_descendant }) {
        my $group = $stat->[GROUP];
        next if $group <= 1 || grep { $group == $_ } $pid, $wrapper_group, $own_session;
        if    ($is_descendant->{$group})      { $adopted{$group} //= $table->{$group}[START] }
        elsif ($skipped && !$foreign{$group}) { $adopted{$group} //= 0 }
    }
}

# Whether it is the child of the command's su, runuser or sudo, or a descendant in that child's session.
sub is_below_su {
    my ($process, $table) = @_;
    my $session = $table->{$process}[SESSION];
    # Bounded, because an id that is reused during a scan could form a cycle.
    for (1 .. keys %$table) {
        $process = $table->{$process}[PARENT];
        my $stat = $table->{$process} or last;
        return 1 if $stat->[NAME] =~ /^(?:su|runuser|sudo)\z/ && is_member($process, $stat);
        last     if $stat->[SESSION] != $session;
    }
    return 0;
}

sub follow_descendants {
    if    (defined $killed_at)           { scan() }
    elsif (defined $stop_at)             { scan(kill_time()) }
    elsif ((monotonic())[0] >= $scan_at) { scan($term_at) }
    my $line = join ' ', 'adopted', map { ($_, $adopted{$_}) } first(1000, keys %adopted);
    return if !$wrapper || $line eq $reported_adopted;
    # The socket is writable only while most of its buffer is free, which leaves room for other reports.
    vec(my $writable = '', fileno $wrapper, 1) = 1;
    report($reported_adopted = $line) if select(undef, $writable, undef, 0) > 0;
}

sub report_detached {
    my @detached = grep {
        my @stat = stat_of($_);
        $stat[ALIVE] && $stat[START] == $descendants{$_} && !is_member($_, \@stat);
    } keys %descendants;
    report(join ' ', 'detached', first(16, @detached)) if @detached;
}

sub first {
    my ($count, @ids) = @_;
    @ids = sort { $a <=> $b } @ids;
    return splice @ids, 0, $count;
}

# ---------------------------------------------------------------------------------------------
# The terminal. If the wrapper is in the foreground, the command's group takes its place, so that it
# can read input and receives Ctrl-C. In a pipeline, the terminal stays with the pipeline.

sub find_terminal {
    return if !-t STDIN || -p STDOUT;
    open $terminal, '<&', \*STDIN or undef $terminal;
}

sub has_terminal {
    my ($group) = @_;
    return $terminal && (POSIX::tcgetpgrp(fileno $terminal) // -1) == $group;
}

# Also needed after the shell's `fg`, which knows only the wrapper's group.
sub lend_terminal {
    return if !has_terminal($wrapper_group);
    POSIX::tcsetpgrp(fileno $terminal, $pid);
    kill 'CONT', -$pid;
}

sub give_terminal_back {
    POSIX::tcsetpgrp(fileno $terminal, $wrapper_group) if $wrapper && has_terminal($pid);
}

# ---------------------------------------------------------------------------------------------
# The command.

# The child waits until its process id has been reported. If this script dies, either the wrapper
# knows which group to kill, or the command never started.
sub start_command {
    inherit_orphans();
    pipe my $go_reader, my $go or die "pipe: $!\n";
    pipe $exec_status, my $status_writer or die "pipe: $!\n";
    $pid = fork // die "fork: $!\n";
    if ($pid == 0) {
        close $go;
        become_command($go_reader, $status_writer);
    }
    POSIX::setpgid($pid, $pid);
    report("forked $pid " . (stat_of($pid))[START]);
    syswrite $go, 'x';
    $scan_at = (monotonic())[0] + SECOND / 20;
    detach();
}

sub become_command {
    my ($go, $status) = @_;
    POSIX::setpgid(0, 0);
    POSIX::_exit(125) if !sysread $go, my $byte, 1;
    POSIX::tcsetpgrp(fileno $terminal, $$) if has_terminal($wrapper_group);
    # Ignore Ctrl-Z: it would suspend the command while the wrapper keeps the leadership.
    @RESTORED = grep { $_ ne 'TSTP' } @RESTORED if $terminal;
    # Reading the terminal from the background would suspend the command, which would lead forever.
    open STDIN, '<', '/dev/null' if !$terminal && -t STDIN;
    $SIG{$_} = 'DEFAULT' for @RESTORED;
    %ENV = %environment;
    { no warnings 'exec'; exec { $arguments[0] } @arguments; }
    my ($number, $text) = ($! + 0, "$!");
    syswrite $status, "$number $text";
    POSIX::_exit(127);
}

# Releases what only the command should hold: files, pipe ends and the working directory.
sub detach {
    open STDIN,  '<', '/dev/null';
    open STDOUT, '>', '/dev/null';
    open STDERR, '>', '/dev/null';
    chdir '/';
    $0 = "incumbent companion of group $pid";
}

sub on_exec_status {
    sysread $exec_status, $exec_error, 512;
    close $exec_status;
    undef $exec_status;
    report(length $exec_error ? "refused $exec_error" : 'executing');
}

# Returns the fields from ALIVE to NAME, or nothing if the process does not exist. A process
# whose main thread has exited looks like a zombie while its other threads still run.
sub stat_of {
    my ($process) = @_;
    open my $file, '<', "/proc/$process/stat" or return;
    local $/;
    my $text = <$file> // return;
    my ($name, $rest) = $text =~ /\((.*)\) (.*)/s or return;
    my @field = split ' ', $rest;
    return ($field[0] !~ /[ZX]/ || $field[17] > 1, $field[19], $field[2], $field[49] // 0, @field[3, 1], $name);
}

sub is_alive {
    my ($alive) = stat_of($_[0]);
    return $alive;
}

sub members_among {
    return grep {
        my @stat = stat_of($_);
        $stat[ALIVE] && is_member($_, \@stat);
    } @_;
}

# Checks the known members first, and scans /proc only when none of them is alive.
sub live_members {
    @members = members_among(@members);
    return @members if @members;
    my @all = processes() or return $pid;
    return @members = members_among(@all);
}

# A scan misses a process that forks and exits meanwhile, and its child. A stopped group cannot fork.
# The last member may also have created a group since the last scan.
sub confirmed_members {
    my @alive = live_members();
    return @alive if @alive;
    scan();
    signal_all('STOP');
    scan();
    @alive = live_members();
    signal_all('CONT');
    return @alive;
}

sub begin_stop {
    my ($cause, $time) = @_;
    return if defined $stop_at;
    $stop_at = $time;
    $frozen  = 1 if $cause =~ /^(?:deadline|wall|wrapper)$/;
    scan($kill_at);
    # A stopped process does not handle TERM until it is continued.
    signal_all($_) for qw(TERM CONT);
    report('stopping ' . (defined $linger_until ? 'leftover' : $cause));
}

sub kill_time {
    my $after_grace = $stop_at + $grace;
    return $after_grace < $kill_at ? $after_grace : $kill_at;
}

sub expire {
    my $time = now();
    begin_stop('deadline', $time) if $time >= $term_at;
    return if !defined $stop_at || defined $killed_at || now() < kill_time();
    $killed_at = $time;
    signal_all('KILL');
    report('killing');
}

# The command has ended when the whole group has exited. Its leader stays a zombie until then, so
# that its id, which is also the group's, cannot be reused.
sub follow_command {
    undef $child_changed;
    reap_orphans();
    lend_terminal() if !defined $stop_at && !defined $linger_until;
    my ($runs, $status) = (stat_of($pid))[ALIVE, WAIT_STATUS];
    return if $runs && !defined $killed_at;
    my @alive = confirmed_members();
    return end_command() if !@alive;
    begin_linger($status) if !defined $stop_at && !defined $linger_until;
    begin_stop('leftover', now()) if !defined $linger_until || now() >= $linger_until;
    return if !defined $killed_at;
    signal_all('KILL');
    return if now() - $killed_at < STUCK_AFTER;
    report_detached();
    report(join ' ', 'stuck', first(16, @alive));
    $finished = 1;
}

# Gives the remaining processes time to finish, unless the command was told to end. Only their stop
# is postponed: the deadline applies as before.
sub begin_linger {
    my $signal = ($_[0] // 0) & 127;
    return if $interrupted || grep { $signal == $_ } POSIX::SIGHUP(), POSIX::SIGINT(), POSIX::SIGTERM();
    $linger_until = now() + $linger;
    # Ctrl-C must reach the wrapper, because a shell's background processes ignore it.
    give_terminal_back();
    report('lingering');
}

sub end_command {
    on_exec_status() if $exec_status;
    give_terminal_back();
    reap_orphans();
    waitpid $pid, 0;
    my $how = $? & 127 ? 'signal ' . ($? & 127) : 'exit ' . ($? >> 8);
    # kill(0) also finds processes that /proc hides, such as another user's. It finds unreaped
    # zombies too, which do not count.
    my $empty = !kill(0, -$pid) && $!{ESRCH} || zombies_only();
    report_detached() if defined $stop_at || $interrupted;
    report("ended $how " . ($empty ? 'empty' : 'occupied'));
    $finished = 1;
}

sub zombies_only {
    my @left = grep { ((stat_of($_))[GROUP] // 0) == $pid } processes();
    return @left && !grep { is_alive($_) } @left;
}

# ---------------------------------------------------------------------------------------------
# Messages from the wrapper.

my %ON = (
    arg => sub { push @arguments, pack 'H*', $_[0] // '' },
    env => sub {
        my ($name, $value) = split /=/, pack('H*', $_[0]), 2;
        $environment{$name} = $value;
    },
    start => sub {
        ($term_at, $kill_at, $grace, $margin, $linger) = @_;
        my ($time, $gain) = look();
        return start_command() if $time + $gain < $term_at && $gain <= $margin;
        report('late');
        $finished = 1;
    },
    deadline => sub {
        my ($term, $kill) = @_;
        return if $frozen || $kill <= $kill_at;
        ($term_at, $kill_at) = ($term, $kill);
        undef $offset;
    },
    freeze => sub { $frozen = 1 },
    stop   => sub { begin_stop('stop', now()) },
    signal => sub {
        my ($name) = @_;
        return begin_stop('stop', now()) if defined $linger_until;
        # A command that survives HUP has only reloaded its configuration.
        $interrupted = 1 if $name ne 'HUP';
        # Whatever created another group passes the signal on, or leaves that to be stopped as a leftover.
        scan($term_at);
        # A stopped process does not handle the signal until it is continued.
        signal_group($_) for $name, 'CONT';
    },
);

sub read_wrapper {
    my $count = sysread $wrapper, $inbox, 1 << 16, length $inbox;
    return if !defined $count && ($!{EAGAIN} || $!{EINTR});
    lose_wrapper() if !$count || length $inbox > LONGEST_LINE;
    while (!$finished && $inbox =~ s/^(.*)\n//) {
        my ($what, @values) = split ' ', $1;
        die "line out of place: $what\n" if !$pid != ($what =~ /^(?:arg|env|start)$/);
        $ON{$what}->(@values);
    }
}

sub lose_wrapper {
    close $wrapper;
    undef $wrapper;
    $finished = 1 if !$pid;
    begin_stop('wrapper', now()) if $pid;
}

# ---------------------------------------------------------------------------------------------
# The loop.

# The timeout of the next wait, in seconds. A wall-clock jump and the exit of a group cause no
# event, so they are polled for.
sub patience {
    return 1 if !$pid;
    return 0 if $child_changed;
    my $next = defined $stop_at ? kill_time() : $term_at;
    my $left = ($next - now()) / SECOND;
    my $look = defined $stop_at || defined $linger_until ? 0.01 : $margin / 4 / SECOND;
    $look = 0.25 if $look > 0.25;
    $left = $look if $left > $look || defined $killed_at;
    return $left > 0 ? $left : 0;
}

sub wait_for_something {
    my ($asked, $ready) = ('', '');
    vec($asked, fileno $_, 1) = 1 for grep {$_} $wrapper, $exec_status;
    my $count = select $ready = $asked, undef, undef, patience();
    $ready = '' if $count <= 0;
    return ($wrapper && vec($ready, fileno $wrapper, 1),
        $exec_status && vec($ready, fileno $exec_status, 1));
}

sub serve {
    while (!$finished) {
        my ($from_wrapper, $from_exec) = wait_for_something();
        my ($time, $gain) = look();
        begin_stop('wall', $time + $gain) if $pid && $gain > $margin;
        read_wrapper()   if $from_wrapper;
        next             if !$pid || $finished;
        on_exec_status() if $from_exec;
        expire();
        follow_descendants();
        follow_command();
    }
}

sub connect_to_wrapper {
    my ($path) = @_;
    socket $wrapper, Socket::PF_UNIX(), Socket::SOCK_STREAM(), 0 or die "socket: $!\n";
    my $connected = connect $wrapper, Socket::pack_sockaddr_un($path);
    # The script and the socket in the private directory are not needed any more.
    unlink $path, $0;
    rmdir $path =~ s{/[^/]*$}{}r;
    die "connect: $!\n" if !$connected;
    my $flags = fcntl $wrapper, POSIX::F_GETFL(), 0;
    fcntl $wrapper, POSIX::F_SETFL(), $flags | POSIX::O_NONBLOCK();
    my ($stamp) = monotonic();
    now();
    report("hello $$ $stamp");
}

sub supervise {
    my ($path) = @_;
    guard_signals();
    POSIX::setpgid(0, 0);
    find_terminal();
    connect_to_wrapper($path);
    return if eval { serve(); 1 };
    my $error = $@ =~ s/\s+/ /gr;
    signal_all('KILL') if $pid;
    report("broken $error");
    exit 1;
}

# Run by the wrapper when its watchdog has died. Kills the orphaned groups, unless their ids have
# been reused. Prints the processes that are still alive after at most two seconds.
sub kill_group {
    ($pid, my $start_time, %adopted) = @_;
    my $leader_start = (stat_of($pid))[START];
    exit 0 if defined $leader_start && $leader_start != $start_time;
    my $until = now() + 2 * SECOND;
    my @alive;
    do {
        kill 'KILL', -$pid;
        signal_adopted('KILL');
        scan($until) if %adopted;
        @alive = live_members();
        select undef, undef, undef, 0.01 if @alive;
    } while (@alive && now() < $until);
    print "@alive\n";
}

my ($mode, @rest) = @ARGV;
if    ($mode eq 'supervise')  { supervise(@rest) }
elsif ($mode eq 'kill-group') { kill_group(@rest) }
elsif ($mode eq 'check') { print 'ready ', (stat_of($$))[START], "\n" }
