/**
 * What the starter's features share: the settings, and the checks that apply to every annotation.
 *
 * <p>Start with {@code IncumbentProperties}, which validates the general properties. {@code
 * BeanMethods} rejects methods that no annotation can guard, {@code AdvisingPostProcessor} gives a
 * bean its proxy, and {@code FenceBeans} resolves an annotation's {@code fences}. {@code
 * IgnoredAnnotations} warns of annotations whose auto-configuration is off. A feature implements
 * {@code CampaignParticipant} to follow the replica out of service and back. {@code
 * TestTransactions} recognizes the transaction around a test.
 *
 * <p>This package uses the public types, but no feature package. It must load without the optional
 * libraries, whose presence {@code Libraries} reports.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
