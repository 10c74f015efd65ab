package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.runtime.SimMachine;

/** What outlasts the restarts of a member's process. */
record Seat(int number, Plan.Member member, SimMachine machine, Impairments impairments) {}
