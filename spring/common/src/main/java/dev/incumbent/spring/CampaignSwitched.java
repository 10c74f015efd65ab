package dev.incumbent.spring;

/**
 * The event that {@link CampaignSwitch} publishes for each change. Use it to close and restart what
 * you pass to {@code Incumbent.lead} yourself.
 *
 * <p>The switch waits for its listeners. An exception is logged, and affects neither the switch nor
 * other listeners.
 *
 * @param on whether this replica campaigns from now on
 */
public record CampaignSwitched(boolean on) {}
