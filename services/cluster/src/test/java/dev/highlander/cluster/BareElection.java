package dev.highlander.cluster;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.Receiver;
import org.jgroups.View;

/**
 * Runs the child on the first member of a JGroups view. Many people write this election themselves. JGroups has its default
 * settings.
 */
final class BareElection {
    private BareElection() {}

    public static void main(String[] args) throws Exception {
        int index = Integer.parseInt(args[0]);
        System.setProperty("jgroups.bind_addr", "127.0.0.1");
        System.setProperty("jgroups.tcp.port_range", "0");
        System.setProperty(
                "jgroups.tcpping.initial_hosts",
                Arrays.stream(args, 1, args.length)
                        .map(port -> "127.0.0.1[" + port + "]")
                        .collect(Collectors.joining(",")));
        JChannel channel = new JChannel("tcp.xml");
        channel.getProtocolStack().getTransport().setBindPort(Integer.parseInt(args[1 + index]));
        channel.setReceiver(new Receiver() {
            private boolean runs;

            @Override
            public void viewAccepted(View view) {
                NodeProcess.say("MEMBERS " + view.size());
                if (!runs && view.getCoord().equals(channel.getAddress())) {
                    runs = true;
                    NodeProcess.say("START job");
                }
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            NodeProcess.say("STOP job");
            channel.close();
        }));
        channel.connect("bare");
        new CountDownLatch(1).await();
    }
}
