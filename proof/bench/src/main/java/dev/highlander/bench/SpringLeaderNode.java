package dev.highlander.bench;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.drills.Job;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import java.util.concurrent.CountDownLatch;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * A node that works while it is the leader by Spring Integration: {@code LockRegistryLeaderInitiator} on a lock of
 * {@code JdbcLockRegistry}, with the initiator's own heartbeat of half a second.
 */
public final class SpringLeaderNode {
    private SpringLeaderNode() {}

    /** Runs until it is killed, asked to end, or its standard input ends. */
    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        HikariDataSource pool = Pool.of(arguments);
        Pool.create(pool, """
                create table if not exists int_lock (lock_key char(36) not null, region varchar(100) not null,
                    client_id char(36), created_date timestamp not null, expired_after timestamp not null,
                    constraint int_lock_pk primary key (lock_key, region))""");
        DefaultLockRepository repository = new DefaultLockRepository(pool);
        repository.setTransactionManager(new JdbcTransactionManager(pool));
        repository.afterPropertiesSet();
        repository.afterSingletonsInstantiated();
        repository.start();
        run(arguments, new JdbcLockRegistry(repository, arguments.lease().length()), () -> {
            repository.stop();
            pool.close();
        });
    }

    /** The same on any registry. {@code close} ends its connections. */
    static void run(NodeArguments arguments, LockRegistry<?> locks, Runnable close) throws InterruptedException {
        Orders.obey(_ -> {});
        LineLog log = new LineLog(arguments.log());
        Leadership leadership = new Leadership(new Job(log, arguments.period()));
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(locks, new DefaultCandidate(arguments.name(), "job") {
                    @Override
                    public void onGranted(Context context) {
                        leadership.granted();
                    }

                    @Override
                    public void onRevoked(Context context) {
                        leadership.revoked();
                    }
                });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            initiator.destroy();
            leadership.awaitRevoked(arguments.lease().length());
            close.run();
        }));
        initiator.start();
        log.add(Line.Kind.READY, 0);
        new CountDownLatch(1).await();
    }
}
