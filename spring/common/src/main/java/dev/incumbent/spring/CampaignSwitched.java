package dev.incumbent.spring;

/**
 * The event that {@link CampaignSwitch} publishes for each change. Use it to close and restart what
 * you pass to {@code Incumbent.lead} yourself.
 *
 * @param on whether this replica campaigns from now on
 */
public record CampaignSwitched(boolean on) {}
