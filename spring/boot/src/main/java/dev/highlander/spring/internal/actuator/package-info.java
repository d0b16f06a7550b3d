/**
 * Collects the facts that the Actuator's endpoints report. Only Highlander may use this package.
 *
 * <p>{@code SingletonReports} describes the singletons for the endpoint, the health indicator and the info contributor,
 * on the thread of the request. {@code EndpointPage} serves the page below the endpoint.
 */
@NullMarked
package dev.highlander.spring.internal.actuator;

import org.jspecify.annotations.NullMarked;
