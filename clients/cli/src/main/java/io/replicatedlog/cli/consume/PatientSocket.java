package io.replicatedlog.cli.consume;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;

/**
 * A connected socket whose writes never fail. A service may answer and close before it has read the request, and that answer must
 * still be read. TLS would end at the failed write, so the failure is hidden below it; the following read reports the lost connection.
 */
final class PatientSocket extends Socket {

    private final Socket socket;

    private volatile boolean hasFailed;

    PatientSocket(Socket socket) {
        this.socket = socket;
    }

    /** Returns whether some bytes were not sent. */
    boolean hasFailed() {
        return hasFailed;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        OutputStream out = socket.getOutputStream();
        return new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                try {
                    if (!hasFailed) {
                        out.write(bytes, from, length);
                    }
                } catch (IOException e) {
                    hasFailed = true;
                }
            }
        };
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return socket.getInputStream();
    }

    @Override
    public boolean isConnected() {
        return socket.isConnected();
    }

    @Override
    public boolean isClosed() {
        return socket.isClosed();
    }

    @Override
    public InetAddress getInetAddress() {
        return socket.getInetAddress();
    }

    @Override
    public int getPort() {
        return socket.getPort();
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return socket.getSoTimeout();
    }

    @Override
    public void setSoTimeout(int ms) throws SocketException {
        socket.setSoTimeout(ms);
    }

    @Override
    public int getSoLinger() throws SocketException {
        return socket.getSoLinger();
    }

    @Override
    public void shutdownInput() throws IOException {
        socket.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
