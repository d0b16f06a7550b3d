package dev.highlander.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Request.Action;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The result of a request to other instances.
 *
 * @param outcome {@code DONE}, or why it was not done: {@code UNKNOWN_NAME}, {@code NOT_HELD}, {@code NOT_WAITING}, {@code
 *     NO_ANSWER}, {@code LATE}, {@code UNAVAILABLE}, or {@code NOT_DONE} for any other reason
 * @param nodes the instances that obey
 * @param lasting whether instances that start later obey too. Null for a handover or a run, which do not affect later instances,
 *     and if the outcome is {@code UNAVAILABLE}
 * @param message what has happened, in whole sentences
 * @param warnings sentences that the operator should read even after a success
 * @param busy the instances that may still run something against the request
 * @param silent the instances that the request may concern, and that did not answer
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record RequestReport(
        String outcome,
        List<String> nodes,
        @Nullable Boolean lasting,
        String message,
        List<String> warnings,
        List<String> busy,
        List<String> silent)
        implements OperationResponseBody {
    /** A report without a message, warnings, and busy or silent instances. */
    public RequestReport(String outcome, List<String> nodes, @Nullable Boolean lasting) {
        this(outcome, nodes, lasting, "", List.of(), List.of(), List.of());
    }

    static RequestReport of(Request request, Receipt receipt, @Nullable String to) {
        List<String> warnings = new ArrayList<>(receipt.warnings());
        if (to != null && !to.isBlank() && request.action() != Action.MOVE) {
            warnings.add("\"to\" was ignored. Use the action move to give a key to " + to + ".");
        }
        boolean isHandover = request.action() == Action.STEP_DOWN || request.action() == Action.MOVE;
        boolean isOfJob = request.action() == Action.RUN_NOW
                || request.action() == Action.STOP
                || request.action() == Action.ACKNOWLEDGE;
        String hint = receipt.outcome() == Receipt.Outcome.UNKNOWN_NAME && !isOfJob
                ? " If the name is right, send the request with \"force\": true."
                : "";
        return new RequestReport(
                outcome(request.action(), receipt),
                receipt.nodes(),
                (isHandover || isOfJob) ? null : receipt.lasting(),
                receipt.message() + hint,
                List.copyOf(warnings),
                receipt.busy(),
                receipt.silent());
    }

    /** Some failures have an outcome of their own, which the manual shows and scripts compare. */
    private static String outcome(Action action, Receipt receipt) {
        if (receipt.outcome() != Receipt.Outcome.NOT_DONE || !receipt.busy().isEmpty()) {
            return receipt.outcome().name();
        }
        return switch (action) {
            case STEP_DOWN -> "NOT_HELD";
            case MOVE -> "NOT_WAITING";
            case RUN_NOW, STOP, ACKNOWLEDGE -> "NOT_DONE";
            default -> receipt.nodes().isEmpty() && !receipt.lasting() ? "NO_ANSWER" : "NOT_DONE";
        };
    }

    static RequestReport unavailable(String message) {
        return new RequestReport("UNAVAILABLE", List.of(), null, message, List.of(), List.of(), List.of());
    }
}
