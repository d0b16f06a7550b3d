package dev.highlander.internal.request;

import java.util.List;
import java.util.Map;

/**
 * The nodes of a namespace, as the lock service and a roll call show them.
 *
 * @param living the nodes that are connected, claim a key or have answered
 * @param silent the living nodes that have not answered
 * @param hindered the nodes that can get no key, each with its problem and remedy
 */
public record LivingNodes(List<String> living, List<String> silent, Map<String, String> hindered) {}
