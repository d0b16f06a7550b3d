package dev.highlander.listeners;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.common.file.virtualfs.VirtualFileSystemFactory;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.keyprovider.SimpleGeneratorHostKeyProvider;
import org.apache.sshd.server.session.ServerSession;
import org.apache.sshd.sftp.server.FileHandle;
import org.apache.sshd.sftp.server.SftpEventListener;
import org.apache.sshd.sftp.server.SftpSubsystemFactory;
import org.springframework.integration.sftp.session.DefaultSftpSessionFactory;

/** Apache SSHD, in the JVM of the tests. */
final class SftpServer implements AutoCloseable {
    private final SshServer server = SshServer.setUpDefaultServer();

    /** Runs before the server sends the content of a file. */
    volatile Runnable beforeRead = () -> {};

    SftpServer(Path root) throws IOException {
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(new SimpleGeneratorHostKeyProvider());
        server.setPasswordAuthenticator((user, password, session) -> password.equals("secret"));
        SftpSubsystemFactory sftp = new SftpSubsystemFactory();
        sftp.addSftpEventListener(new SftpEventListener() {
            @Override
            public void reading(
                    ServerSession session, String id, FileHandle file, long offset, byte[] data, int from, int length) {
                if (offset == 0) {
                    beforeRead.run();
                }
            }
        });
        server.setSubsystemFactories(List.of(sftp));
        server.setFileSystemFactory(new VirtualFileSystemFactory(root));
        server.start();
    }

    int port() {
        return server.getPort();
    }

    /** Ignores the SSH keys and settings of the user who runs the tests. */
    static DefaultSftpSessionFactory sessions(int port) {
        SshClient client = SshClient.setUpDefaultClient();
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        client.addPasswordIdentity("secret");
        DefaultSftpSessionFactory sessions = new DefaultSftpSessionFactory(client, true);
        sessions.setHost("127.0.0.1");
        sessions.setPort(port);
        sessions.setUser("shop");
        sessions.setTimeout(120_000);
        return sessions;
    }

    @Override
    public void close() throws IOException {
        server.stop(true);
    }
}
