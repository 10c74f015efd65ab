/**
 * Decides how the component of a {@code LeaderLifecycle} bean starts and stops with a leadership,
 * and how its threads come under the fence.
 *
 * <p>Start with {@code BoundComponent}, which drives one {@code ComponentControl}. Each framework
 * has a subclass: {@code ListenerContainerControl} for JMS and RabbitMQ, {@code PollerControl} for
 * Spring Integration, and {@code KafkaContainerControl}. For Kafka, {@code RejectedRecordHandler}
 * and {@code AsyncListenerAdapter} keep a rejected record uncommitted, {@code RejectedRecords}
 * decides when to hand over, and {@code RetryContainers} finds the containers of retry topics. For
 * all of them, {@code Deliveries} notices a rejection that the listener has swallowed.
 *
 * <p>Only this package touches the messaging libraries, which are all optional. It never campaigns:
 * the engine in {@code dev.incumbent.internal.leader} passes it each leadership. It may use {@code
 * jpa} to fence a container's transaction.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.components;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
