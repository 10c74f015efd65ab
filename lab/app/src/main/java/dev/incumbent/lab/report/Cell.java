package dev.incumbent.lab.report;

import dev.incumbent.lab.simulation.election.LabRun;

/**
 * One run in the report.
 *
 * @param id the fragment of the report's URL that opens its timeline
 */
public record Cell(String id, String title, String setup, LabRun run) {}
