package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_COPIES;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_FILTER;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_NAMING;

import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Stacks;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.expression.Expression;
import org.springframework.integration.expression.FunctionExpression;
import org.springframework.integration.file.remote.synchronizer.AbstractInboundFileSynchronizer;
import org.springframework.messaging.MessagingException;

/**
 * Ends a fetch by FTP or SFTP when a stop begins, so that there is time to handle the files that it has downloaded. Spring sees a failed
 * transfer, and removes the remaining files from its filter.
 */
final class DownloadStop {
    /** Apache SSHD 2.18 waits in the first, and 2.20 in the second. */
    private static final Set<String> INTERRUPTIBLE_WAITS =
            Set.of("java.lang.Object.wait", "java.util.concurrent.CompletableFuture.get");

    private final HandlerGate pollGate;
    private final HandlerGate ownPolls = new HandlerGate();

    /** After a lost key, the filter's store may be down. The remaining files would then be neither downloaded nor offered again. */
    private final BooleanSupplier mayEnd;

    DownloadStop(Poller poller, Downloads source, HandlerGate pollGate, BooleanSupplier holdsKey, BeanFactory beans) {
        this.pollGate = pollGate;
        AbstractInboundFileSynchronizer<?> synchronizer = source.synchronizer();
        boolean usesStore = FileFilters.of(synchronizer, SYNCHRONIZER_FILTER).remembersInStore();
        this.mayEnd = () -> !usesStore || holdsKey.getAsBoolean();
        // The local name is the only thing for which every version calls the application before each file.
        Optional<Expression> own = PrivateFields.get(synchronizer, SYNCHRONIZER_NAMING);
        if (own.isEmpty()) {
            // A synchronizer need not be a bean. Without a factory, Spring would log a stack trace whenever it uses our
            // expression.
            synchronizer.setBeanFactory(beans);
        }
        ProxyFactory localName = new ProxyFactory(own.orElseGet(() -> new FunctionExpression<>(name -> name)));
        localName.addAdvice((MethodInterceptor) this::beginFile);
        synchronizer.setLocalFilenameGeneratorExpression(
                (Expression) localName.getProxy(Expression.class.getClassLoader()));
        poller.addInnermost(this::poll);
    }

    private @Nullable Object beginFile(MethodInvocation naming) throws Throwable {
        if (pollGate.isClosed() && mayEnd.getAsBoolean() && ownPolls.threads().contains(Thread.currentThread())) {
            throw new CancellationException("The flow stops, and leaves the remaining files on the server.");
        }
        return naming.proceed();
    }

    /** An ended fetch counts as an empty poll, because a rollback would make the filter forget the downloaded files too. */
    private @Nullable Object poll(MethodInvocation poll) throws Throwable {
        ownPolls.enterEvenIfClosed();
        try {
            return poll.proceed();
        } catch (MessagingException e) {
            boolean isEnded = e.contains(CancellationException.class) || e.contains(InterruptedIOException.class);
            if (isEnded && e.getFailedMessage() == null && pollGate.isClosed()) {
                return null;
            }
            throw e;
        } finally {
            ownPolls.leave();
        }
    }

    /** Ends the transfer of the current file, which stays on the server. */
    void interruptTransfer() {
        if (mayEnd.getAsBoolean()) {
            ownPolls.threads().stream().filter(DownloadStop::waitsForDownload).forEach(Thread::interrupt);
        }
    }

    /** Whether a poll waits for a file's content in a way that an interrupt ends. Otherwise the interrupt would reach a handler. */
    private static boolean waitsForDownload(Thread poll) {
        StackTraceElement[] stack = poll.getStackTrace();
        return Stacks.isIn(stack, SYNCHRONIZER_COPIES)
                && Stream.of(stack)
                        .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                        .anyMatch(INTERRUPTIBLE_WAITS::contains);
    }
}
